/** Combines the rule `BeforeMessage` of a role with the rules of its messages. */
import type { Role } from "../../models/language/protocol.ts";
import type { FaultPlace } from "../base/errors.ts";
import { type AnyRule, checkedOutcome } from "./apply.ts";
import { deepFreeze } from "./freeze.ts";

const BEFORE_MESSAGE = "BeforeMessage";

/** The tags of the rules that a role may have besides those of its events. */
export const precedingTags = ({ receives, timers, requests }: Role): readonly string[] =>
  receives === undefined || BEFORE_MESSAGE in { ...receives, ...timers, ...requests }
    ? []
    : [BEFORE_MESSAGE];

/** Whether a rule of a role runs ahead of its messages, and has no event of its own. */
export const isPreceding = (role: Role, tag: string): boolean => precedingTags(role).includes(tag);

/** The rule that a role has for all of its messages; undefined if it has none. */
export const precedingRule = (
  role: Role,
  rules: Readonly<Record<string, AnyRule>>,
): AnyRule | undefined => (isPreceding(role, BEFORE_MESSAGE) ? rules[BEFORE_MESSAGE] : undefined);

/**
 * The rule of a message, asked in the state that `before` leaves. Each of the two may decline; the
 * message has an effect if one of them does not.
 */
export const preceded = (before: AnyRule, rule: AnyRule, place: FaultPlace): AnyRule => {
  const both: AnyRule = (state, event, context) => {
    const first = checkedOutcome(before(state, event, context), place);
    if (first === null) return rule(state, event, context);
    const then = checkedOutcome(rule(deepFreeze(first.state), event, context), place);
    return then === null ? first : { state: then.state, sends: [...first.sends, ...then.sends] };
  };
  return Object.assign(both, { ...(rule.section && { section: rule.section }), written: rule });
};
