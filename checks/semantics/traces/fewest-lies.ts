/**
 * Determines which of the traitors' messages in a given run are lies. A message is no lie if the
 * traitor's shadow, a loyal node in its place, has sent it. All messages of a run must be explained
 * by one run of the shadows, so of two conflicting votes at least one is a lie.
 *
 * A beam search follows the run, and keeps the states of the shadows that have needed the fewest
 * lies so far. Shadows step lazily: only when a traitor's message is due, or before a step that may
 * take an option away from them. The search is bounded, so a message that is shown as true was sent
 * by a shadow, whereas a true message that is hard to reach, or comes after the deadline, may be
 * shown as a lie.
 */
import { equal, type Outcome } from "../../../models/language/protocol.ts";
import { distinctBy } from "../../base/collections.ts";
import { InvalidModel, unlessThrows } from "../../base/errors.ts";
import { isPastDeadline } from "../../base/replay-deadline.ts";
import { allowedStarts, initialOutcomes } from "../../model/initial.ts";
import { isFaultOn } from "../../results/faults.ts";
import { type Action, isSlowDrift, withChoice } from "../actions.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { type ActionResult, type GlobalState, isSameGlobalState } from "../interpreter/world.ts";
import { messageEvent } from "../network/events.ts";
import { tryAction } from "./action-failure.ts";
import { followPath, type PlainPath } from "./counterexample.ts";
import { type Shadows, shadowsKey, ShadowSteps } from "./shadow-steps.ts";

/** The most initial states of the shadows that are tried. */
const MAX_STARTS = 500;
/** The most candidates that are kept after a step. */
const BEAM_WIDTH = 50;
/** The most states of the shadows that are expanded to explain one message. */
const MAX_EXPANDED = 500;
/** The most that are expanded for other ways to send an explained message, or before another step. */
const MAX_EXTRA = 50;
/** The most new rule calls in one search. Large models reach this limit first. */
const MAX_CALLS = 3_000;

/** A state of the shadows, and the labelled prefix of the run that leads to it. */
interface Candidate {
  readonly shadows: Shadows;
  readonly outcomes: readonly Outcome<object>[];
  /** The deliveries that are no lies, by their position in the run. */
  readonly truths: readonly (readonly [number, Action])[];
}

export const liesIn = ({ actions }: Pick<PlainPath, "actions">): number =>
  actions.filter(({ said }) => said === "lie").length;

/**
 * Returns an equivalent run with fewer lies if one is found; otherwise the run itself. The traitors
 * may get other initial states, and a lie may be replaced by a true message with the same effect.
 * The rule of the last action may fail.
 */
export const withFewestLies = (interpreter: Interpreter, run: PlainPath): PlainPath => {
  if (liesIn(run) === 0) return run;

  const { outcomes, truths } = new Labeller(interpreter, run).best();
  const labelled = new Map(truths);
  const actions = run.actions.map(
    (action, at): Action => labelled.get(at) ?? (action.said ? { ...action, said: "lie" } : action),
  );
  const relabelled = { outcomes, traitors: run.traitors, actions };
  return liesIn(relabelled) < liesIn(run) ? relabelled : run;
};

class Labeller {
  readonly #interpreter: Interpreter;
  readonly #run: PlainPath;
  readonly #steps: ShadowSteps;
  /** The messages for which a full search has failed. Their copies to other nodes get a short one. */
  readonly #unexplained: number[] = [];

  constructor(interpreter: Interpreter, run: PlainPath) {
    this.#interpreter = interpreter;
    this.#run = run;
    this.#steps = new ShadowSteps(interpreter, run.traitors);
  }

  best(): Candidate {
    const { actions } = this.#run;
    const end = actions.findLastIndex(({ said }) => said !== undefined) + 1;
    const prefix = { ...this.#run, actions: actions.slice(0, end - 1) };
    const results = followPath(this.#interpreter, prefix);

    let beam = this.#starts();
    for (const [at, action] of actions.slice(0, end).entries()) {
      const { world } = results[at]!;
      if (action.kind === "deliver" && action.said !== undefined)
        beam = this.#explain(beam, at, world);

      const result = results[at + 1];
      if (result === undefined) break;
      if (this.#takesOptionsAway(action, result))
        beam = fittest([...beam, ...this.#search(beam, world, null, true)]);
      beam = beam.map((candidate) => ({
        ...candidate,
        shadows: this.#follow(candidate.shadows, action, result),
      }));
    }
    return beam[0]!;
  }

  #starts(): readonly Candidate[] {
    const { instance } = this.#interpreter;
    const choices = initialOutcomes(instance).map((all, node) =>
      this.#run.traitors.includes(node) ? all : [this.#run.outcomes[node]!],
    );
    const starts: Candidate[] = [];
    for (const outcomes of allowedStarts(instance, choices)) {
      starts.push({ shadows: this.#steps.start(outcomes), outcomes, truths: [] });
      if (starts.length === MAX_STARTS) break;
    }
    return starts;
  }

  /** Whether shadows may be able to do something before a step that they cannot do after it. */
  #takesOptionsAway({ kind }: Action, { sends }: ActionResult): boolean {
    const { envelopes } = this.#interpreter;
    const replacesMessage = (sent: number): boolean =>
      envelopes.kind(sent) === "latest" && this.#run.traitors.includes(envelopes.receiver(sent));
    return (
      ["elapse", "drift", "restart", "heal"].includes(kind) ||
      isFaultOn(kind, "sides") ||
      sends.some(replacesMessage)
    );
  }

  /** Applies a step of the run to the shadows. */
  #follow(shadows: Shadows, { kind, subject }: Action, result: ActionResult): Shadows {
    if (kind === "elapse") return this.#steps.elapse(shadows, subject);
    if (kind === "drift" && isSlowDrift(subject))
      return this.#steps.elapse(shadows, this.#interpreter.instance.time!.resolution);
    const { sends, cutOff = [] } = result;
    return this.#steps.post(
      shadows,
      sends.filter((sent) => !cutOff.includes(sent)),
    );
  }

  /** Returns the candidates after the delivery of a traitor's message, as a truth or as a lie. */
  #explain(beam: readonly Candidate[], at: number, before: GlobalState): readonly Candidate[] {
    const action = this.#run.actions[at]!;
    const after = this.#worldAfter(before, action);
    const equivalents = new Map([[action.subject, [action]]]);
    const truthsAfter = (candidate: Candidate): readonly Candidate[] => {
      const sent = new Set([action.subject, ...candidate.shadows.inboxes[action.node]!]);
      return [...sent].flatMap((subject) => {
        const [same] = equivalents.getOrInsertComputed(subject, () =>
          after === null ? [] : this.#deliveriesLike({ ...action, subject }, before, after),
        );
        const shadows = same && this.#steps.read(candidate.shadows, before, subject);
        if (!shadows) return [];
        const truth = [at, { ...same, said: "truth" }] as const;
        return { ...candidate, shadows, truths: [...candidate.truths, truth] };
      });
    };

    const { sender, hasSameContent } = this.#interpreter.envelopes;
    const isCopy = this.#unexplained.some(
      (other) => sender(other) === sender(action.subject) && hasSameContent(other, action.subject),
    );
    const next = fittest([...this.#search(beam, before, truthsAfter, isCopy), ...beam]);
    if (next[0]!.truths.length === beam[0]!.truths.length) this.#unexplained.push(action.subject);
    return next;
  }

  #worldAfter(before: GlobalState, action: Action): GlobalState | null {
    const world = tryAction(this.#interpreter, before, action);
    return world instanceof InvalidModel ? null : world;
  }

  /** Returns the outcomes of a delivery that lead to the state `after`. */
  #deliveriesLike(delivery: Action, before: GlobalState, after: GlobalState): Action[] {
    const { instance, rules } = this.#interpreter;
    const { choice: _, ...plain } = delivery;
    const { node, subject } = plain;
    const fired = unlessThrows(InvalidModel, () =>
      rules.outcomes(before, instance.nodes[node]!, messageEvent(subject)),
    );
    return (fired ?? [])
      .filter(({ world }) => equal(world.states[node], after.states[node]))
      .map(({ choice }) => withChoice(plain, choice))
      .filter((action) => {
        const world = this.#worldAfter(before, action);
        return world !== null && isSameGlobalState(instance, world, after);
      });
  }

  /**
   * Explores the steps of the shadows, and returns the results of `goal`; without a goal, the states
   * that it has expanded. A step that sends a new message comes first, since it makes progress,
   * whereas most others only vary the order or the subset of the messages that are read.
   */
  #search(
    beam: readonly Candidate[],
    world: GlobalState,
    goal: ((candidate: Candidate) => readonly Candidate[]) | null,
    isShort: boolean,
  ): readonly Candidate[] {
    const most = beam[0]!.truths.length;
    const queue = new BucketQueue<Candidate>();
    const found: Candidate[] = [];
    const truthsByState = new Map<string, number>();
    const sent = new Set<number>();
    let left = MAX_EXPANDED;
    let maxCalls = this.#steps.calls + MAX_CALLS;
    const shorten = (): void => {
      left = Math.min(left, MAX_EXTRA);
      maxCalls = Math.min(maxCalls, this.#steps.calls + MAX_CALLS / 10);
    };

    const visit = (candidate: Candidate, cost: number): void => {
      const { length } = candidate.truths;
      const key = shadowsKey(candidate.shadows);
      if ((truthsByState.get(key) ?? -1) >= length) return;
      truthsByState.set(key, length);

      const results = goal?.(candidate) ?? [];
      found.push(...results);
      if (results.length === 0) queue.add(candidate, cost);
      else if (length === most) shorten();
    };

    if (isShort) shorten();
    for (const candidate of beam) visit(candidate, most - candidate.truths.length);
    for (const [candidate, cost] of queue) {
      if (left-- === 0 || this.#steps.calls > maxCalls || isPastDeadline()) break;
      if (goal === null) found.push(candidate);
      for (const { after, sends } of this.#steps.from(candidate.shadows, world)) {
        const isNew = sends.some((envelope) => !sent.has(envelope));
        for (const envelope of sends) sent.add(envelope);
        visit({ ...candidate, shadows: after }, cost + (isNew ? 0 : sends.length > 0 ? 1 : 2));
      }
    }
    return found;
  }
}

/** Keeps the candidates with the most truths, and one for each state of the shadows. */
const fittest = (candidates: readonly Candidate[]): readonly Candidate[] =>
  distinctBy(
    candidates.toSorted((a, b) => b.truths.length - a.truths.length),
    ({ shadows }) => shadowsKey(shadows),
  ).slice(0, BEAM_WIDTH);

/** Yields its items by ascending cost. An item that is added meanwhile must not cost less. */
class BucketQueue<T> {
  readonly #buckets: T[][] = [];

  add(item: T, cost: number): void {
    (this.#buckets[cost] ??= []).push(item);
  }

  *[Symbol.iterator](): Generator<readonly [T, number]> {
    for (let cost = 0; cost < this.#buckets.length; cost++)
      for (const item of this.#buckets[cost] ?? []) yield [item, cost];
  }
}
