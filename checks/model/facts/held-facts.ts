/** Reads the facts that a node holds in one state. */
import type { Context, Observed, Role, Schema as S } from "../../../models/language/protocol.ts";
import { plainFieldsOf } from "../../../models/language/schema-tree.ts";
import { InvalidModel } from "../../base/errors.ts";
import { callModel } from "../apply.ts";
import { guardedContext } from "../misspelt-reads.ts";
import type { ObserveFunction } from "../observed.ts";
import { declaresCountdown } from "../schema/countdowns.ts";
import { describeValue } from "../schema/print.ts";

export type FactReader = (state: object, context: Context) => readonly Observed[];

/** Returns the result of a role's observation of facts. @throws InvalidModel if it is no list. */
export const asFacts = (observed: Observed, role: string): readonly Observed[] => {
  if (Array.isArray(observed)) return observed;
  throw new InvalidModel(
    `expected a list of facts, such as [] or [fact], actual ${describeValue(observed)}`,
    { rule: `facts of ${role}` },
  );
};

/**
 * Wraps a role's observation of facts. Facts are recorded when a rule runs, so the wrapper throws
 * `InvalidModel` if the observation reads anything that can change at another moment.
 */
export const factReaderOf = (name: string, role: Role, observe: ObserveFunction): FactReader => {
  const place = { rule: `facts of ${name}` };
  const refuse = (what: string): never => {
    throw new InvalidModel(`facts cannot depend on ${what}, which changes without a rule`, place);
  };
  const refusing = (keys: readonly string[]): PropertyDescriptorMap =>
    Object.fromEntries(keys.map((key) => [key, { get: () => refuse(key) }]));

  const fields = plainFieldsOf(role.state) as S.Struct.Fields | undefined;
  if (fields === undefined && declaresCountdown(role.state)) refuse("a state with a countdown");
  const unstable = [
    ...Object.keys(role.unsynced ?? {}),
    ...Object.keys(fields ?? {}).filter((field) => declaresCountdown(fields![field]!)),
  ];
  const inState = refusing(unstable);
  const inContext = refusing(["up", "inboxEmpty", "timely"]);

  // The given context is new for each step, but its list of peers identifies the node.
  const contexts = new WeakMap<object, object>();
  return (state, { nodes, everyone, quorum, parameters, self, peers }) => {
    let context = contexts.get(peers);
    if (context === undefined) {
      context = guardedContext({ nodes, everyone, quorum, parameters, self, peers });
      contexts.set(peers, Object.defineProperties(context, inContext));
    }
    const stable = unstable.length === 0 ? state : Object.defineProperties({ ...state }, inState);
    return asFacts(
      callModel(() => observe(stable, context), place),
      name,
    );
  };
};
