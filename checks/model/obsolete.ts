/** A model's `obsolete` predicates, which declare that a message can never have an effect again. */
import type { Bug, Model } from "../../models/language/protocol.ts";
import { described } from "./schema/print.ts";
import { refusalIn } from "./forms.ts";
import { warn } from "./warnings.ts";

export type Obsolete = Extract<NonNullable<Model["obsolete"]>[string], (...of: never[]) => boolean>;

/** The `obsolete` predicate for one message type of a role; null if there is none. */
export const obsoleteOf = (
  { obsolete }: Model,
  bug: Bug | null,
  role: string,
  tag: string,
): Obsolete | null => {
  const claimed = { ...obsolete, ...bug?.obsolete }[role];
  const isForAll = typeof claimed === "function";
  const claim = isForAll ? claimed : claimed?.[tag];
  if (claim === undefined) return null;
  return (state, message, context) => {
    const answer: unknown = claim(state, message, context);
    if (typeof answer !== "boolean") {
      const text = `returns ${described(answer)}, which counts as ${Boolean(answer)}`;
      const name = `obsolete.${role}${isForAll ? "" : `.${tag}`}`;
      warn(context.parameters, claim, `${name} ${text}; return true or false`);
    }
    // Return non-booleans unchanged, so that the caller can detect and reject a Promise.
    return answer as boolean;
  };
};

/** @throws UsageError if `obsolete` names an unknown role or message. */
export const validateObsolete = (
  { vocabulary: { roles } }: Model,
  claims: Model["obsolete"],
  of: string,
): void => {
  for (const [role, claimed] of Object.entries(claims ?? {})) {
    refusalIn(of)("role in obsolete", role, Object.keys(roles));
    if (typeof claimed === "object")
      for (const tag of Object.keys(claimed))
        refusalIn(of)(`message in obsolete.${role}`, tag, Object.keys(roles[role]!.receives ?? {}));
  }
};
