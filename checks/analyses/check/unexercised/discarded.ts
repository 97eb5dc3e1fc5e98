/**
 * Finds the messages and outcomes that a rule builds and always discards, as when `to(...)` stands
 * as a statement, or `become(...)` lacks its `return`.
 *
 * The search is not slowed down: afterwards, a sample of its rule calls is repeated with a listener
 * on `to` and `become`. A call site whose value is discarded becomes a suspect. Any call that uses
 * its value clears it, since a rule may build a message early and send it only on some branches.
 */
import { type BuiltListener, listenTo } from "../../../../models/language/built.ts";
import type { Model, Outcome, Send } from "../../../../models/language/protocol.ts";
import { distinctBy } from "../../../base/collections.ts";
import { captureUserFrames, type UserFrames } from "../../../base/host/host.ts";
import { listed } from "../../../base/text.ts";
import { orNull } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { asModelCode } from "../../../model/apply.ts";
import { watchFields } from "../../../model/functions/field-reads.ts";
import { print } from "../../../model/schema/print.ts";
import { type ModelWarning, modelWarning, modelWarningText } from "../../../results/warnings.ts";
import { type CallFinder, callsSending, type RuleCall } from "./rule-calls.ts";

/**
 * Before warning that a rule builds a message or outcome and never uses it, the checker reruns the
 * rule on other inputs to look for a use. If that needs more than this many calls, it gives up and
 * does not warn.
 */
const MAX_CLEARING_CALLS = 5_000;

/**
 * A message from `to(...)`, or an outcome from `become(...)`, that one call of a rule has built.
 */
interface Built {
  readonly value: Send | Outcome<object>;
  /** The proxy that the rule received in place of the value, to detect whether it is read. */
  readonly watched: object;
  /** The stack frames at which the value was built; null if they were not captured. */
  readonly frames: UserFrames | null;
  /** Whether the rule has returned the value, or has read it, for example to copy it. */
  isUsed: boolean;
}

const isSend = (value: Send | Outcome<object>): value is Send => "tag" in value;

/**
 * Runs a rule, and returns the results of its calls of `to(...)` and `become(...)`, each marked as
 * used or discarded.
 * @param isTraced whether to capture a stack trace for each result. That is much slower than
 * running the rule.
 */
const valuesBuiltBy = (
  model: Model,
  { rule, run }: RuleCall,
  isTraced: boolean,
): readonly Built[] => {
  const all: Built[] = [];
  const listener: BuiltListener = (value) => {
    const markUsed = (): void => {
      entry.isUsed = true;
    };
    // Reading `to` does not count as using a message, because `become(...)` reads that field of
    // each message, and its own result may be discarded.
    const note = (name: string): void => (name === "to" ? undefined : markUsed());
    const watched = watchFields(value, { note, noteWhole: markUsed }) as typeof value;
    const frames = isTraced ? captureUserFrames() : null;
    const entry: Built = { value: value as Built["value"], watched, frames, isUsed: false };
    all.push(entry);
    return watched;
  };

  listenTo(model, listener);
  const outcomes = asModelCode(rule, () => orNull(run));
  listenTo(model, null);
  if (outcomes === null) return [];

  // Whatever the rule returns counts as used. Its outcomes and messages are proxies that record any
  // read as a use, so read one field of each.
  for (const { sends } of outcomes) for (const { tag } of sends) void tag;
  // A message that the rule stores in its state, to send later, also counts as used. Printing the
  // state reads the message's fields, and the message's proxy records that as a use.
  if (isTraced) for (const { state } of outcomes) print(state);
  // If a rule discards the result of `become(state, message)`, both the outcome and the message are
  // unused. Leave the message out, so that the mistake gets one warning instead of two.
  const inDiscarded = all.flatMap(({ value, isUsed }) =>
    isUsed || isSend(value) ? [] : value.sends,
  );
  return all.filter(
    ({ watched, isUsed }) => isUsed || !inDiscarded.some((send) => send === watched),
  );
};

const hasEffect = ({ value, isUsed }: Built): boolean =>
  isUsed && (!isSend(value) || value.to.length > 0);

/**
 * Returns keys for the place where a rule has built a message or outcome. `inner` identifies the
 * call of `to` or `become`, `outer` the rule and the stack frames above that call, and `key` both.
 */
const callSiteOf = (rule: string, { value, frames }: Built) => {
  const [call = "", ...callers] = frames!.keys;
  const inner = `${isSend(value) ? value.tag : ""} ${call}`;
  const outer = `${rule} ${callers.join()}`;
  return { inner, outer, key: `${inner} ${outer}` };
};

interface Suspect extends ReturnType<typeof callSiteOf> {
  readonly rule: string;
  readonly built: Built;
}

/**
 * Tracks the places in a model's source that call `to(...)` or `become(...)`, and whether their
 * results are ever used. A result that is never used suggests a forgotten `return`.
 */
class CallSites {
  readonly suspects = new Map<string, Suspect>();
  readonly #used = new Set<string>();

  trace(model: Model, call: RuleCall): void {
    for (const built of valuesBuiltBy(model, call, true)) {
      const site = callSiteOf(call.rule, built);
      if (hasEffect(built)) this.#used.add(site.inner).add(site.outer);
      else if (!this.suspects.has(site.key))
        this.suspects.set(site.key, { ...site, rule: call.rule, built });
    }
  }

  /**
   * Whether it is harmless that a rule has discarded a result of `to(...)` or `become(...)`. Both
   * of these must be true, perhaps of different executions:
   * - this call of `to` or `become` in the source (`inner`) has built some result that was used;
   * - this rule, through the same chain of calls to helpers (`outer`), has built some result that
   *   was used.
   *
   * So a shared helper may build a message that only some of its callers send. But the statement
   * `resend(node);`, which ignores all that the helper builds, gets a warning.
   */
  isCleared({ inner, outer }: Suspect): boolean {
    return this.#used.has(inner) && this.#used.has(outer);
  }
}

/**
 * Warns of results of `to(...)` and `become(...)` that rules never use, as when a `return` is
 * missing. A message that is always sent to an empty list gets no warning, since a small scenario
 * may lack a receiver. It is returned in `unexercised` instead.
 * @param calls the rule calls to rerun: a sample of the memoised calls, and all calls of `initial`
 * and of multi-node steps.
 * @param sending finds the calls that may use a value; by default, among the memoised calls.
 */
export const discardedValuesOf = (
  tables: Tables,
  calls: readonly RuleCall[],
  sending: CallFinder = (rule, tags) => callsSending(tables, rule, tags),
) => {
  const suspects = findDiscardingSites(tables, calls, sending).toSorted((a, b) =>
    a.key.localeCompare(b.key, "en"),
  );
  const warnings = suspects
    .filter(({ built }) => !built.isUsed)
    .map((suspect) => warningOf(tables.instance.model, suspect));

  const received = new Set(tables.instance.nodes.flatMap(({ tagNumber }) => [...tagNumber.keys()]));
  const unaddressed = suspects
    .filter(({ built }) => built.isUsed)
    .map(({ rule, built }) => ({ kind: "no-receiver", name: tagsOf(built)[0]!, of: rule }) as const)
    .filter(({ name }) => received.has(name));
  return {
    warnings: distinctBy(warnings, modelWarningText),
    unexercised: distinctBy(unaddressed, ({ name, of }) => `${name} ${of}`),
  };
};

const findDiscardingSites = (
  tables: Tables,
  calls: readonly RuleCall[],
  sending: CallFinder,
): readonly Suspect[] => {
  const { model } = tables.instance;
  const usesAll = (call: RuleCall): boolean => valuesBuiltBy(model, call, false).every(hasEffect);
  // One `asModelCode` wraps the whole loop, since setting it up takes longer than most rules take
  // to run.
  const discarding = new Set(asModelCode("rules", () => calls.filter((call) => !usesAll(call))));
  const sites = new CallSites();
  for (const call of discarding) sites.trace(model, call);

  // Tracing is slow, so the other calls are traced only while a suspect remains. A suspect's own rule
  // is the likeliest to clear it.
  const suspectedRules = new Set([...discarding].map(({ rule }) => rule));
  const others = calls
    .filter((call) => !discarding.has(call))
    .toSorted((a, b) => Number(suspectedRules.has(b.rule)) - Number(suspectedRules.has(a.rule)));
  for (const call of others) {
    if ([...sites.suspects.values()].every((suspect) => sites.isCleared(suspect))) return [];
    sites.trace(model, call);
  }

  const isConfirmed = (suspect: Suspect): boolean => {
    let left = MAX_CLEARING_CALLS;
    for (const call of sending(suspect.rule, tagsOf(suspect.built))) {
      if (sites.isCleared(suspect) || left-- === 0) return false;
      sites.trace(model, call);
    }
    return true;
  };
  const confirmed = [...sites.suspects.values()].filter(isConfirmed);
  return confirmed.filter((suspect) => !sites.isCleared(suspect));
};

const tagsOf = ({ value }: Built): readonly string[] => {
  if (isSend(value)) return [value.tag];
  return [...new Set(value.sends.filter(({ to }) => to.length > 0).map(({ tag }) => tag))];
};

const COMMENTS = /\/\/.*|\/\*[^]*?\*\//g;
/**
 * A call of `to` or `become` that is a statement, or the whole body of a callback of `forEach`. The
 * loader may have compiled an imported name to `(0, _model.become)`.
 */
const DISCARDING_CALL =
  /(?:[{};)]|\belse\s|\.forEach\([^=]*=>)\s*(?:\(0,\s*\w+\.)?(?:to|become)\)?\(/;

/**
 * Whether a rule's own text discards a value. If not, the rule may build the value early, and use it
 * on a branch that these runs never take.
 */
const discardsInText = ({ initial, rules }: Model, rule: string): boolean => {
  const [owner = "", name = ""] = rule.split(".");
  const written = owner === "initial" ? initial[name] : rules[owner]?.[name];
  return (
    typeof written === "function" && DISCARDING_CALL.test(String(written).replace(COMMENTS, ""))
  );
};

const warningOf = (model: Model, { rule, built }: Suspect): ModelWarning => {
  const [place = null, ...callers] = built.frames!.locate();
  const caller = callers.findLast((line) => line !== place);
  const subject = caller === undefined ? rule : `${rule} (from ${caller})`;
  const kind = isSend(built.value) ? "unsent-message" : "unreturned-outcome";
  return {
    ...modelWarning(kind, subject, listed(tagsOf(built))),
    place,
    ...(!discardsInText(model, rule) && { isUncertain: true }),
  };
};
