/**
 * Generates the moves that the search for an explaining run can make next. A move is what one node
 * does without interleaving: it starts, takes its next log line, or takes unlogged steps.
 *
 * Nodes affect each other only by sending messages. So if a node's next line depends on no future
 * send, it suffices to try that node's moves: they are a persistent set, as in partial-order
 * reduction. A log that gives all senders and fields then needs no interleavings to be tried.
 */
import { initialOutcomes, type StartFilter, startFilterOf } from "../../model/initial.ts";
import type { Node } from "../../model/instance.ts";
import {
  isJoint,
  isReceive,
  isRestart,
  isStart,
  type Line,
  type NodeLines,
} from "../lines/line.ts";
import { receivesUnlogged } from "../lines/setup.ts";
import { awaitedStep, type Obstacle } from "./obstacles.ts";
import { PossibleStates } from "./possible-states.ts";
import type { LogMove, RunPoint, SearchParts } from "./run.ts";
import { undoingMoves } from "./undoing-moves.ts";

/**
 * If a node can continue the run in several ways (moves), each is tested against this many of the
 * node's next log lines, so that moves which make those lines impossible are dropped early.
 */
const LOOKAHEAD = 16;
const NONE: readonly never[] = [];

/**
 * Yields the possible next steps (moves) of the run that is being matched to a log, the most
 * promising first. A null separates the likely moves from mere guesses, such as an unlogged step
 * whose messages no log line needs. Moves are computed lazily, so the run must be at the same point
 * for every call of `next`.
 */
export type MoveIterator = Iterator<LogMove | null, void>;

export class Moves {
  /**
   * Whether some node's moves were left out because its next line had not been read yet. The search
   * is then incomplete.
   */
  isPartial = false;
  /** Whether it is known that only one message can fit each receive, whatever its line omits. */
  areReceivesIdentified = false;
  readonly #parts: SearchParts;
  readonly #onUndo: (from: RunPoint, move: LogMove) => void;
  readonly #outcomes;
  readonly #mayStart: StartFilter;
  #starts: readonly (readonly LogMove[])[] | undefined;
  /**
   * The index of the node whose log was considered last. Nodes take turns, so that all logs advance
   * at a similar pace: the search can backtrack over recent lines only.
   */
  #turn = 0;

  /**
   * @param onUndo receives each move that takes a `Restart` line from an earlier point of the run,
   * as if the crash had lost the node's later steps.
   */
  constructor(parts: SearchParts, onUndo: (from: RunPoint, move: LogMove) => void) {
    this.#parts = parts;
    this.#onUndo = onUndo;
    this.#outcomes = initialOutcomes(parts.setup.instance);
    this.#mayStart = startFilterOf(parts.setup.instance);
  }

  /**
   * For each node, the ways to start it: one move for each initial state that the model allows. If
   * the node's first log line overrides fields with `initial`, the move includes those overrides.
   * Applying them later, node by node, would mix logged and default states, which could falsely
   * violate an invariant.
   */
  get starts(): readonly (readonly LogMove[])[] {
    const { setup, stepper, logs } = this.#parts;
    this.#starts ??= setup.instance.nodes.map((node) => {
      const first = logs[node.index]!.at(0);
      const given = first && isStart(first) && !this.#isLate(first) ? first.steps[0] : undefined;
      return this.#outcomes[node.index]!.map(({ state: modelState, sends }) => {
        const state = given ? stepper.tryStep(node, modelState, given, null)[0]!.after : modelState;
        return { node, line: null, taken: [stepper.initialStep(node, { state, sends })], state };
      });
    });
    return this.#starts;
  }

  /** Returns the moves that start the next node. Nodes start in the order of their indices. */
  nextStartMoves(): readonly LogMove[] {
    const { setup, run } = this.#parts;
    const { instance } = setup;
    const moves = this.starts[run.tip.depth]!;
    if (instance.model.initially === undefined) return this.#dropRefuted(moves);
    if (run.tip.depth < instance.nodes.length - 1) return moves;

    const earlier = run.points.slice(1).map(({ move }) => move!);
    const outcomeOf = (move: LogMove, node: number) =>
      this.#outcomes[node]![this.starts[node]!.indexOf(move)]!;
    return moves.filter((move) => this.#mayStart([...earlier, move].map(outcomeOf)));
  }

  nextLine(node: number): Line | undefined {
    return this.#parts.logs[node]!.at(this.#parts.run.nodes[node]!.cursor);
  }

  /** Whether a node may have a next line that has not been read yet. */
  isUnread(node: number): boolean {
    return this.nextLine(node) === undefined && !this.#parts.logs[node]!.isEnded;
  }

  /**
   * Whether a node's next line must wait for another node's line, because of the global order of
   * lines or their vector clocks.
   */
  isEarly(writer: number, { order, sharers, isPassive, clocks }: Line): boolean {
    if (order === null && clocks?.vector === undefined) return false;
    if (isPassive || sharers?.some((node) => this.nextLine(node)!.order !== order)) return true;
    return this.#parts.logs.some((_, node) => {
      const next = node === writer ? undefined : this.nextLine(node);
      return (
        (next?.order ?? Infinity) < (order ?? -Infinity) ||
        (next?.clocks?.writerEntry ?? Infinity) <= (clocks?.vector?.[node] || -1)
      );
    });
  }

  /**
   * Picks, in round-robin order, a node whose next log line cannot be affected by any message that
   * is yet to be sent, so that no other node needs to be tried first. Returns null if there is
   * none.
   */
  pickIndependentNode(): Node | null {
    const { setup, network } = this.#parts;
    const { nodes } = setup.instance;
    const ahead: Node[] = [];
    const awaited: (number | null)[] = [];
    for (let count = 0; count < nodes.length; count++) {
      this.#turn = (this.#turn + 1) % nodes.length;
      const node = nodes[this.#turn]!;
      const line = this.nextLine(node.index);
      if (line === undefined || line.sharers !== null || this.isEarly(node.index, line)) continue;
      if (!this.#identifiesInputs(node.index, line)) continue;

      const step = awaitedStep(network, node.index, line);
      if (step !== null) awaited.push(step.from);
      else if (this.#isAhead(node.index)) ahead.push(node);
      else return node;
    }
    return ahead.find(({ index }) => awaited.includes(index)) ?? ahead[0] ?? null;
  }

  /**
   * Returns the ways in which a node can perform its next log line, with no unlogged step before
   * that line. A `Restart` line may also mean that the crash has lost the node's latest steps. Such
   * moves start from an earlier point of the run, so they are passed to `onUndo` and not returned.
   */
  directMoves(node: Node): readonly LogMove[] {
    const { run, stepper } = this.#parts;
    const line = this.nextLine(node.index)!;
    const { state, clock } = run.nodes[node.index]!;
    const paths = stepper.takeLine(node, { taken: NONE, state, clock }, line);
    if (isRestart(line)) {
      const undoing = undoingMoves(this.#parts, node, line, paths);
      const moves = undoing.map(({ move }) => move);
      const viable = new Set(this.#dropRefuted(moves, paths.length > 0));
      for (const { from, move } of undoing.toReversed())
        if (viable.has(move)) this.#onUndo(from, move);
    }
    return this.#dropRefuted(
      paths.map(({ taken, state, clock }) => ({ node, line, taken, state, clock })),
    );
  }

  /** Yields the ways in which a node can perform its next log line after some unlogged steps. */
  *movesAfterUnlogged(node: Node): Generator<LogMove> {
    const line = this.nextLine(node.index)!;
    for (const path of this.#unloggedChains(node))
      for (const longer of this.#parts.stepper.takeLine(node, path, line))
        yield { ...longer, node, line };
  }

  /**
   * Yields the moves of all nodes, the most promising first. Lines are tried by ascending line
   * number, which is often the real order if all nodes write to one file.
   */
  *allMoves(obstacles: readonly Obstacle[]): Generator<LogMove | null> {
    const { setup, stepper } = this.#parts;
    const { nodes } = setup.instance;
    // A log line may receive several messages. Skip a node only if the first message of its next
    // line is not in flight. A later message may merely seem to be missing, because another
    // candidate for the first message could leave it deliverable.
    const pending = obstacles
      .filter(({ line, awaited }) => awaited === null || awaited !== line.steps.find(isReceive))
      .toSorted((a, b) => a.line.number - b.line.number)
      .map(({ node }) => node);
    const unread = nodes.filter(({ index }) => this.isUnread(index));
    for (const node of pending) yield* this.directMoves(node);
    for (const node of pending) yield* this.movesAfterUnlogged(node);

    const speculative: LogMove[] = [];
    for (const node of nodes)
      for (const path of this.#unloggedChains(node)) {
        const { sends } = path.taken.at(-1)!;
        const isAwaited = obstacles.some(
          ({ node: { index }, awaited }) =>
            awaited !== null &&
            (awaited.from ?? node.index) === node.index &&
            sends.some((sent) => stepper.isAwaited(index, awaited, sent)),
        );
        if (isAwaited) yield { ...path, node, line: null };
        // An unlogged step that sends nothing affects no other node. It can therefore wait until
        // just before the node's next log line, where `movesAfterUnlogged` tries it. It must be a
        // move of its own only if that line is a joint step, which another node may initiate.
        else if (sends.length > 0 || this.#awaitsJoint(node))
          speculative.push({ ...path, node, line: null });
      }

    yield null;
    yield* speculative;
    for (const node of unread) {
      if (this.isUnread(node.index)) this.isPartial = true;
      const line = this.nextLine(node.index);
      if (line === undefined || this.isEarly(node.index, line)) continue;
      yield* this.directMoves(node);
      yield* this.movesAfterUnlogged(node);
    }
  }

  /**
   * Whether a line comes after the system has started running, so that an `initial` state in the
   * line must not be applied at the run's start. That is assumed if the log orders the lines of all
   * nodes, and some node has two earlier lines. One earlier line could be just that node's initial
   * state.
   */
  #isLate({ order }: Line): boolean {
    const { setup, logs } = this.#parts;
    const isBefore = (log: NodeLines) => (log.at(1)?.order ?? Infinity) < order!;
    return setup.mapping.ordered === true && logs.some(isBefore);
  }

  #awaitsJoint({ index }: Node): boolean {
    const line = this.nextLine(index);
    return line !== undefined && isJoint(line);
  }

  #unloggedChains(node: Node) {
    const { run, stepper, setup } = this.#parts;
    const progress = run.nodes[node.index]!;
    const { unlogged, isUp } = progress;
    const next = this.nextLine(node.index);
    // If the node's next log line sets its state with `initial`, allow no unlogged step first. The
    // line would erase that step's change of state, while the step's messages stayed in flight.
    const isRunning = isUp && !(next && isStart(next));
    return stepper.unloggedChains(
      node,
      progress,
      isRunning ? setup.bounds.maxUnlogged - unlogged : 0,
      next,
    );
  }

  #identifiesInputs(node: number, { steps }: Line): boolean {
    if (this.areReceivesIdentified) return true;
    for (const step of steps)
      if (isReceive(step) && !this.#parts.network.identifies(node, step)) return false;
    return !receivesUnlogged(this.#parts.setup, node);
  }

  /**
   * Whether the search should pause this node's log until a receiver's log has caught up. Each
   * channel is sure to keep only its latest `window` sends (an option), and a forgotten send cannot
   * be matched with its receipt. So a node is paused once more than half that many are unreceived.
   */
  #isAhead(node: number): boolean {
    const { logs, network, setup } = this.#parts;
    for (let to = 0; to < logs.length; to++)
      if (this.nextLine(to) !== undefined && 2 * network.backlog(node, to) > setup.bounds.window)
        return true;
    return false;
  }

  /**
   * Filters a node's candidate steps (moves) by looking ahead in its log: a move is dropped if it
   * makes one of the next `LOOKAHEAD` lines impossible. If that would drop all moves, the move that
   * gets furthest is kept, so that the report blames the first line that no move explains.
   * @param hasOthers whether the caller has further moves, so that all of these may be dropped.
   */
  #dropRefuted(moves: readonly LogMove[], hasOthers = false): readonly LogMove[] {
    if (moves.length < (hasOthers ? 1 : 2)) return moves;

    const { stepper, logs } = this.#parts;
    const lengths = moves.map((move) => {
      const { node, line } = move;
      const start = line === null ? 0 : line.index + 1;
      const possible = new PossibleStates(stepper, node, [move], false);
      return possible.countPossibleLines(logs[node.index]!, start, start + LOOKAHEAD);
    });

    const longest = lengths.reduce((a, b) => Math.max(a, b));
    if (longest === Infinity) return moves.filter((_, at) => lengths[at] === Infinity);
    return hasOthers ? [] : [moves[lengths.indexOf(longest)]!];
  }
}
