/**
 * Classifies the steps of one node as local or shared, and memoises what its local steps reach.
 *
 * A *local* step changes only its own node and budgets, and has the same effect after further
 * messages have arrived. An example is a follower that stores an entry without replying. Any other
 * step is *shared*, such as a send to another node or a change of the history variable. A search
 * can defer a node's local steps until its next shared step; `deferred-steps.ts` says why.
 */
import { PairMap } from "../../../base/memory/pair-map.ts";
import { hasDetectors } from "../../../model/instance.ts";
import { NotReducible } from "../../../model/reductions.ts";
import { actsOnMessage } from "../../../results/constants.ts";
import { type Action, withChoice } from "../../../semantics/actions.ts";
import { NONE } from "../../../semantics/network/events.ts";
import { FORBIDDEN } from "../../memos/gate-memo.ts";
import { charge } from "../../memos/work-meter.ts";
import type { Tables } from "../../states/tables.ts";
import {
  ENTRIES_END,
  ENTRY_ACTION,
  ENTRY_DELTA,
  ENTRY_STEP,
  entryLength,
  GATE,
  GATED,
  HEADER,
  NEXT_LIST,
  RECORDED,
  SENDS_SHIFT,
} from "../../store/entries.ts";

/**
 * The most states that one node may reach from one state by local steps, which no other node can
 * notice. Beyond this, the search stops deferring such steps. A limit is needed because they may
 * reach infinitely many states.
 */
const MAX_CLOSURE = 2 ** 11;
/** The memo of `Position` objects is cleared at this size. Each object takes about 500 bytes. */
const MAX_POSITIONS = 2 ** 19;

/**
 * Thrown if the states that local steps reach are too many to enumerate. The search then restarts
 * without deferral, but with the other partial-order reductions.
 */
export class TooManyLocalSteps extends NotReducible {
  constructor(reason: string) {
    super("reduce", reason);
  }
}

/**
 * The part of a global state on which one node's actions depend: its `cell` (local state, inbox and
 * whether it is up), the `environment` (shared data such as fault budgets), and the history
 * variable. Positions are interned, so `===` compares them. The mutable fields are memos.
 */
export class Position {
  readonly node: number;
  readonly cell: number;
  readonly environment: number;
  readonly history: number;
  /**
   * The actions that the node can take in this state, without those that change nothing and send
   * nothing. Null until `LocalSteps.movesOf` computes them.
   */
  moves: readonly PositionMove[] | null = null;
  /**
   * The number of the node's enabled actions, including no-ops. It is set together with `moves`.
   */
  enabledCount = 0;
  /**
   * The positions (states of one node) that are reachable from here by steps that no other node can
   * notice, beginning with this position; null until computed.
   */
  closure: readonly Position[] | null = null;
  /**
   * The length of `closure`: how many states the node can reach by steps that no other node can
   * notice. 0 until computed.
   */
  closureSize = 0;
  /**
   * The total number of enabled actions in all states that the node can reach without other nodes
   * noticing (`closure`). 0 until computed.
   */
  closureActionCount = 0;
  /**
   * The non-local steps, such as sends to other nodes, that this node can take after any number of
   * local steps. Null until `LocalSteps.sharedStepsOf` computes them.
   */
  sharedSteps: readonly PositionMove[] | null = null;
  /**
   * The states that the node can reach without other nodes noticing (`closure`), deduplicated by
   * the values that properties read. The first of equal states is kept. Null until computed.
   */
  distinctMembers: readonly Position[] | null = null;
  /**
   * The property evaluator (`ObservedProducts`) that has filled the cache `distinctMembers`.
   * Another evaluator must recompute the cache, since its properties may read other fields.
   */
  distinctMembersOwner: object | null = null;
  /**
   * The node's actions that change a value that properties read, with one action for each distinct
   * change. An action may be enabled now, or after steps that no other node can notice. Null until
   * computed.
   */
  visibleMoves: readonly PositionMove[] | null = null;
  /**
   * The property evaluator (`ObservedProducts`) that has filled the cache `visibleMoves`. Another
   * evaluator must recompute the cache, since its properties may read other fields.
   */
  visibleMovesOwner: object | null = null;
  /**
   * False if, from this state, the node can loop forever in steps that no other node can notice.
   * Null until `endsLocally` computes it.
   */
  terminates: boolean | null = null;
  /**
   * The "visited" mark for graph traversals: the id of the latest traversal that has reached this
   * object. Each traversal has a new id, so marks need no reset.
   */
  lastTraversal = 0;

  constructor(node: number, cell: number, environment: number, history: number) {
    this.node = node;
    this.cell = cell;
    this.environment = environment;
    this.history = history;
  }
}

/** An enabled action of one node, with its effect on that node and the messages that it sends. */
export interface PositionMove {
  readonly from: Position;
  /**
   * The node's state, inbox and shared data after the action. The inbox already holds any messages
   * that the node has sent to itself.
   */
  readonly to: Position;
  readonly action: number;
  /** The id of the memoised rule step; `NONE` if the action runs no rule. */
  readonly step: number;
  /** The action's bit flags, such as `FAULT` and `GATED`, as defined in `store/entries.ts`. */
  readonly flags: number;
  /** The ids of the messages sent to other nodes. The list is interned, so `===` compares lists. */
  readonly sends: readonly number[];
  /** Whether the action concerns no other node, so that the search may defer it. */
  readonly isLocal: boolean;
}

/** A trie that interns lists of messages. */
class SendsTrie {
  readonly list: readonly number[];
  readonly #children = new Map<number, SendsTrie>();

  constructor(list: readonly number[]) {
    this.list = list;
  }

  with(envelope: number): SendsTrie {
    const children = this.#children;
    if (!children.has(envelope)) children.set(envelope, new SendsTrie([...this.list, envelope]));
    return children.get(envelope)!;
  }
}

/**
 * Whether two actions of a node look the same from outside: they send the same messages, and leave
 * the same value in the history variable. The search may then need only one of the two.
 *
 * Also, both or neither must change the node. An action that only resends messages in flight yields
 * no successor state, so it cannot replace an action that changes the node.
 */
const haveSameEffect = (move: PositionMove, other: PositionMove): boolean =>
  move.sends === other.sends &&
  move.to.history === other.to.history &&
  (move.to === move.from) === (other.to === other.from);

export class LocalSteps {
  /**
   * The index of the stored state being expanded. If a rule fires for the first time, the coverage
   * statistics record this index for it.
   */
  #row = Infinity;
  /**
   * Whether any action seen so far leaves its own node and the shared data unchanged, as a timer
   * that only resends a message does.
   */
  hasSelfLoops = false;
  readonly #tables: Tables;
  readonly #recordedRules: ReadonlySet<number>;
  /**
   * Whether other nodes can notice a crash or restart, through failure detectors or reset links.
   */
  readonly #areCrashesVisible: boolean;
  readonly #noSends = new SendsTrie([]);
  /**
   * Gives an id to each combination of a node, the shared data (`environment`) and the history
   * variable. That id is one half of the key by which `#positionIds` finds a `Position`.
   */
  #contextIds = new PairMap();
  /**
   * Finds the index of an existing `Position` in `#positions`. The key is a pair: the id of the
   * node's state and inbox, and the id that `#contextIds` gives to the node and the shared data.
   */
  #positionIds = new PairMap();
  #positions: Position[] = [];
  #traversals = 0;

  /**
   * @param recordedRules the ids of rules that the search must never postpone. Even if such a rule
   * leaves the history variable unchanged now, it could change the variable when it runs later.
   */
  constructor(tables: Tables, recordedRules: ReadonlySet<number>) {
    this.#tables = tables;
    this.#recordedRules = recordedRules;
    this.#areCrashesVisible =
      tables.instance.scenario.resetsLinks === true || hasDetectors(tables.instance);
  }

  /**
   * Splits a global state into one `Position` per node: the node's state and inbox, with the data
   * that all nodes share. The call may clear the cache of `Position` objects, so do not use objects
   * from earlier calls afterwards.
   * @param row the index of the state, for coverage; `Infinity` outside the search.
   */
  rootsOf(columns: ArrayLike<number>, row: number): readonly Position[] {
    const nodes = columns.length - 2;
    this.#row = row;
    if (this.#positions.length >= MAX_POSITIONS) {
      this.#contextIds = new PairMap();
      this.#positionIds = new PairMap();
      this.#positions = [];
    }

    const roots: Position[] = [];
    for (let node = 0; node < nodes; node++)
      roots.push(this.#internPosition(node, columns[node]!, columns[nodes]!, columns[nodes + 1]!));
    return roots;
  }

  /**
   * Returns `position` with its `environment` replaced. The environment is the data that all nodes
   * share, so it changes when, for example, another node uses up a fault budget.
   */
  withEnvironment(position: Position, environment: number): Position {
    const { node, cell, history } = position;
    return environment === position.environment
      ? position
      : this.#internPosition(node, cell, environment, history);
  }

  movesOf(position: Position): readonly PositionMove[] {
    return (position.moves ??= this.#deriveMoves(position));
  }

  /**
   * Returns all states that one node can reach by steps that no other node can notice, in BFS
   * order. The first is `position` itself.
   * @throws TooManyLocalSteps if there are more than `MAX_CLOSURE`.
   */
  closureOf(position: Position): readonly Position[] {
    if (position.closure !== null) return position.closure;

    const closure = this.#markReachable(position, ++this.#traversals);
    for (const { enabledCount } of closure) position.closureActionCount += enabledCount;
    position.closureSize = closure.length;
    return (position.closure = closure.slice());
  }

  /**
   * Returns the steps of a node that others can notice, such as sends. A step may be enabled now,
   * or after *local* steps, which no other node can notice.
   *
   * Needless local steps stay postponed. For example, "store an entry, then send" is left out if
   * "send, then store the entry" gives the same messages, history variable and state.
   */
  sharedStepsOf(position: Position): readonly PositionMove[] {
    return (position.sharedSteps ??= this.#selectSharedSteps(position));
  }

  /** Whether the node cannot loop forever from `root` in steps that no other node can notice. */
  endsLocally(root: Position): boolean {
    const ends = (position: Position): boolean => {
      if (position.terminates !== null) return position.terminates;
      // A position on the DFS stack counts as non-terminating, since reaching it again closes a
      // cycle.
      position.terminates = false;
      return (position.terminates = position.moves!.every(
        ({ to, isLocal }) => !isLocal || ends(to),
      ));
    };
    // Call `closureOf` first, for two reasons. It computes the `moves` that `ends` reads. It also
    // throws if too many states are reachable, which bounds the recursion depth of `ends`.
    return ends(this.closureOf(root)[0]!);
  }

  /**
   * Returns a shortest sequence of steps that no other node can notice, and that take a node from
   * `from` to `to`. Such a sequence must exist.
   */
  stepsTo(from: Position, to: Position): readonly Action[] {
    const closure = this.closureOf(from);
    const actions: Action[] = [];
    for (let here = to; here !== from;) {
      const isInto = (move: PositionMove): boolean => move.isLocal && move.to === here;
      const move = closure.flatMap((member) => this.movesOf(member)).find(isInto)!;
      actions.unshift(this.actionOf(move));
      here = move.from;
    }
    return actions;
  }

  /**
   * Puts the messages that an action sends into the inboxes of the state vector `after`. Returns
   * whether the action changes the global state.
   *
   * Inboxes are compared only at the end, since sends can cancel out. If a network keeps only the
   * `latest` message and holds A, then sending B and A changes nothing.
   * @param after must equal `before` on entry, except perhaps for the acting node.
   */
  send({ from, to, sends }: PositionMove, before: ArrayLike<number>, after: Int32Array): boolean {
    const { envelopes, sending } = this.#tables;
    for (const envelope of sends) {
      const receiver = envelopes.receiver(envelope);
      after[receiver] = sending.send(envelope, after[receiver]!);
    }

    if (to !== from) return true;
    return sends
      .map((envelope) => envelopes.receiver(envelope))
      .some((receiver) => after[receiver] !== before[receiver]);
  }

  actionOf({ from, action, step }: PositionMove): Action {
    const { midSteps, steps } = this.#tables;
    return withChoice(midSteps.read(from.node, action), steps.choice(step));
  }

  #internPosition(node: number, cell: number, environment: number, history: number): Position {
    const nextId = this.#positions.length;
    const nodes = this.#tables.cells.length;
    const context = this.#contextIds.intern(environment * nodes + node, history, nextId);
    const id = this.#positionIds.intern(cell, context, nextId);
    return (this.#positions[id] ??= new Position(node, cell, environment, history));
  }

  /**
   * Returns the states that one node can reach from `from` by steps that no other node can notice.
   * Marks each state as visited by setting its `lastTraversal` to `traversal`, and skips states
   * that already have this mark.
   */
  #markReachable(from: Position, traversal: number): readonly Position[] {
    const reached = [from];
    from.lastTraversal = traversal;
    for (const position of reached) {
      for (const { to, isLocal } of this.movesOf(position)) {
        if (!isLocal || to.lastTraversal === traversal) continue;
        to.lastTraversal = traversal;
        reached.push(to);
      }
      if (reached.length > MAX_CLOSURE)
        throw new TooManyLocalSteps("a node has too many steps that concern no other");
    }
    charge(reached.length);
    return reached;
  }

  #selectSharedSteps(position: Position): readonly PositionMove[] {
    const closure = this.closureOf(position);
    if (closure.length === 1) return this.movesOf(position);

    // Each group has the moves that look the same to other nodes.
    const groups: PositionMove[][] = [];
    const bySends = new Map<readonly number[], PositionMove[][]>();
    for (const member of closure)
      for (const move of this.movesOf(member)) {
        if (move.isLocal) continue;
        const candidates = bySends.getOrInsertComputed(move.sends, () => []);
        const group = candidates.find(([first]) => haveSameEffect(first!, move));
        if (group !== undefined) group.push(move);
        else candidates.push(groups[groups.push([move]) - 1]!);
      }

    // Within a group, move B is redundant if an earlier move A, followed by local steps, reaches the
    // same state as B.
    const kept: PositionMove[] = [];
    for (const group of groups) {
      const traversal = ++this.#traversals;
      let justKept: PositionMove | null = null;
      for (const move of group) {
        if (justKept !== null) this.#markReachable(justKept.to, traversal);
        justKept = move.to.lastTraversal === traversal ? null : move;
        if (justKept !== null) kept.push(justKept);
      }
    }
    return kept;
  }

  #deriveMoves(from: Position): readonly PositionMove[] {
    const { lists } = this.#tables;
    const { node, cell, environment } = from;
    const moves: PositionMove[] = [];
    this.#readList(from, lists.list(node, cell, this.#row), moves);
    if (lists.hasForgeryLists) {
      const number = lists.forgeryListKey(node, cell, environment);
      this.#readList(from, lists.list(lists.firstForgeryPlace + node, number, this.#row), moves);
    }
    // The result is memoised, and a copy drops the spare capacity that `push` has allocated.
    return moves.slice();
  }

  /**
   * Decodes a node's memoised transitions, and appends to `moves` those that the fault budgets and
   * other shared data allow. Also updates the rule coverage.
   * @param start the offset of the transitions in the memo, whose format `store/entries.ts`
   * describes.
   */
  #readList(from: Position, start: number, moves: PositionMove[]): void {
    const { lists, environment, steps } = this.#tables;
    const { words } = lists.pool;
    const end = words[start + ENTRIES_END]!;
    for (let at = start + HEADER; at < end; at += entryLength(words[at]!)) {
      const isGated = (words[at]! & GATED) !== 0;
      const environmentAfter = isGated
        ? environment.pass(from.environment, words[at + GATE]!)
        : from.environment;
      if (environmentAfter === FORBIDDEN) continue;

      const move = this.#decodeMove(from, words, at, environmentAfter);
      const rule = move.step === NONE ? NONE : steps.counter(move.step);
      if (rule !== NONE) steps.coverage.markEnabled(rule, this.#row);
      steps.coverage.count(from.node, move.action, rule, 1);

      from.enabledCount++;
      this.hasSelfLoops ||= move.to === from;
      if (move.to !== from || move.sends.length > 0) moves.push(move);
    }

    // The list ends with the actions that change nothing, as pairs of an action and a rule.
    for (let at = end; at < words[start + NEXT_LIST]!; at += 2) {
      steps.coverage.count(from.node, words[at]!, words[at + 1]!, 1);
      from.enabledCount++;
    }
  }

  #decodeMove(from: Position, words: Int32Array, at: number, environment: number): PositionMove {
    const { history, sending } = this.#tables;
    const flags = words[at]!;
    const step = words[at + ENTRY_STEP]!;
    const action = words[at + ENTRY_ACTION]!;
    const end = at + entryLength(flags);

    let cell = from.cell + words[at + ENTRY_DELTA]!;
    let sends = this.#noSends;
    for (let send = end - 2 * (flags >>> SENDS_SHIFT); send < end; send += 2)
      if (words[send] === from.node) cell = sending.send(words[send + 1]!, cell);
      else sends = sends.with(words[send + 1]!);

    const historyAfter =
      (flags & RECORDED) === 0 ? from.history : history.after(from.history, step);
    const to = this.#internPosition(from.node, cell, environment, historyAfter);
    const move = { from, to, action, step, flags, sends: sends.list, isLocal: false };
    move.isLocal =
      sends.list.length === 0 && historyAfter === from.history && this.#isDeferrable(move);
    return move;
  }

  /**
   * Whether the search may postpone an action. Other nodes must be unable to notice the action, and
   * messages that arrive meanwhile must not change its effect. The caller has already checked that
   * the action sends nothing to other nodes, and leaves the history variable unchanged.
   */
  #isDeferrable({ action, step, flags, from, to }: PositionMove): boolean {
    const { instance, cells, envelopes, midSteps, steps } = this.#tables;
    const table = cells[from.node]!;
    if (step !== NONE && this.#recordedRules.has(steps.rule(step))) return false;
    // A step that sends is not deferred if there are traitors, since they may learn signatures even
    // from a message that a node sends to itself.
    if (flags >>> SENDS_SHIFT > 0 && instance.traitors > 0) return false;
    if (this.#areCrashesVisible && !(table.isUp(from.cell) && table.isUp(to.cell))) return false;

    const { kind, subject } = midSteps.read(from.node, action);
    if (kind === "timer" || kind === "suspect")
      return instance.nodes[from.node]!.inputs[subject]!.detects === null;
    if (!actsOnMessage(kind)) return true;

    // Do not postpone handling a message M if another message, arriving meanwhile, could change the
    // result:
    // - If the reduction `countsVotes` delivers messages of M's type as a whole quorum (`votes` is
    //   set), the new message could be delivered in the same step as M.
    // - In a `latest` network, a newer message would overwrite M.
    // - In a `set` network, a second copy would merge with M, so dropping M would lose both.
    const { network, votes } = envelopes.type(subject);
    return votes === null && network !== "latest" && (network !== "set" || kind !== "drop");
  }
}
