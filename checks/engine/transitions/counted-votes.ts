/**
 * The `countsVotes` reduction: instead of receiving votes one by one, a node processes the first k
 * equal votes in one action. Each k with a new effect is an action, labelled with the k-th vote.
 *
 * The votes stay in the inbox, and stored local states hold no votes of other nodes. So a node that
 * waits for three of five votes takes one step, instead of passing through a state for each subset.
 * `reductions/votes` verifies that this preserves the verdict.
 */
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Node } from "../../model/instance.ts";
import { withoutVotes, withVotes } from "../../model/instance/votes.ts";
import type { MemoSources } from "../memos/sources.ts";

/**
 * The memos of vote deliveries are keyed by an id for (local state, list of votes). If the list is
 * empty, that id is simply the local state's id. All other ids start at this number, to avoid
 * collisions.
 */
const FIRST_INPUT_ID = 2 ** 30;

/** A step in which a node receives several equal votes at once. */
export interface CountedVoteStep {
  readonly step: number;
  /** The id of the node's next local state, from which the votes of other nodes are removed. */
  readonly local: number;
  /** The last of the counted votes, which labels the action. */
  readonly vote: number;
}

/** The steps that a node can take by counting the votes for one value. */
export interface VoteSteps {
  /** The id of the value that is voted for. */
  readonly number: number;
  readonly counted: readonly CountedVoteStep[];
}

const NO_VOTE_STEPS: readonly VoteSteps[] = [];

/**
 * Returns the node indices of the run's traitors.
 * @param cell the id of a node's state and inbox. This id also encodes who the traitors are.
 */
export const traitorsOfCell = (
  { cells, coalitions }: MemoSources,
  { index }: Node,
  cell: number,
): readonly number[] => [...coalitions[cells[index]!.coalition(cell)]!];

/** Lists the votes in a node's inbox, grouped by value, with the traitors' votes for each value. */
export const votesSentTo = (
  sources: MemoSources,
  node: Node,
  cell: number,
): readonly (readonly number[])[] => {
  const table = sources.cells[node.index]!;
  const sent = table.messagesOf(cell).slice();
  return sources.voteGroups.sorted(sent, traitorsOfCell(sources, node, cell));
};

export class CountedVotes {
  /**
   * Called the first time that a node in a given state is offered a given batch of votes, with a
   * given set of traitors. Symmetry reduction uses this hook to verify the call with the nodes
   * permuted.
   */
  onInput:
    | ((
        node: Node,
        local: number,
        castVotes: readonly number[],
        traitors: readonly number[],
      ) => void)
    | null = null;
  readonly #reportedInputs = new Set<string>();
  readonly #sources: MemoSources;
  /** Memo of vote-counting steps for each node, keyed by the interned (local state, votes) pair. */
  readonly #steps: readonly Map<number, readonly CountedVoteStep[]>[];
  readonly #receivesVotes: readonly boolean[];
  /** For each possible set of traitors, by its index, the indices of the nodes in that set. */
  readonly #traitors: readonly (readonly number[])[];
  /**
   * For each node, maps an inbox and a set of traitors to the available votes, grouped by value.
   */
  readonly #votesByInbox: readonly Map<number, readonly (readonly number[])[]>[];
  /** For each node, maps a local state and a list of votes to the state that has recorded them. */
  readonly #localsWithVotes: readonly Map<number, number>[];
  /** For each node, maps a local state to the same state without the votes of other nodes. */
  readonly #localsWithoutVotes: readonly Map<number, number>[];
  readonly #inputIds = new PairMap();
  #inputCount = 0;

  constructor(sources: MemoSources) {
    this.#sources = sources;
    this.#traitors = sources.coalitions.map((traitors) => [...traitors]);
    this.#votesByInbox = sources.cells.map(() => new Map());
    this.#localsWithVotes = sources.cells.map(() => new Map());
    this.#localsWithoutVotes = sources.cells.map(() => new Map());
    this.#receivesVotes = sources.instance.nodes.map(({ receives }) =>
      receives.some(({ votes }) => votes !== null),
    );
    this.#steps = sources.cells.map(() => new Map<number, readonly CountedVoteStep[]>());
  }

  /** Returns the vote-counting steps for each value that has a vote in the node's inbox. */
  stepsOnInbox(node: Node, cell: number): readonly VoteSteps[] {
    if (!this.#receivesVotes[node.index]) return NO_VOTE_STEPS;

    const table = this.#sources.cells[node.index]!;
    const known = this.#votesByInbox[node.index]!;
    const key = table.inbox(cell) * this.#traitors.length + table.coalition(cell);
    const voteLists = known.get(key) ?? votesSentTo(this.#sources, node, cell);
    known.set(key, voteLists);

    const traitors = this.#traitors[table.coalition(cell)]!;
    return voteLists.map((castVotes) =>
      this.voteStepsOf(node, table.local(cell), castVotes, traitors),
    );
  }

  /**
   * Returns the steps in which a node receives a batch of equal votes that all come from traitors.
   * @param forgeable the messages that one traitor can forge. All traitors can cast the same votes.
   */
  stepsOnForgedVotes(forgeable: readonly number[], node: Node, cell: number): readonly VoteSteps[] {
    const { voteGroups, cells } = this.#sources;
    const castVotes = forgeable.filter(voteGroups.isCast);
    if (castVotes.length === 0) return NO_VOTE_STEPS;

    const traitors = traitorsOfCell(this.#sources, node, cell);
    const local = cells[node.index]!.local(cell);
    return castVotes
      .map((vote) => this.voteStepsOf(node, local, voteGroups.castByAll(traitors, vote), traitors))
      .filter(({ counted }) => counted.length > 0);
  }

  /**
   * Returns the steps that a node can take by receiving several votes for one value at once.
   * @param castVotes the available votes for that value, in the order of `VoteGroups.sorted`.
   */
  voteStepsOf(
    node: Node,
    local: number,
    castVotes: readonly number[],
    traitors: readonly number[],
  ): VoteSteps {
    const known = this.#steps[node.index]!;
    const inputId = this.#internInput(local, castVotes);
    let counted = known.get(inputId);
    if (counted === undefined) {
      counted = this.#stepsOn(node, local, castVotes);
      known.set(inputId, counted);
    }

    if (this.onInput !== null) {
      const key = [node.index, inputId, ...traitors].join();
      if (!this.#reportedInputs.has(key)) {
        this.#reportedInputs.add(key);
        this.onInput(node, local, castVotes, traitors);
      }
    }
    return { number: this.#sources.voteGroups.of(castVotes[0]!)!, counted };
  }

  /** Interns a local state together with a list of votes. */
  #internInput(local: number, castVotes: readonly number[]): number {
    let inputId = local;
    for (const vote of castVotes) {
      const next = this.#inputIds.intern(inputId, vote, FIRST_INPUT_ID + this.#inputCount);
      if (next === FIRST_INPUT_ID + this.#inputCount) this.#inputCount++;
      inputId = next;
    }
    return inputId;
  }

  /**
   * Returns the steps in which a node receives the first 1, 2, 3, ... of `castVotes` at once. Steps
   * without effect, or with the same effect as a smaller batch, are left out.
   */
  #stepsOn(node: Node, local: number, castVotes: readonly number[]): readonly CountedVoteStep[] {
    const { steps, history } = this.#sources;
    const byEffect = new Map<string, CountedVoteStep>();
    for (const [at, last] of castVotes.entries()) {
      const before = this.#withVotes(node, local, castVotes, at);
      for (const step of steps.outcomesOnLie(node.index, before, last)) {
        const after = this.withoutOthersVotes(node, steps.after(step));
        const sends = steps.sends(step);
        const isRecorded = history.hasRecorder(step);
        if (after === local && sends.length === 0 && !isRecorded) continue;
        const effect = isRecorded ? `step ${step}` : [after, ...sends].join();
        if (!byEffect.has(effect)) byEffect.set(effect, { step, local: after, vote: last });
      }
    }
    return [...byEffect.values()];
  }

  /** Adds the first `at` votes of a list to a local state, and returns the id of the result. */
  #withVotes(node: Node, local: number, castVotes: readonly number[], at: number): number {
    if (at === 0) return local;

    const { envelopes, voteGroups, steps } = this.#sources;
    const { votes } = node.receives[envelopes.tag(castVotes[0]!)]!;
    return this.#localsWithVotes[node.index]!.getOrInsertComputed(
      this.#internInput(local, castVotes.slice(0, at)),
      () => {
        const state = steps.state(node.index, local);
        const earlier = voteGroups.before(castVotes, castVotes[at]!);
        return steps.internState(node.index, withVotes(state, votes!, earlier));
      },
    );
  }

  /** Returns a local state without other nodes' votes. */
  withoutOthersVotes(node: Node, local: number): number {
    const { steps } = this.#sources;
    return this.#localsWithoutVotes[node.index]!.getOrInsertComputed(local, () =>
      steps.internState(node.index, withoutVotes(node, steps.state(node.index, local))),
    );
  }
}
