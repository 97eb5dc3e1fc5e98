/**
 * Searches for one run of the model that explains all lines of the logs.
 *
 * The search is greedy, with backtracking. It takes the most promising move (`moves.ts`), and
 * stores the other moves as an alternative. When no move is left, it resumes the best alternative:
 * one that is late in the log, and deviates little from the most promising moves, much as in
 * limited discrepancy search. For example, if a line receives `Yes` without naming the sender, the
 * first `Yes` in flight is taken, and another only if a later line fails.
 *
 * The current run is always a run of the model that explains a prefix of each node's log. Only the
 * latest moves, the window, can be revised; older moves are final, which bounds memory. So a log is
 * rejected only if every alternative was tried, or if the line is refuted: by its node's own log
 * (`possible-states.ts`), or by that log and all that the others can send (`reachable-lines.ts`).
 * Otherwise the outcome is `undecided`.
 */
import { firstIndex } from "../../base/collections.ts";
import { Interrupted, InvalidModel, UsageError } from "../../base/errors.ts";
import { enterModel, leaveModel } from "../../model/determinism.ts";
import type { Node } from "../../model/instance.ts";
import { isReceive, type NodeLines } from "../lines/line.ts";
import { receivesUnlogged, type LogSetup } from "../lines/setup.ts";
import type { LogInvariants } from "./invariants.ts";
import { type MoveIterator, Moves } from "./moves.ts";
import { SentMessages } from "./network.ts";
import { sortByLikelyCause, type Obstacle, obstaclesOf } from "./obstacles.ts";
import { PossibleStates } from "./possible-states.ts";
import { ReachableLines } from "./reachable-lines.ts";
import { type LogMove, type RunPoint, ExplainingRun, type SearchParts } from "./run.ts";
import { LineStepper } from "./stepper.ts";
import { VisitedLogStates } from "./visited-states.ts";

/** `advance` returns after this many moves, so that its caller can read lines and check limits. */
const SLICE_MOVES = 500;
/** `advance` returns after this many calls of the model's rules, even if it has made few moves. */
const SLICE_CALLS = 5_000;
/**
 * When the search chooses where to backtrack, it prefers runs that have explained more log lines.
 * It subtracts this many lines for each time that a run did not take the most promising move.
 */
const DEVIATION_COST = 16;
/**
 * After this many rule calls without a newly explained line, the search tests whether the failing
 * line is impossible by its node's log alone. If so, further backtracking is useless.
 */
const CALLS_BEFORE_REFUTING = 5_000;
/**
 * While the search is stuck, `ReachableLines` may make this many rule calls for each of the
 * search's. Its calls are cheaper, since it checks no invariants.
 */
const ANALYSIS_SHARE = 4;

/**
 * How the search ended. `undecided` means that no run was found, but that some choices were never
 * tried, for example because they lay further back than the search can backtrack (`window`).
 */
type LogSearchOutcome = "explained" | "violated" | "not-explained" | "undecided" | "over-budget";

/** A point of a run with untried moves, to which the search can backtrack. */
interface Alternative {
  readonly point: RunPoint;
  readonly choices: MoveIterator;
  /**
   * Whether `choices` has only one move, so that the alternative is used up once that move is
   * taken.
   */
  readonly isSingle: boolean;
  /**
   * How often a run through this alternative has deviated from the most promising move since the
   * search last explained a new line.
   */
  readonly deviations: number;
  readonly score: number;
}

/** A point at which a run could not continue. */
interface Failure {
  readonly point: RunPoint;
  /**
   * The report shows only the failure with the highest rank. The rank is the number of log lines
   * that the run had matched, but is adjusted for invariant violations and for sends lost in a
   * crash.
   */
  readonly rank: number;
  /** The node that could not take its next line; null if all nodes were blocked. */
  readonly node: Node | null;
  /**
   * Whether `#tryRefute` has already tested if the node's own log makes the failing line
   * impossible, whatever the other nodes do.
   */
  isExamined: boolean;
}

interface LogSearchOptions {
  /** The search gives up after this many rule calls without a newly explained line. */
  readonly maxCalls: number;
  readonly onSettled: (point: RunPoint) => void;
}

export class LogSearch {
  readonly parts: SearchParts;
  /** How the search ended; null while it is running. */
  outcome: LogSearchOutcome | null = null;
  /** The indices of the nodes whose next lines must be read before the search can continue. */
  needed: readonly number[] = [];
  readonly #options: LogSearchOptions;
  readonly #moves: Moves;
  /**
   * The points to which the search can backtrack, with the best last. A point is better if it is
   * later in the log, and if its run has less often passed over the most promising move.
   */
  #alternatives: Alternative[] = [];
  #visited = new VisitedLogStates();
  /**
   * For each node, all states that its own log allows at the oldest point to which the search can
   * still backtrack. To save memory, the search drops untried alternatives before that point, and
   * these sets include any state that those could have led to. Null while no alternative has been
   * dropped, since the current run's states are then the only possibility.
   */
  #possible: readonly PossibleStates[] | null = null;
  /** The highest number of lines that any run has explained. */
  #bestPosition = 0;
  /**
   * The number of rule calls at the time when `#bestPosition` last rose. The search gives up
   * `maxCalls` calls later.
   */
  #callsAtBest = 0;
  #deviations = 0;
  #failure: Failure | null = null;
  #mustBacktrack = false;
  /** Null until the search is stuck, and again once the first lines have left the window. */
  #reachable: ReachableLines | null = null;
  /** The number of lines that had been read when `#analyseReachability` last looked. */
  #linesRead = 0;
  /** Whether the search has had to try the moves of several nodes at one point. */
  #hasInterleaved = false;

  constructor(
    setup: LogSetup,
    logs: readonly NodeLines[],
    invariants: LogInvariants,
    options: LogSearchOptions,
  ) {
    const network = new SentMessages(setup);
    const run = new ExplainingRun(setup, network, invariants);
    const stepper = new LineStepper(setup, network, run.nodes);
    this.parts = { setup, logs, network, stepper, run };
    this.#options = options;
    this.#moves = new Moves(this.parts, (from, move) =>
      this.#addAlternative(from, [move].values(), run.tip.position + DEVIATION_COST, true),
    );
  }

  /**
   * Runs one short slice of the search. Returns early if there is an outcome, or more lines are
   * needed.
   * @throws InvalidModel or UsageError if the model or the mapping fails.
   */
  advance(): void {
    const { stepper } = this.parts;
    const start = stepper.calls;
    const end = start + SLICE_CALLS;
    this.needed = [];

    // Patch the clock and `Math.random`, to detect impure rules, once for the whole loop. Doing so
    // for each rule call would take longer than the rules do.
    enterModel();
    try {
      for (let count = 0; count < SLICE_MOVES && stepper.calls < end; count++) {
        stepper.maxCalls = this.#callsAtBest + this.#options.maxCalls;
        if (this.#mustBacktrack) this.#backtrack();
        else this.#proceed();
        if (this.outcome !== null || this.needed.length > 0) return;
      }
      if (this.#isStuck()) this.#analyseReachability(ANALYSIS_SHARE * (stepper.calls - start));
    } catch (error) {
      if (!(error instanceof Interrupted)) throw error;
      this.outcome = "over-budget";
    } finally {
      stepper.maxCalls = Infinity;
      leaveModel();
    }
  }

  /**
   * Moves the run to the point where the best failed run ended. Returns what keeps the nodes from
   * matching their next log lines there, the most likely root cause first.
   */
  goToFailure(): readonly Obstacle[] {
    const failure = this.#failure;
    if (failure === null) return [];
    this.parts.run.goTo(failure.point);
    const obstacles = sortByLikelyCause(this.parts, this.#obstacles());
    return failure.node === null
      ? obstacles
      : obstacles.filter(({ node }) => node === failure.node);
  }

  /**
   * Sets the outcome if the lines read so far already show a violation or an impossible line. A
   * growing log may take long to deliver more lines.
   */
  decideEarly(): void {
    const { run, logs } = this.parts;
    const { tip } = run;
    const isCaughtUp = logs.every((log, node) => run.nodes[node]!.cursor === log.length);
    if (isCaughtUp && tip.violation !== null) this.#endWithViolation();
    else if (this.#tryRefute()) this.outcome = "not-explained";
    else if (run.tip !== tip) run.goTo(tip);
  }

  #obstacles(): readonly Obstacle[] {
    const obstacles = obstaclesOf(this.parts);
    const next = obstacles.filter(({ node, line }) => !this.#moves.isEarly(node.index, line));
    if (next.length > 0 || obstacles.length === 0) return next;

    const places = obstacles.map(({ line }) => `${line.file}:${line.number}`).join(", ");
    throw new UsageError(
      `the vector clocks contradict each other: each of ${places} follows another`,
    );
  }

  /** Makes the most promising move from the current point, or records that there is none. */
  #proceed(): void {
    const { run, setup } = this.parts;
    if (run.tip.depth < setup.instance.nodes.length) {
      const [first, ...rest] = this.#moves.nextStartMoves();
      if (rest.length > 0) this.#addAlternative(run.tip, rest.values());
      this.#mustBacktrack = first === undefined;
      if (first !== undefined) this.#take(first);
      return;
    }

    const node = this.#moves.pickIndependentNode();
    if (node === null) return this.#proceedWithAnyNode();
    const direct = this.#moves.directMoves(node);
    if (direct.length === 1 && setup.unlogged[node.index]!.length === 0)
      return this.#take(direct[0]!);

    if (this.#pruneIfVisited()) return;
    const choices = Iterator.concat(direct, this.#moves.movesAfterUnlogged(node));
    const first = choices.next().value;
    if (first === undefined) return this.#fail(node, run.tip.position);
    this.#addAlternative(run.tip, choices);
    this.#take(first);
  }

  /**
   * Chooses the next move among those of all nodes. This is needed when no node can safely go
   * first, because each node's next log line may depend on messages that others have yet to send.
   */
  #proceedWithAnyNode(): void {
    const { run, logs } = this.parts;
    const obstacles = this.#obstacles();
    const unread = [...logs.keys()].filter((node) => this.#moves.isUnread(node));
    if (obstacles.length === 0) {
      this.needed = unread;
      if (unread.length > 0) return;
      if (run.tip.violation === null) this.outcome = "explained";
      else this.#endWithViolation();
      return;
    }

    // If a node waits for a message, first read the next line of the sender's log. That line is
    // more likely to send the message than an unlogged step is.
    const isSender = (node: number) => obstacles.some(({ awaited }) => awaited?.from === node);
    this.needed = unread.filter((node) => logs[node]!.length > 0 && isSender(node));
    if (this.needed.length > 0) return;

    const choices = this.#moves.allMoves(obstacles);
    const first = choices.next().value ?? null;
    if (first === null) {
      const awaitsAny = obstacles.some(
        ({ node, line, awaited }) =>
          receivesUnlogged(this.parts.setup, node.index) ||
          awaited?.from === null ||
          (awaited === null && line.steps.some(isReceive)),
      );
      this.needed = unread.filter((node) => awaitsAny || isSender(node));
      if (this.needed.length > 0) return;
    }

    this.#hasInterleaved ||= first !== null;
    if (this.#pruneIfVisited()) return;
    if (first !== null || this.parts.setup.bounds.unlogged.length > 0)
      this.#addAlternative(run.tip, choices);
    if (first !== null) return this.#take(first);

    const undone = obstacles.find((obstacle) => obstacle.undone !== null)?.undone ?? null;
    if (undone === null) return this.#fail(null, run.tip.position);
    // A log line receives a message, but this run assumes that the sender's crash has undone the
    // step that sent it. If the sender's `Restart` line is impossible without losing steps
    // (`unfit`), the restart is the root cause, so rank this failure high for the report. Otherwise
    // the search merely guessed wrong, so rank it lowest.
    const { unfit, position } = undone.undoing;
    this.#fail(null, unfit === null ? -1 : Math.max(position, run.tip.position) + 0.5);
  }

  #take(move: LogMove): void {
    const { run, stepper, setup } = this.parts;
    run.extend(move);
    const { position, violation } = run.tip;
    if (position > this.#bestPosition) {
      this.#bestPosition = position;
      this.#callsAtBest = stepper.calls;
      this.#deviations = 0;
    }

    if (violation !== null && this.#alternatives.length === 0) this.outcome = "violated";
    else if (violation !== null && this.#failure?.rank === Infinity) this.#mustBacktrack = true;
    else if (run.points.length > 2 * setup.bounds.window + run.nodes.length) this.#settle();
  }

  /**
   * Handles a run that matches all log lines but violates an invariant. In a model without time,
   * that ends the search as `violated`. A model with time may rely on bounds such as a maximum
   * message delay, which the search does not enforce, so this run may not be the real one. The
   * search then continues, and reports the violation only if no run without a violation matches the
   * logs.
   */
  #endWithViolation(): void {
    this.#alternatives = this.#alternatives.filter(({ point }) => point.violation === null);
    if (this.parts.setup.time === null || this.#alternatives.length === 0)
      this.outcome = "violated";
    this.#visited = new VisitedLogStates();
    this.#fail(null, Infinity);
  }

  /**
   * Marks the current state as visited. If it was visited before, abandons the run and returns
   * true. This is disabled while any log has a `Restart` line ahead: a crash may roll a node back
   * to an earlier state, so two paths to the same state are not equivalent.
   */
  #pruneIfVisited(): boolean {
    const { run, logs } = this.parts;
    if (this.#deviations === 0) return false;
    if (logs.some(({ lastRestart }, node) => lastRestart >= run.nodes[node]!.cursor)) return false;
    this.#mustBacktrack = !this.#visited.add(run);
    return this.#mustBacktrack;
  }

  #addAlternative(
    point: RunPoint,
    choices: MoveIterator,
    position = point.position,
    isSingle = false,
  ): void {
    const deviations = this.#deviations + 1;
    const score = position - DEVIATION_COST * deviations;
    this.#insert({ point, choices, isSingle, deviations, score });
  }

  #insert(alternative: Alternative): void {
    const at = firstIndex(this.#alternatives, ({ score }) => score > alternative.score);
    this.#alternatives.splice(at, 0, alternative);
  }

  #fail(node: Node | null, rank: number): void {
    this.#mustBacktrack = true;
    if (rank > (this.#failure?.rank ?? -Infinity))
      this.#failure = { point: this.parts.run.tip, rank, node, isExamined: false };
  }

  #isStuck(): boolean {
    return this.parts.stepper.calls > this.#callsAtBest + CALLS_BEFORE_REFUTING;
  }

  /**
   * Continues to compute which lines any run can reach. The result may refute the failing line. Or
   * it may show that the receives are unambiguous, so that no interleavings need be tried.
   */
  #analyseReachability(calls: number): void {
    const { run, logs, setup } = this.parts;
    if (!this.#hasInterleaved || this.#failure === null || run.points[0]!.depth > 0) return;

    // An unread line may send anything, so first read as far as the window reaches.
    const linesRead = logs.reduce((sum, { length }) => sum + length, 0);
    if (linesRead > this.#linesRead) {
      this.#linesRead = linesRead;
      this.#reachable = null;
      if (linesRead < 2 * setup.bounds.window)
        this.needed = [...logs.keys()].filter((node) => !logs[node]!.isEnded);
      return;
    }

    const reachable = (this.#reachable ??= new ReachableLines(
      this.parts,
      this.#moves.starts.flat(),
    ));
    if (reachable.isDone || !reachable.advance(calls)) return;
    this.#failure.isExamined = false;

    // Equal messages on different connections are different choices, and unlogged steps still
    // interleave.
    const hasOtherChoices = setup.instance.ends.flat().length + setup.bounds.unlogged.length > 0;
    if (!hasOtherChoices && reachable.identifiesReceives()) this.#restartWithoutInterleavings();
  }

  #restartWithoutInterleavings(): void {
    const { run, stepper } = this.parts;
    run.goTo(run.points[0]!);
    this.#moves.areReceivesIdentified = true;
    this.#moves.isPartial = false;
    this.#alternatives = [];
    this.#visited = new VisitedLogStates();
    this.#failure = null;
    this.#bestPosition = 0;
    this.#callsAtBest = stepper.calls;
    this.#deviations = 0;
    this.#mustBacktrack = false;
  }

  #backtrack(): void {
    const { run } = this.parts;
    const isComplete = this.#possible === null && !this.#moves.isPartial;
    const isExhausted = this.#alternatives.length === 0;
    if (isExhausted && this.#failure === null)
      throw new InvalidModel("no combination of initial states satisfies it", {
        rule: "initially",
      });

    if ((isExhausted && isComplete) || ((this.#isStuck() || isExhausted) && this.#tryRefute()))
      this.outcome = "not-explained";
    else if (isExhausted) this.outcome = "undecided";
    if (this.outcome !== null) return;

    const alternative = this.#alternatives.pop()!;
    run.goTo(alternative.point);
    this.#deviations = alternative.deviations;
    const { done, value } = alternative.choices.next();
    if (done === true) return;
    if (!alternative.isSingle) this.#insert(alternative);
    if (value === null) return;
    this.#mustBacktrack = false;
    this.#take(value);
  }

  /**
   * Tries to prove that backtracking is useless. It looks at the failed run that the report would
   * show (`#failure`), and at each log line at which that run got stuck. If such a line is
   * impossible in every run, it blames that node and returns true. Each failure is tested once. As
   * a side effect, the run moves to the point of the failure.
   */
  #tryRefute(): boolean {
    const { logs, run } = this.parts;
    if (this.#failure?.isExamined !== false) return false;
    this.#failure.isExamined = true;

    const possible = this.#possible ?? this.#statesAtRoot();
    const refuted = this.goToFailure().find(({ node: { index }, line, awaited }, rank) => {
      // A node that waits for a message may merely suffer from another node's wrong line.
      const mayBeCause = awaited === null || rank === 0;
      if (mayBeCause && this.#reachable?.refutes(index, line)) return true;
      const { cursor } = run.atRoot[index]!;
      return possible[index]!.countPossibleLines(logs[index]!, cursor, line.index + 1) < Infinity;
    });
    if (refuted !== undefined) this.#failure = { ...this.#failure, node: refuted.node };
    return refuted !== undefined;
  }

  #statesAtRoot(): readonly PossibleStates[] {
    const { setup, stepper, run } = this.parts;
    return setup.instance.nodes.map((node) => {
      const isStarted = run.points[0]!.depth > node.index;
      const known = isStarted ? [run.atRoot[node.index]!] : this.#moves.starts[node.index]!;
      return new PossibleStates(stepper, node, known, true);
    });
  }

  /**
   * Bounds memory by giving up backtracking into the older half of the run. Drops the untried
   * choices and the log lines of that half.
   */
  #settle(): void {
    const { run, logs, setup, stepper } = this.parts;
    const states = this.#possible ?? this.#statesAtRoot();
    run.settle(run.points.length - 1 - setup.bounds.window, this.#options.onSettled);
    const kept = this.#alternatives.filter(({ point }) => run.reaches(point));
    if (kept.length < this.#alternatives.length) this.#possible = states;
    this.#alternatives = kept;
    this.#reachable = null;
    this.#visited = new VisitedLogStates();
    if (this.#failure !== null && !run.reaches(this.#failure.point)) this.#failure = null;

    stepper.maxCalls = Infinity;
    logs.forEach((log, node) => {
      const lines = log.dropBefore(run.atRoot[node]!.cursor);
      this.#possible?.[node]!.settle(lines);
    });
    this.#callsAtBest = stepper.calls;
    if (run.points[0]!.violation !== null) this.outcome = "violated";
  }
}
