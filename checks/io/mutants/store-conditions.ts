/** Makes a conditional request to a store unconditional, as a person does who forgets a race. */
import { type BabelNode, memberKeyOf } from "../../base/host/syntax.ts";

/**
 * Returns the source of a function that takes a store, and gives a stand-in on which the call has no
 * condition. Returns null if the call is no conditional request.
 */
export const withoutConditionOf = ({ callee, arguments: given }: BabelNode): string | null => {
  const operation: string | undefined = callee.property?.name;
  const standIn = (method: string): string => `(store) => ({ ${operation}: ${method} })`;
  const members: readonly BabelNode[] = given[0]?.properties ?? [];

  if (operation === "compareAndSwap" && given.length >= 3)
    return standIn("(key, _, ...written) => store.write(key, ...written)");
  if (operation === "putIfAbsent" && given.length >= 2)
    return standIn("(...written) => store.write(...written)");
  if (operation === "delete" && given.length === 2) return standIn("(key) => store.delete(key)");
  if (operation === "transact" && members.some((member) => memberKeyOf(member) === "if"))
    return standIn("({ if: _, ...request }) => store.transact(request)");
  return null;
};
