/**
 * Decides which messages of traitors on a given path are lies. A search that does not count lies
 * takes all of them for lies. Here the path is run again beside the shadows of its traitors, loyal
 * nodes in their place, whose steps are chosen so that they send as many of them as possible.
 */
import { InvalidModel } from "../../base/errors.ts";
import { groupedBy } from "../../base/grouped.ts";
import { isSameAction, type Action } from "../../semantics/actions.ts";
import { attempt } from "../transitions/offers.ts";
import { continued, pathFrom, type Path } from "./path.ts";
import { distinctStarts } from "./starts.ts";
import { countingTables, type Tables } from "./tables.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { movesIn, type Move } from "./moves.ts";

/**
 * The most states that steps of shadows are followed to, before a message of a traitor and before
 * any other action. Shadows have no limits, so their states may be infinite.
 */
const MAX_BEFORE_MESSAGE = 500;
const MAX_BEFORE_OTHERS = 50;

/** A prefix of the path with steps of shadows in it, and the state after it. */
interface Prefix {
  readonly path: Path;
  readonly columns: readonly number[];
}

/**
 * Returns the run with as few lies as were found, as a path of counting tables; null if none was.
 * A lie may be replaced by a true message with the same effect.
 */
export const withShadows = (tables: Tables, path: Path): Path | null =>
  new Shadows(countingTables(tables), path.traitors).along(path);

/** Returns the path of `withShadows` if that has fewer lies, and otherwise the path itself. */
export const withFewestLies = (tables: Tables, path: Path): Path => {
  if (liesIn(path) === 0) return path;
  const shadowed = withShadows(tables, path);
  return shadowed !== null && liesIn(shadowed) < liesIn(path) ? shadowed : path;
};

export const liesIn = ({ actions }: Path): number =>
  actions.filter(({ said }) => said === "lie").length;

/** The path without the steps of shadows, which only decide what is true. */
export const withoutShadows = ({ envelopes }: Tables, path: Path): Path => {
  const isTold = ({ kind, subject }: Action): boolean =>
    (kind === "deliver" || kind === "discard") && path.traitors.includes(envelopes.sender(subject));
  const actions = path.actions
    .filter(({ node }) => !path.traitors.includes(node))
    .filter((action) => action.kind !== "discard" || !isTold(action))
    .map((action) => (isTold(action) ? { said: "truth" as const, ...action } : action));
  return { ...path, actions };
};

class Shadows {
  readonly #tables: Tables;
  readonly #traitors: readonly number[];
  /** Moves by state: most states are expanded more than once. */
  readonly #moves = new Map<string, readonly Move[]>();

  constructor(counting: Tables, traitors: readonly number[]) {
    this.#tables = counting;
    this.#traitors = traitors;
  }

  /** A beam search along the actions of loyal nodes; null if it loses the path. */
  along(path: Path): Path | null {
    let beam = this.#startsLike(path);
    for (const action of withoutShadows(this.#tables, path).actions) {
      const most = action.said === undefined ? MAX_BEFORE_OTHERS : MAX_BEFORE_MESSAGE;
      const closure = this.#closureOf(beam, most);
      // Of a closure that was cut off, only what leads to a true message is kept: the other steps
      // of shadows can still be taken later.
      const isKept = (prefix: Prefix, { said }: Action): boolean =>
        closure.length < most || said === "truth" || beam.includes(prefix);
      const next = closure.flatMap((prefix) =>
        this.#movesLike(prefix, action)
          .filter((move) => isKept(prefix, move.action))
          .map((move) => after(prefix, move)),
      );
      beam = cheapestOf(next).slice(0, MAX_BEFORE_OTHERS);
    }
    return beam[0]?.path ?? null;
  }

  /** The initial states in which loyal nodes start as on the path, and shadows in any way. */
  #startsLike(path: Path): readonly Prefix[] {
    const keyOf = ({ traitors, outcomes }: Pick<Path, "traitors" | "outcomes">): string =>
      JSON.stringify([traitors, toJson(outcomes.filter((_, node) => !traitors.includes(node)))]);
    const key = keyOf(path);
    return distinctStarts(this.#tables).flatMap((start, initial) =>
      keyOf(start) === key ? [{ path: pathFrom(start, initial, []), columns: start.columns }] : [],
    );
  }

  /** The prefixes, and those that steps of shadows lead to, breadth-first, up to about `most`. */
  #closureOf(beam: readonly Prefix[], most: number): readonly Prefix[] {
    const closure = [...beam];
    const keyOf = ({ path, columns }: Prefix): string => `${liesIn(path)} ${columns.join()}`;
    const seen = new Set(beam.map(keyOf));
    for (const prefix of closure) {
      if (closure.length >= most) break;
      for (const move of this.#movesAfter(prefix)) {
        if (move.events > 0 || move.action.said === "lie") continue;
        const next = after(prefix, move);
        if (!seen.has(keyOf(next))) closure.push(next);
        seen.add(keyOf(next));
      }
    }
    return closure;
  }

  /** The action itself, and for a message of a traitor all true ones with the same effect. */
  #movesLike(prefix: Prefix, action: Action): readonly Move[] {
    const moves = this.#movesAfter(prefix);
    const same = moves.find((move) => isSameAction(move.action, action));
    if (same?.action.said !== "lie") return same === undefined ? [] : [same];
    const { node } = action;
    const cells = this.#tables.cells[node]!;
    const hasSameEffect = ({ columns }: Move): boolean =>
      cells.local(columns[node]!) === cells.local(same.columns[node]!) &&
      columns.every((column, at) => at === node || column === same.columns[at]);
    const truths = moves.filter(({ action: one }) => one.node === node && one.said === "truth");
    return [same, ...truths.filter(hasSameEffect)];
  }

  #movesAfter({ columns }: Prefix): readonly Move[] {
    const key = columns.join();
    const known = this.#moves.get(key);
    if (known !== undefined) return known;
    // A shadow may get where no loyal node does. A rule that fails there is no fault of the model.
    const found = attempt(() => movesIn(this.#tables, columns));
    const moves = found instanceof InvalidModel ? [] : found.map((it) => this.#marked(it, columns));
    this.#moves.set(key, moves);
    return moves;
  }

  /** Marks the delivery of what a shadow has sent as true. Tables take counted votes for lies. */
  #marked(move: Move, before: readonly number[]): Move {
    const { kind, node, subject, said } = move.action;
    const { envelopes, cells, ballots } = this.#tables;
    if (kind !== "deliver" || !this.#traitors.includes(envelopes.sender(subject))) return move;
    const inbox = cells[node]!.envelopesIn(cells[node]!.inbox(before[node]!));
    const isSent = said === undefined || (inbox.includes(subject) && ballots.isCast(subject));
    return isSent ? { ...move, action: { ...move.action, said: "truth" } } : move;
  }
}

const after = ({ path }: Prefix, move: Move): Prefix => ({
  path: continued(path, [move]),
  columns: move.columns,
});

/** One prefix for each state, sorted by lies and then by length. */
const cheapestOf = (prefixes: readonly Prefix[]): readonly Prefix[] => {
  const sorted = prefixes.toSorted(
    ({ path: a }, { path: b }) => liesIn(a) - liesIn(b) || a.actions.length - b.actions.length,
  );
  const groups = groupedBy(sorted, ({ columns }) => columns.join());
  return [...groups.values()].map(([first]) => first!);
};
