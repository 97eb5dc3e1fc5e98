/** The search for the fewest lies runs a *shadow* of each traitor: a loyal node in its place. */
import type { Action } from "../../semantics/actions.ts";
import type { Path } from "./path.ts";
import type { Tables } from "./tables.ts";

/** Removes the steps of shadows (traitors' loyal copies), which serve only to identify lies. */
export const withoutShadows = ({ envelopes }: Tables, path: Path): Path => {
  const isFromTraitor = ({ kind, subject }: Action): boolean =>
    (kind === "deliver" || kind === "discard") && path.traitors.includes(envelopes.sender(subject));
  const actions = path.actions
    .filter(({ node }) => !path.traitors.includes(node))
    // A discarded lie is no shadow's message, and may be the step that makes a cycle fair.
    .filter(
      (action) => action.kind !== "discard" || action.said === "lie" || !isFromTraitor(action),
    )
    .map((action) => (isFromTraitor(action) ? { said: "truth" as const, ...action } : action));
  return { ...path, actions };
};
