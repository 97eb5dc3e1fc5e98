/** Composes a role's `BeforeMessage` hook with each of its message handlers. */
import type { Role } from "../../../models/language/protocol.ts";
import type { DefectLocation } from "../../base/errors.ts";
import { type AnyRule, checkedOutcome } from "../apply.ts";
import { deepFreeze } from "../freeze.ts";

const BEFORE_MESSAGE = "BeforeMessage";

/** The names of the hooks that a role may define in addition to its event handlers. */
export const precedingTags = ({ receives, timers, requests }: Role): readonly string[] =>
  receives === undefined || BEFORE_MESSAGE in { ...receives, ...timers, ...requests }
    ? []
    : [BEFORE_MESSAGE];

/** Whether a rule is the hook that runs before every message, rather than an event handler. */
export const isPreceding = (role: Role, tag: string): boolean => precedingTags(role).includes(tag);

/** The role's `BeforeMessage` hook; undefined if it has none. */
export const precedingRule = (
  role: Role,
  rules: Readonly<Record<string, AnyRule>>,
): AnyRule | undefined => (isPreceding(role, BEFORE_MESSAGE) ? rules[BEFORE_MESSAGE] : undefined);

/**
 * Runs the hook `before`, then the message handler in the resulting state. Either may return null;
 * the composed rule is enabled if at least one of them is.
 */
export const preceded = (before: AnyRule, rule: AnyRule, place: DefectLocation): AnyRule => {
  const both: AnyRule = (state, event, context) => {
    const first = checkedOutcome(before(state, event, context), place);
    if (first === null) return rule(state, event, context);
    const then = checkedOutcome(rule(deepFreeze(first.state), event, context), place);
    return then === null ? first : { state: then.state, sends: [...first.sends, ...then.sends] };
  };
  return Object.assign(both, { ...(rule.section && { section: rule.section }), written: rule });
};
