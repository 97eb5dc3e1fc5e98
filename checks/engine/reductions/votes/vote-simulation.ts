/**
 * Checks a stuttering simulation for one node: the `countsVotes` reduction must simulate delivery
 * of votes one by one, in any order. Each reduced local state is paired with the concrete states it
 * represents; each concrete step must be invisible, or match a sequence of reduced steps.
 *
 * For example, with a quorum of three, the first two votes are only stored, and are matched by no
 * reduced step. The third vote is matched by the reduced step that counts all three.
 * `counted-votes.ts` explores the pairs.
 */
import { cached } from "../../../base/collections.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { ListInterner } from "../../../base/memory/list-interner.ts";
import type { Node } from "../../../model/instance.ts";
import { propertyScope, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import { messageEvent, NONE } from "../../../semantics/network/events.ts";
import { areSameSends } from "../../../semantics/network/inbox.ts";
import type { Tables } from "../../states/tables.ts";
import type { CountedVoteStep } from "../../transitions/counted-votes.ts";
import type { Exclusion } from "./exclusive-votes.ts";
import { type SentVotes, VoteContexts } from "./vote-contexts.ts";
import { VoteViews } from "./vote-views.ts";

/** Two corresponding local states of one node: with the `countsVotes` reduction, and without it. */
export interface VotePair {
  readonly coalition: number;
  /** The node's local state under the reduction that delivers a quorum of votes in one step. */
  readonly counted: number;
  /** The node's concrete local state, after votes were delivered one by one. */
  readonly single: number;
  /**
   * The ids of the votes delivered to the node so far. A vote is removed once it is `obsolete` and
   * the node no longer stores it. If a traitor has forwarded a vote, the id is that of the signer's
   * original message.
   */
  readonly received: readonly number[];
}

/**
 * Consecutive steps of one node under `countsVotes`, the reduction that delivers many votes at
 * once. To verify the reduction, each step of the plain model needs such a sequence with the same
 * effect. `extensions` links the candidate sequences into a tree, which is reused for all inboxes.
 */
interface Sequence {
  readonly steps: readonly number[];
  /** The ids of the node's state before the first of the `steps`, and after each of them. */
  readonly locals: readonly number[];
  readonly end: number;
  readonly sends: readonly number[];
  /**
   * Sequences with equal keys are equivalent, so only one of them is explored. The key consists of
   * the messages sent and the node's final state. If the model has a history variable, the key has
   * the id of the last step instead of that state: two steps may end in the same state, yet update
   * the history variable differently. Nothing is lost, since a step's id determines its end state.
   */
  readonly key: string;
  /** Memoises the sequences that are one step longer, by the added step. */
  extensions?: Map<CountedVoteStep, Sequence>;
  /**
   * Caches `#quorumStepsIn` for the node's state `end`: a function from an inbox to the steps in
   * which the node can receive several of those votes at once.
   */
  counts?: QuorumStepsLookup;
  /**
   * Caches whether these steps, which may deliver many votes at once, have the same effect as the
   * step of the plain model that is being verified. The history variable is compared separately.
   */
  hasSameEffect?: boolean;
}

/**
 * Given the votes in a node's inbox, returns the enabled vote-counting steps for each value voted
 * for.
 */
type QuorumStepsLookup = (sent: SentVotes) => readonly QuorumSteps[];

/**
 * The votes for one value, in the order in which they are counted, and the steps that the node can
 * take by receiving the first k of them at once.
 */
interface QuorumSteps {
  readonly votes: readonly number[];
  readonly counted: readonly CountedVoteStep[];
}

/**
 * The `countsVotes` reduction delivers many votes at once. To verify it, the checker looks for a
 * sequence of such deliveries that has the effect of delivering a single vote. This is the maximum
 * length of that sequence.
 */
const MAX_STEPS = 6;

/** Whether any property depends on progress: quiescence, deadlock or liveness. */
export const dependsOnProgress = (properties: readonly CheckedProperty[]): boolean =>
  properties.some((property) => !["state", "step"].includes(propertyScope(property)));

export class VoteSimulation {
  /**
   * The number of rule inputs tried so far. It measures the cost of verifying the `countsVotes`
   * reduction, independently of the machine's speed.
   */
  work = 0;
  readonly #tables: Tables;
  readonly #node: Node;
  readonly #contexts: VoteContexts;
  readonly #views: VoteViews;
  readonly #excludes: Exclusion;
  readonly #historyCount: number;
  readonly #needsProgress: boolean;
  /** For each possible set of traitors, by its index, the indices of the nodes in that set. */
  readonly #traitors: readonly (readonly number[])[];
  /** Interns the arguments of `#deliverable`, as indices into its memo `#deliverableVotes`. */
  readonly #deliverableKeys = new ListInterner();
  readonly #deliverableVotes: (readonly number[])[] = [];
  /** Interns the arguments of `#quorumStepsIn`, as indices into its memo `#quorumLookups`. */
  readonly #quorumKeys = new ListInterner();
  readonly #quorumLookups: QuorumStepsLookup[] = [];

  constructor(
    tables: Tables,
    node: Node,
    properties: readonly CheckedProperty[],
    excludes: Exclusion,
    needsProgress: boolean,
  ) {
    this.#excludes = excludes;
    this.#tables = tables;
    this.#node = node;
    this.#contexts = new VoteContexts(tables, node);
    this.#views = new VoteViews(tables, node, properties);
    this.#traitors = tables.coalitions.map((traitors) => [...traitors]);
    this.#historyCount = tables.history.size;
    this.#needsProgress = needsProgress;
  }

  /**
   * Verifies the `countsVotes` reduction on two corresponding states of one node: `pair.single`
   * receives votes one by one, and `pair.counted` in batches. Every step from `single` must be
   * imitated by zero or more steps from `counted`. Returns the pairs of states after those steps.
   * @throws NotReducible if a step cannot be imitated, a property can tell the two states apart, or
   * only the node in `counted` can make progress.
   */
  successors(pair: VotePair): readonly VotePair[] {
    const { coalition, counted, single } = pair;
    const allInboxes = this.#contexts.sent(coalition, counted);
    this.work += allInboxes.length / 16;

    // `allInboxes` come from many runs of the search. Keep only the inboxes that fit the votes
    // which this node has received, so that votes of different runs are not combined.
    const inboxes = pair.received.reduce(
      (remaining, vote) => this.#inboxesConsistentWith(pair, remaining, vote),
      allInboxes,
    );
    if (inboxes.length === 0) return [];

    const observer = this.#views.distinguishingObserver(counted, single);
    if (observer !== null)
      throw notReducible(`${observer} reads the votes that a ${this.#node.role} holds`);

    const next: VotePair[] = [];
    for (const event of this.#contexts.events(counted).others)
      next.push(...this.#afterOtherEvent(pair, inboxes, event));
    for (const vote of this.#deliverable(pair, inboxes))
      next.push(...this.#afterVote(pair, inboxes, vote));
    next.push(...this.#afterPowerLoss(pair));
    if (!this.#needsProgress) return next;

    const counts = this.#quorumStepsIn(pair, counted);
    for (const sent of inboxes)
      for (const quorum of counts(sent)) next.push(...this.#verifyProgress(pair, quorum));
    return next;
  }

  #traitorsOf({ coalition }: VotePair): readonly number[] {
    return this.#traitors[coalition]!;
  }

  /**
   * Filters `inboxes` to those that can occur in a run in which the node has received `vote`. The
   * `countsVotes` reduction leaves a received vote in the inbox, so the inbox must contain the
   * vote, with two exceptions:
   * - A traitor's vote is forged on delivery, and so fits any inbox.
   * - A vote that may have been deleted as `obsolete` fits any inbox, unless the inbox has another
   *   vote that the same sender never casts in the same run.
   */
  #inboxesConsistentWith(
    pair: VotePair,
    inboxes: readonly SentVotes[],
    vote: number,
  ): readonly SentVotes[] {
    const { coalitions, envelopes } = this.#tables;
    if (coalitions[pair.coalition]!.has(envelopes.sender(vote))) return inboxes;

    let mayBeDropped: boolean | undefined;
    return inboxes.filter(({ direct }) => {
      if (direct.includes(vote)) return true;

      mayBeDropped ??= this.#mayBeDropped(pair, vote);
      return mayBeDropped && !direct.some((other) => this.#excludes(vote, other));
    });
  }

  /**
   * Whether the search may have deleted a vote from the node's inbox. That is so if the model
   * declares the vote `obsolete` in the node's state, or a copy of it that a traitor forwards.
   */
  #mayBeDropped(pair: VotePair, vote: number): boolean {
    const { voteGroups } = this.#tables;
    const isObsolete = (form: number | null): boolean =>
      form !== null && this.#contexts.isObsolete(pair.counted, form);
    return (
      isObsolete(vote) ||
      this.#traitorsOf(pair).some((by) => isObsolete(voteGroups.forwardedBy(by, vote)))
    );
  }

  /** Returns the deliverable votes: sent by loyal nodes, or cast or forwarded by traitors. */
  #deliverable(pair: VotePair, inboxes: readonly SentVotes[]): readonly number[] {
    const key = [pair.coalition, pair.counted, ...inboxes.map(({ number }) => number)];
    const id = this.#deliverableKeys.intern(key);
    if (this.#deliverableVotes[id] !== undefined) return this.#deliverableVotes[id];

    const { voteGroups } = this.#tables;
    const traitors = this.#traitorsOf(pair);
    const sent = [...new Set(inboxes.flatMap(({ inbox }) => inbox))];
    const traitorVotes = this.#contexts
      .events(pair.counted)
      .voteValues.flatMap((value) => voteGroups.castByAll(traitors, value));
    const forwarded = traitors.flatMap((by) =>
      [...sent, ...traitorVotes].flatMap((vote) => voteGroups.forwardedBy(by, vote) ?? []),
    );
    return (this.#deliverableVotes[id] = [...new Set([...sent, ...traitorVotes, ...forwarded])]);
  }

  /**
   * Runs an event other than a vote, such as a timer, on both versions of the node: with and
   * without the `countsVotes` reduction. Returns the resulting pairs of states.
   * @throws NotReducible if the event's effect depends on the votes that the node has stored.
   */
  #afterOtherEvent(
    pair: VotePair,
    inboxes: readonly SentVotes[],
    event: number,
  ): readonly VotePair[] {
    const { steps } = this.#tables;
    const reducedSteps = attempt(() => steps.outcomes(this.#node.index, pair.counted, event));
    // The search would have failed with this error if the event could occur in this state. It has
    // not failed, so skip the event.
    if (reducedSteps instanceof InvalidModel) return [];

    const concreteSteps = this.#takeConcreteSteps(pair, event);
    const count = Math.max(reducedSteps.length, concreteSteps.length);
    return Array.from({ length: count }, (_, at) =>
      this.#afterOutcome(pair, inboxes, event, [
        reducedSteps[at] ?? NONE,
        concreteSteps[at] ?? NONE,
      ]),
    ).flat();
  }

  /** Compares one outcome of an event with and without the reduction. @throws NotReducible */
  #afterOutcome(
    pair: VotePair,
    inboxes: readonly SentVotes[],
    event: number,
    [reducedStep, step]: readonly [number, number],
  ): readonly VotePair[] {
    const { steps } = this.#tables;
    const isSameOutcome = steps.choice(reducedStep) === steps.choice(step);

    // Under `countsVotes`, a node stores no votes of others. So a step that changes only those
    // votes, such as a timer that clears them, seems to do nothing. In the plain model it is a real
    // step that counts for fairness, which matters to liveness, deadlock and quiescence.
    const isHidden = (): boolean =>
      this.#needsProgress &&
      steps.after(reducedStep) === pair.counted &&
      steps.after(step) !== pair.single;
    if (reducedStep !== NONE && step !== NONE && isSameOutcome && !isHidden()) {
      const prefix = this.#extend(emptySequenceAt(pair), reducedStep, steps.after(reducedStep));
      const after = this.#simulateStep(pair, () => inboxes, step, prefix);
      if (after !== null) return after;
    }

    const { name } = steps.handler(this.#node, event);
    throw notReducible(`${name} depends on the votes that its node holds`);
  }

  /**
   * Delivers one vote to the node of the plain model, and imitates the effect under `countsVotes`,
   * the reduction that delivers votes in batches. Returns the resulting pairs of the two nodes'
   * states.
   * @throws NotReducible if the effect cannot be imitated.
   */
  #afterVote(before: VotePair, inboxes: readonly SentVotes[], vote: number): readonly VotePair[] {
    const { voteGroups, steps } = this.#tables;
    const [step] = this.#takeConcreteSteps(before, messageEvent(vote));
    if (step === undefined) return [];
    const { name } = steps.handler(this.#node, messageEvent(vote));
    if (steps.choice(step) !== undefined) throw notReducible(`${name} chooses among outcomes`);

    const direct = voteGroups.direct(vote);
    const received = before.received.includes(direct)
      ? before.received
      : [...before.received, direct].toSorted((a, b) => a - b);
    const pair = { ...before, received };
    const consistent = () => this.#inboxesConsistentWith(pair, inboxes, direct);
    const after = this.#simulateStep(pair, consistent, step, emptySequenceAt(pair));
    if (after !== null) return after;

    throw notReducible(`${name} depends on more than the number of equal votes`);
  }

  #afterPowerLoss(pair: VotePair): readonly VotePair[] {
    if (this.#node.faults.powerLoss < 0) return [];
    const counted = this.#tables.steps.afterPowerLoss(this.#node, pair.counted);
    const single = this.#tables.steps.afterPowerLoss(this.#node, pair.single);
    if (this.#views.areEqualWithoutVotes(counted, single))
      return [this.#pairOf(pair, counted, single)];
    throw notReducible(`a power loss of a ${this.#node.role} depends on the votes that it holds`);
  }

  #takeConcreteSteps({ single }: VotePair, event: number): readonly number[] {
    this.work++;
    return this.#tables.steps.outcomes(this.#node.index, single, event);
  }

  /**
   * Imitates a `step` of the plain model under `countsVotes`, the reduction that delivers votes in
   * batches. Returns the resulting pairs of states, with and without the reduction, or null if the
   * step cannot be imitated.
   * @param inboxes returns the sets of votes that may be in flight to the node. An imitation must
   * exist for each set.
   * @param prefix the start of the imitation: empty if `step` delivers a vote, and otherwise the
   * step for the same event, such as a timer.
   */
  #simulateStep(
    pair: VotePair,
    inboxes: () => readonly SentVotes[],
    step: number,
    prefix: Sequence,
  ): readonly VotePair[] | null {
    const single = this.#tables.steps.after(step);
    if (this.#views.agreeOnOwnVotes(prefix.end, single) && this.#matches(step, prefix))
      return [this.#pairOf(pair, prefix.end, single)];

    const ends = new Set<number>();
    for (const sent of inboxes()) {
      const found = this.#findMatchingSequence(pair, sent, step, prefix);
      if (found === undefined) return null;
      ends.add(found.end);
    }
    return [...ends].map((counted) => this.#pairOf(pair, counted, single));
  }

  /**
   * Searches by BFS for steps that have the same effect as `step` of the plain model. Each
   * candidate is `prefix`, followed by deliveries of batches of votes. Returns undefined if none
   * matches.
   *
   * Effects are compared apart from the votes that the node stores. Among the matches, the search
   * prefers a sequence that also leaves the node's own votes as `step` does.
   */
  #findMatchingSequence(
    pair: VotePair,
    sent: SentVotes,
    step: number,
    prefix: Sequence,
  ): Sequence | undefined {
    const { steps } = this.#tables;
    const queue = [prefix];
    const seen = new Set<string>();
    let found: Sequence | undefined;
    for (const sequence of queue) {
      this.work++;
      if (this.#matches(step, sequence)) {
        if (this.#views.agreeOnOwnVotes(sequence.end, steps.after(step))) return sequence;
        found ??= sequence;
      }

      if (sequence.steps.length >= (this.#views.allowsSeveralSteps ? MAX_STEPS : 1)) continue;
      sequence.counts ??= this.#quorumStepsIn(pair, sequence.end);
      for (const { counted } of sequence.counts(sent))
        for (const next of counted) {
          if (sequence.sends.length + steps.sends(next.step).length > steps.sends(step).length)
            continue;
          sequence.extensions ??= new Map();
          const longer = sequence.extensions.getOrInsertComputed(next, () =>
            this.#extend(sequence, next.step, next.local),
          );
          if (!seen.has(longer.key)) queue.push(longer);
          seen.add(longer.key);
        }
    }
    return found;
  }

  #extend(sequence: Sequence, step: number, end: number): Sequence {
    const { steps, history } = this.#tables;
    const sends = [...sequence.sends, ...steps.sends(step)];
    const key = `${history.isKept ? step : end} ${sends.join()}`;
    return { steps: [...sequence.steps, step], locals: [...sequence.locals, end], end, sends, key };
  }

  /**
   * Returns a memoised function that, given an inbox, lists the steps in which the node in state
   * `local` receives a batch of equal votes. A batch may include traitors' votes, which need not be
   * in the inbox.
   */
  #quorumStepsIn(pair: VotePair, local: number): QuorumStepsLookup {
    const { voteGroups, lists } = this.#tables;
    const isLive = (vote: number): boolean => !this.#contexts.isObsolete(local, vote);
    const received = pair.received.filter(isLive).map((vote) => voteGroups.of(vote)!);
    const traitors = this.#traitorsOf(pair);
    const id = this.#quorumKeys.intern([pair.coalition, local, ...received]);
    return (this.#quorumLookups[id] ??= cached(({ inbox }: SentVotes) => {
      const live = inbox.filter(isLive);
      const values = new Set([...live.map((vote) => voteGroups.of(vote)!), ...received]);
      return [...values]
        .map((value) => voteGroups.matching(value, live, traitors))
        .filter(({ length }) => length > 0)
        .map((votes) => ({
          votes,
          counted: lists.votes.voteStepsOf(this.#node, local, votes, traitors).counted,
        }));
    }));
  }

  /**
   * Whether a sequence of steps under the `countsVotes` reduction has the same effect as one step
   * of the unreduced model.
   */
  #matches(concreteStep: number, sequence: Sequence): boolean {
    const { steps, envelopes, history } = this.#tables;
    const reducedSteps = sequence.steps;
    sequence.hasSameEffect ??=
      this.#views.areEqualWithoutVotes(sequence.end, steps.after(concreteStep)) &&
      areSameSends(sequence.sends, steps.sends(concreteStep), envelopes) &&
      (reducedSteps.length < 2 || this.#views.isOneStep(sequence.locals));
    if (!sequence.hasSameEffect || !history.isKept) return sequence.hasSameEffect;
    if (![concreteStep, ...reducedSteps].some((step) => history.hasRecorder(step))) return true;

    this.work += this.#historyCount;
    const after = (before: number, step: number): number =>
      history.hasRecorder(step) ? history.after(before, step) : before;
    for (let before = 0; before < this.#historyCount; before++) {
      // The loop tries every known value of the history variable, even values that never precede
      // this step in a real run. The update may then throw, as when a counter exceeds its range.
      // That is accepted if it throws both with and without the reduction.
      const [concreteHistory, reducedHistory] = [[concreteStep], reducedSteps].map((taken) =>
        attempt(() => taken.reduce(after, before)),
      );
      if (
        concreteHistory !== reducedHistory &&
        !(concreteHistory instanceof InvalidModel && reducedHistory instanceof InvalidModel)
      )
        return false;
    }
    return true;
  }

  /**
   * Checks that delivering votes in batches (`countsVotes`) hides no deadlock. If the node can act
   * on a batch that ends with a loyal node's vote, then the node of the plain model must accept
   * some new loyal vote on its own. Otherwise only the reduced model makes progress, and this
   * throws.
   *
   * A batch whose only effect is to record the node's own vote is exempt. The result lists the
   * pairs of states, with and without the reduction, after such batches.
   */
  #verifyProgress(pair: VotePair, { votes, counted }: QuorumSteps): readonly VotePair[] {
    if (counted.length === 0) return [];

    const { envelopes, steps } = this.#tables;
    const isLoyal = (vote: number): boolean =>
      !this.#traitorsOf(pair).includes(envelopes.sender(vote));
    const isSilent = ({ step, local }: CountedVoteStep): boolean =>
      steps.sends(step).length === 0 &&
      !this.#tables.history.hasRecorder(step) &&
      this.#views.areEqualWithoutVotes(local, pair.counted);

    const required = counted.filter(({ vote }) => isLoyal(vote));
    if (
      required.every(isSilent) ||
      votes.some((vote) => isLoyal(vote) && this.#tryNewVote(pair, vote))
    )
      return required.filter(isSilent).map(({ local }) => this.#pairOf(pair, local, pair.single));

    const { name } = steps.handler(this.#node, messageEvent(votes[0]!));
    throw notReducible(`${name} can miss a quorum although all its votes were delivered`);
  }

  /**
   * Whether the node makes progress if it receives this vote on its own: the vote is new to the
   * node, and its rule is enabled. Accepting a vote again is no progress, since that could repeat
   * forever.
   */
  #tryNewVote(pair: VotePair, vote: number): boolean {
    return (
      !pair.received.includes(vote) && this.#takeConcreteSteps(pair, messageEvent(vote)).length > 0
    );
  }

  #pairOf({ coalition, received }: VotePair, counted: number, single: number): VotePair {
    const isKept = (vote: number): boolean =>
      !this.#contexts.isObsolete(counted, vote) || this.#views.hasStored(single, vote);
    return { coalition, counted, single, received: received.filter(isKept) };
  }
}

const emptySequenceAt = ({ counted }: VotePair): Sequence => ({
  steps: [],
  locals: [counted],
  end: counted,
  sends: [],
  key: "",
});

const notReducible = (reason: string): NotReducible => new NotReducible("countsVotes", reason);
