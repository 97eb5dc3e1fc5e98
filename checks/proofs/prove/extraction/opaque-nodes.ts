/**
 * Wraps a list of node ids in a proxy that hides its length and its indices. A rule that reads them
 * could depend on the number of nodes, so it is rejected with advice on what to write instead.
 */
import { methodNamesWhere } from "../../../model/functions/native-methods.ts";

/**
 * The array methods that rules may call on a list of nodes, since their results reveal neither its
 * length nor a node's index.
 */
const METHODS = methodNamesWhere(["array"], ({ ignoresOrder }) => ignoresOrder);

export const opaqueNodes = <T>(
  nodes: readonly T[],
  refuse: (reason: string) => never,
): readonly T[] =>
  new Proxy(nodes, {
    get: (_, key) => {
      if (key !== Symbol.iterator && !METHODS.has(String(key)))
        return refuse(
          `it reads [${String(key)}] of a list of nodes; count votes with atLeast, and give a special node a role of its own`,
        );
      return (...given: readonly unknown[]): unknown => {
        const result: unknown = Reflect.apply(Reflect.get(nodes, key) as Function, nodes, given);
        return Array.isArray(result) && result.every((id) => typeof id === "string")
          ? opaqueNodes(result, refuse)
          : result;
      };
    },
  });
