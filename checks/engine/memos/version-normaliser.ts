/**
 * Normalises the versions of stores. Two states that differ only by a renaming of versions that
 * keeps their order behave alike, if the model only compares versions (`reductions/versions`). So
 * the search stores each state with every version replaced by its rank, and a loop of writes is
 * finite.
 *
 * Invariant: a store's latest version is the greatest of its versions anywhere in the state, and
 * has a rank even if its key is deleted. So the next version differs from all that anyone still
 * holds.
 */
import { cached } from "../../base/collections.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { NotReducible } from "../../model/reductions.ts";
import type { Shape } from "../../model/schema/shape.ts";
import { historyShapeOf } from "../../model/versions/calls.ts";
import {
  issuerOf,
  ranksOf,
  type Renaming,
  renameVersions,
  versionedStoresOf,
  versionsIn,
} from "../../model/versions/renaming.ts";
import { renamedInbox, versionsOfMessage } from "../../semantics/network/renamed-versions.ts";
import type { StoreState } from "../../../models/language/store-state.ts";
import type { MemoSources } from "./sources.ts";

type Vector = ArrayLike<number>;

/** The ranks of one set of versions. */
interface Ranking {
  /** Identifies the ranking in memos; -1 if every version is its own rank. */
  readonly number: number;
  readonly ranks: ReadonlyMap<number, number>;
  /** The greatest version of each store. */
  readonly latest: readonly (number | undefined)[];
}

const SEVERAL_COUNTERS =
  "the short form store counts the writes of each key apart, and several keys have been written; " +
  "declare it as stores: { store: { key, value } }";

export class VersionNormaliser {
  /**
   * Called by `normalise`: first with the states before and after the step, if there is a step, and
   * then with the normalised state alone. These are the states that properties see.
   */
  onReached: ((...states: readonly Vector[]) => void) | null = null;
  /** The functions of the model that may do more with a version than copy and compare it. */
  readonly unverified = new Set<string>();
  readonly historyShape: Shape;
  readonly #sources: MemoSources;
  /** The node of each store that issues versions. */
  readonly #stores: readonly number[];
  /** The components of a state vector that can hold versions: the nodes, and the history. */
  readonly #columns: readonly number[];
  readonly #rankings = new Map<string, Ranking>();
  /** For each component, maps (id, number of a ranking) to the id with ranks for versions. */
  readonly #images = cached((_column: number) => new PairMap());
  readonly #versionsById = cached((_column: number): (readonly number[])[] => []);

  constructor(sources: MemoSources) {
    const { instance, cells, history } = sources;
    this.#sources = sources;
    this.historyShape = historyShapeOf(instance);
    this.#stores = versionedStoresOf(instance).map(({ name }) => instance.indexOf.get(name)!);
    this.#columns = [...cells.keys(), ...(history.isKept ? [cells.length + 1] : [])];
  }

  /**
   * Replaces the versions of a successor by their ranks, in place. Returns whether it has changed.
   * This may intern local states and messages.
   * @throws NotReducible if the model could tell the difference.
   */
  normalise(columns: Int32Array, parent: Int32Array | null): boolean {
    const ranking = this.#rankingOf(columns);
    for (const [at, node] of this.#stores.entries()) {
      if (ranking.latest[at] === this.#latestAt(node, columns[node]!)) continue;
      const reason = "a node starts with a version that no store has issued; start with 0 or null";
      throw new NotReducible("versions", reason);
    }

    if (parent !== null) this.onReached?.(parent, columns);
    const isChanged = ranking.number >= 0;
    for (const column of isChanged ? this.#columns : [])
      columns[column] = this.#imageOf(column, columns[column]!, ranking);
    this.onReached?.(columns);
    return isChanged;
  }

  /** Returns a state with ranks for versions. */
  normal(columns: readonly number[]): readonly number[] {
    const ranking = this.#rankingOf(columns);
    if (ranking.number < 0) return columns;
    return columns.map((id, column) =>
      this.#columns.includes(column) ? this.#imageOf(column, id, ranking) : id,
    );
  }

  /**
   * Returns the renaming to the ranks of a state. It also covers the next version of each store.
   */
  toRanksOf(columns: Vector): Renaming {
    const { ranks } = this.#rankingOf(columns);
    return (version) => ranks.get(version) ?? (ranks.get(version - 1) ?? 0) + 1;
  }

  renamed(columns: readonly number[], rename: Renaming): readonly number[] {
    return columns.map((id, column) =>
      this.#columns.includes(column) ? this.#renamed(column, id, rename) : id,
    );
  }

  /** Returns the ranks in a normal state that stand for another version, or none, after a step. */
  ranksVacatedBy(parent: Vector, successor: Vector): readonly number[] {
    const after = this.#rankingOf(successor).ranks;
    return [...this.#rankingOf(parent).ranks.keys()].filter((rank) => after.get(rank) !== rank);
  }

  #rankingOf(columns: Vector): Ranking {
    const versions: number[] = [];
    for (const column of this.#columns)
      for (const version of this.#versionsAt(column, columns[column]!))
        if (!versions.includes(version)) versions.push(version);
    versions.sort((a, b) => a - b);

    return this.#rankings.getOrInsertComputed(versions.join(), () => {
      const stores = this.#stores.length;
      const ranks = ranksOf(versions, stores);
      const isNormal = versions.every((version) => ranks.get(version) === version);
      const latest = this.#stores.map((_, at) =>
        versions.findLast((version) => issuerOf(version, stores) === at),
      );
      return { number: isNormal ? -1 : this.#rankings.size, ranks, latest };
    });
  }

  #versionsAt(column: number, id: number): readonly number[] {
    return (this.#versionsById(column)[id] ??= [...new Set(this.#findVersions(column, id))]);
  }

  #findVersions(column: number, id: number): readonly number[] {
    const { instance, cells, steps, envelopes, history } = this.#sources;
    const table = cells[column];
    if (table === undefined) return versionsIn(this.historyShape, history.value(id));
    return [
      ...versionsIn(instance.nodes[column]!.shape, steps.state(column, table.local(id))),
      ...Array.from(table.messagesOf(id)).flatMap((message) =>
        versionsOfMessage(envelopes, message),
      ),
    ];
  }

  /** The last version that a store has issued, if any. */
  #latestAt(node: number, cell: number): number | undefined {
    const { cells, steps } = this.#sources;
    const { revision, versions }: Partial<StoreState> = steps.state(node, cells[node]!.local(cell));
    if (revision !== undefined) return revision;
    if (versions!.size > 1) throw new NotReducible("versions", SEVERAL_COUNTERS);
    return [...versions!.values()][0];
  }

  #imageOf(column: number, id: number, { number, ranks }: Ranking): number {
    const known = this.#images(column).get(id, number);
    if (known >= 0) return known;

    const isSame = this.#versionsAt(column, id).every((version) => ranks.get(version) === version);
    const image = isSame ? id : this.#renamed(column, id, (version) => ranks.get(version)!);
    this.#images(column).set(id, number, image);
    return image;
  }

  #renamed(column: number, id: number, rename: Renaming): number {
    const { instance, cells, steps, envelopes, history } = this.#sources;
    const table = cells[column];
    if (table === undefined)
      return history.intern(renameVersions(this.historyShape, history.value(id), rename));

    const state = steps.state(column, table.local(id));
    const renamed = renameVersions(instance.nodes[column]!.shape, state, rename);
    const inbox = table.inboxes.intern(renamedInbox(envelopes, table.messagesOf(id), rename));
    return table.next(id, steps.internState(column, renamed), inbox, table.isUp(id));
  }
}
