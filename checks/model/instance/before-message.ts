/** Composes a role's `BeforeMessage` hook with each of its message handlers. */
import { mapOutcomes } from "../../../models/language/one-of.ts";
import type { Role } from "../../../models/language/protocol.ts";
import type { DefectLocation } from "../../base/errors.ts";
import { type AnyRule, validateRuleResult } from "../apply.ts";
import { deepFreeze } from "../freeze.ts";

const BEFORE_MESSAGE = "BeforeMessage";

/**
 * Returns `["BeforeMessage"]` if a role may define that hook: the role receives messages, and has
 * no event of that name. Otherwise returns an empty list.
 */
export const hookTagsOf = ({ receives, timers, requests }: Role): readonly string[] =>
  receives === undefined || BEFORE_MESSAGE in { ...receives, ...timers, ...requests }
    ? []
    : [BEFORE_MESSAGE];

/** Whether a rule is the hook that runs before every message, rather than an event handler. */
export const isBeforeMessageHook = (role: Role, tag: string): boolean =>
  hookTagsOf(role).includes(tag);

/** The role's `BeforeMessage` hook; undefined if it has none. */
export const beforeMessageHookOf = (
  role: Role,
  rules: Readonly<Record<string, AnyRule>>,
): AnyRule | undefined =>
  isBeforeMessageHook(role, BEFORE_MESSAGE) ? rules[BEFORE_MESSAGE] : undefined;

/**
 * Runs the hook `before`, then the message handler in the resulting state. Either may return null;
 * the composed rule is enabled if at least one of them is.
 */
export const withBeforeMessage = (
  before: AnyRule,
  rule: AnyRule,
  place: DefectLocation,
): AnyRule => {
  const composed: AnyRule = (state, event, context) => {
    const hookResult = validateRuleResult(before(state, event, context), place);
    if (hookResult === null) return rule(state, event, context);

    return mapOutcomes(hookResult, (hookOutcome) => {
      const handlerResult = validateRuleResult(
        rule(deepFreeze(hookOutcome.state), event, context),
        place,
      );
      const combined = mapOutcomes(handlerResult, (handlerOutcome) => ({
        state: handlerOutcome.state,
        sends: [...hookOutcome.sends, ...handlerOutcome.sends],
      }));
      return combined ?? hookOutcome;
    });
  };
  const marks = { ...(rule.section && { section: rule.section }), written: rule, before };
  return Object.assign(composed, marks);
};
