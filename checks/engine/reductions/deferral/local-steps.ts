/**
 * Local steps: those that change nothing but their own node, and budgets. They commute with all
 * that other nodes do, so a search can defer them until the node's next shared step, which sends or
 * changes the history variable. `docs/decisions/24-partial-order-reduction.md` has the argument.
 */
import { ListInterner } from "../../../base/memory/list-interner.ts";
import { PairMap } from "../../../base/memory/pair-map.ts";
import { hasDetectors } from "../../../model/instance.ts";
import { NotReducible } from "../../../model/reductions.ts";
import { actsOnMessage } from "../../../results/constants.ts";
import type { Action } from "../../../semantics/actions.ts";
import { NONE } from "../../../semantics/network/events.ts";
import { charge } from "../../memos/work-meter.ts";
import type { Tables } from "../../states/tables.ts";
import { listEntries, type ReadEntry } from "../../store/entries.ts";

/** The most positions that local steps may reach from one. They may go on forever. */
const MAX_CLOSURE = 2 ** 11;
/** The number of positions, of about 500 bytes each, at which all are forgotten. */
const MAX_POSITIONS = 2 ** 19;

/** All that the actions of a node depend on, with memos of what follows from it. */
export class Position {
  readonly node: number;
  readonly cell: number;
  readonly environment: number;
  readonly history: number;
  moves: readonly OwnMove[] | null = null;
  /** The number of its actions, with those that change nothing. Set with `moves`. */
  enabled = 0;
  closure: readonly Position[] | null = null;
  shared: readonly OwnMove[] | null = null;
  /** A memo for each of the `readers` of `LocalSteps`. */
  seen: (object | undefined)[] | null = null;
  /** Whether local steps from it cannot go on forever; null until `endsLocally` is asked. */
  ends: boolean | null = null;
  /** The number of the latest traversal that has reached it. */
  mark = 0;

  constructor(node: number, cell: number, environment: number, history: number) {
    this.node = node;
    this.cell = cell;
    this.environment = environment;
    this.history = history;
  }
}

/** An enabled action of a node. */
export interface OwnMove {
  readonly from: Position;
  /** Includes the messages that the node sends to itself. */
  readonly to: Position;
  readonly action: number;
  readonly step: number;
  /** The flags of its entry in the transition list. */
  readonly flags: number;
  /** The messages to other nodes. */
  readonly sends: readonly number[];
  readonly isLocal: boolean;
}

const NO_SENDS: readonly number[] = [];

export class LocalSteps {
  /** The state that is being searched, for coverage. */
  #row = Infinity;
  /** Whether some action has left its node as it was. */
  hasLoops = false;
  /** The number of those who keep a memo in each position. */
  readers = 0;
  readonly #tables: Tables;
  readonly #recorded: ReadonlySet<number>;
  /** Whether others can tell when a node goes down or comes up. */
  readonly #isDownSeen: boolean;
  readonly #labels = new ListInterner();
  /** Numbers the pairs of an environment and a history value, for each node. */
  #contexts = new PairMap();
  #numbers = new PairMap();
  #positions: Position[] = [];
  #traversals = 0;

  /** @param recorded the rules whose steps are never local, since a recorder may see them late. */
  constructor(tables: Tables, recorded: ReadonlySet<number>) {
    this.#tables = tables;
    this.#recorded = recorded;
    this.#isDownSeen =
      tables.instance.scenario.resetsLinks === true || hasDetectors(tables.instance);
  }

  /** Call it before working on a stored state. Positions from before must not be used after it. */
  begin(row: number): void {
    this.#row = row;
    if (this.#positions.length < MAX_POSITIONS) return;
    [this.#contexts, this.#numbers, this.#positions] = [new PairMap(), new PairMap(), []];
  }

  position(node: number, cell: number, environment: number, history: number): Position {
    const fresh = this.#positions.length;
    const nodes = this.#tables.cells.length;
    const context = this.#contexts.intern(environment * nodes + node, history, fresh);
    const number = this.#numbers.intern(cell, context, fresh);
    return (this.#positions[number] ??= new Position(node, cell, environment, history));
  }

  positionIn(columns: ArrayLike<number>, node: number): Position {
    const { length } = columns;
    return this.position(node, columns[node]!, columns[length - 2]!, columns[length - 1]!);
  }

  /** The same position after other nodes have spent budgets. */
  within(position: Position, environment: number): Position {
    const { node, cell, history } = position;
    return environment === position.environment
      ? position
      : this.position(node, cell, environment, history);
  }

  movesOf(position: Position): readonly OwnMove[] {
    return (position.moves ??= this.#derive(position));
  }

  /** The positions that local steps reach from one, breadth first. @throws NotReducible */
  closureOf(position: Position): readonly Position[] {
    return (position.closure ??= this.#reach(position, ++this.#traversals));
  }

  /**
   * The shared steps that a node can take after local ones. It leaves out each whose result also
   * follows from another by local steps, so those that a shared step does not need stay deferred.
   */
  sharedStepsOf(position: Position): readonly OwnMove[] {
    return (position.shared ??= this.#earliest(position));
  }

  /** Whether local steps reach no cycle. */
  endsLocally(root: Position): boolean {
    const ends = (position: Position): boolean => {
      if (position.ends !== null) return position.ends;
      position.ends = false;
      return (position.ends = position.moves!.every(({ to, isLocal }) => !isLocal || ends(to)));
    };
    // The closure derives the moves, and bounds the depth of the recursion.
    return ends(this.closureOf(root)[0]!);
  }

  /** The fewest local steps from a position to one in its closure. */
  stepsTo(from: Position, to: Position): readonly Action[] {
    const closure = this.closureOf(from);
    const actions: Action[] = [];
    for (let here = to; here !== from;) {
      const isInto = (move: OwnMove): boolean => move.isLocal && move.to === here;
      const move = closure.flatMap((one) => this.movesOf(one)).find(isInto)!;
      actions.unshift(this.actionOf(move));
      here = move.from;
    }
    return actions;
  }

  actionOf({ from, action }: OwnMove): Action {
    return this.#tables.midSteps.read(from.node, action);
  }

  /** Marks and returns the positions that local steps reach, and that a traversal has not yet. */
  #reach(from: Position, traversal: number): readonly Position[] {
    const reached = [from];
    from.mark = traversal;
    for (const position of reached) {
      for (const { to, isLocal } of this.movesOf(position)) {
        if (!isLocal || to.mark === traversal) continue;
        to.mark = traversal;
        reached.push(to);
      }
      if (reached.length > MAX_CLOSURE)
        throw new NotReducible("reduce", "a node has too many steps that concern no other");
    }
    charge(reached.length);
    return reached;
  }

  #earliest(position: Position): readonly OwnMove[] {
    const byEffect = new Map<number, OwnMove[]>();
    for (const member of this.closureOf(position))
      for (const move of this.movesOf(member)) {
        if (move.isLocal) continue;
        // A step that only resends is no edge if its messages are in flight, so it stands for no other.
        const effect = this.#labels.intern([move.to.history, +(move.to === member), ...move.sends]);
        if (byEffect.get(effect)?.push(move) === undefined) byEffect.set(effect, [move]);
      }
    const kept: OwnMove[] = [];
    for (const moves of byEffect.values()) {
      const traversal = ++this.#traversals;
      for (const move of moves) {
        if (move.to.mark === traversal) continue;
        kept.push(move);
        if (move !== moves.at(-1)) this.#reach(move.to, traversal);
      }
    }
    return kept;
  }

  #derive(from: Position): readonly OwnMove[] {
    const { lists, environment, steps } = this.#tables;
    const { node, cell } = from;
    const moves: OwnMove[] = [];
    const count = (action: number, rule: number): void => {
      steps.coverage.count(node, action, rule, 1);
      from.enabled++;
    };
    const read = (start: number): void => {
      const { words } = lists.pool;
      for (const entry of listEntries(words, start)) {
        if (entry.gate !== null && !environment.isOpen(from.environment, entry.gate)) continue;
        const rule = entry.step === NONE ? NONE : steps.rule(entry.step);
        if (rule !== NONE) steps.coverage.fires(rule, this.#row);
        count(entry.action, rule);
        const move = this.#moveOf(from, entry, words[entry.at]!);
        this.hasLoops ||= move.to === from;
        if (move.to !== from || move.sends.length > 0) moves.push(move);
      }
      for (let at = words[start + 1]!; at < words[start + 3]!; at += 2)
        count(words[at]!, words[at + 1]!);
    };
    read(lists.list(node, cell, this.#row));
    if (lists.hasForgeryLists) {
      const number = lists.forgeryListNumber(node, cell, from.environment);
      read(lists.list(lists.firstForgeryPlace + node, number, this.#row));
    }
    return moves;
  }

  #moveOf(from: Position, entry: ReadEntry, flags: number): OwnMove {
    const { environment, history, sending } = this.#tables;
    const { delta, step, action, gate, isRecorded } = entry;
    let cell = from.cell + delta;
    const others: number[] = [];
    for (const { receiver, envelope } of entry.sends)
      if (receiver === from.node) cell = sending.send(envelope, cell);
      else others.push(envelope);
    const sends = others.length === 0 ? NO_SENDS : others;
    const to = this.position(
      from.node,
      cell,
      gate === null ? from.environment : environment.pass(from.environment, gate),
      isRecorded ? history.after(from.history, step) : from.history,
    );
    const isLocal =
      sends.length === 0 && to.history === from.history && this.#mayWait(entry, from, to);
    return { from, to, action, step, flags, sends, isLocal };
  }

  /** Whether an action has the same effect after any further message has arrived. */
  #mayWait({ action, step, sends }: ReadEntry, from: Position, to: Position): boolean {
    const { instance, cells, envelopes, midSteps, steps } = this.#tables;
    const table = cells[from.node]!;
    if (step !== NONE && this.#recorded.has(steps.rule(step))) return false;
    // Traitors may learn from a message that a node sends to itself.
    if (sends.length > 0 && instance.traitors > 0) return false;
    if (this.#isDownSeen && !(table.isUp(from.cell) && table.isUp(to.cell))) return false;
    const { kind, subject } = midSteps.read(from.node, action);
    if (kind === "timer" || kind === "suspect")
      return instance.nodes[from.node]!.inputs[subject]!.detects === null;
    if (!actsOnMessage(kind)) return true;
    const { network, votes } = envelopes.type(subject);
    return votes === null && network !== "latest" && (network !== "set" || kind !== "drop");
  }
}
