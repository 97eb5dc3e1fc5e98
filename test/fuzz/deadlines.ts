/** Gives the timers of a random model their timeouts and deadlines. */
import { deadline, timeout, type Model, type Outcome } from "../../models/language/protocol.ts";
import { phaseOf } from "./names.ts";
import type { Local, Surroundings } from "./reactions.ts";
import type { Deadline } from "./recipe.ts";

type Rule = Model["rules"][string][string];

/**
 * A timer that does not advance its node's phase restarts the countdown and ends all leases. It
 * could otherwise stay due, and stop time.
 */
export const withDeadline = (rule: Rule, { kind, of }: Deadline): Rule => {
  const left: Rule["left"] & {} = (state, event, context) => {
    const { left = 0, leases } = state as Local;
    const { self, parameters } = context as Surroundings;
    const peer = context.everyone.find((node) => node === Object(event).value) ?? self;
    return { left, warning: left - parameters.unit!, lease: leases?.get(peer)?.left }[of];
  };
  const progressing: Rule = (state, event, context) => {
    const outcome = rule(state, event, context) as Outcome<Local> | null;
    if (outcome === null || phaseOf(outcome.state) > phaseOf(state as Local)) return outcome;
    const leases = outcome.state.leases && { leases: new Map() };
    const { span } = (context as Surroundings).parameters;
    return { ...outcome, state: { ...outcome.state, left: span, ...leases } };
  };
  return { timeout, deadline }[kind](left, progressing);
};
