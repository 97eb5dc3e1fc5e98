/** A model's `obsolete` predicates, which declare that a message can never have an effect again. */
import type { Bug, Model } from "../../../models/language/protocol.ts";
import { modelWarning } from "../../results/warnings.ts";
import { describeValue } from "../schema/print.ts";
import { warn } from "../warnings.ts";

export type Obsolete = Extract<NonNullable<Model["obsolete"]>[string], (...of: never[]) => boolean>;

/**
 * The predicate that tells when a message of one type can never again affect a node of a role; null
 * if there is none.
 */
export const obsoleteOf = (
  { obsolete }: Model,
  bug: Bug | null,
  role: string,
  tag: string,
): Obsolete | null => {
  const declared = { ...obsolete, ...bug?.obsolete }[role];
  const isForAll = typeof declared === "function";
  const predicate = isForAll ? declared : declared?.[tag];
  if (predicate === undefined) return null;

  return (state, message, context) => {
    const result: unknown = predicate(state, message, context);
    if (typeof result !== "boolean") {
      const name = `obsolete.${role}${isForAll ? "" : `.${tag}`}`;
      warn(
        context.parameters,
        predicate,
        modelWarning("obsolete-not-boolean", name, describeValue(result), Boolean(result)),
      );
    }
    // Return non-booleans unchanged, so that the caller can detect and reject a Promise.
    return result as boolean;
  };
};
