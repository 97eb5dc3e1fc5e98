/**
 * Tells the inner loop how to find the transition lists of a packed state. A state's transitions
 * are the concatenation of several memoised lists, and a *place* is one position in that sequence.
 *
 * Usually a node has one place, keyed by its cell (its local state and inbox). If cells are split
 * (`memos/channels.ts`), a node has a place for each section of its list, such as the deliveries
 * from one sender. A section is keyed by the node's own state, together with either one channel or
 * the environment.
 */
import type { PairMap } from "../../base/memory/pair-map.ts";
import { range } from "../../base/collections.ts";
import { type CellPart, HEAD } from "../memos/channels.ts";
import type { MemoSources } from "../memos/sources.ts";
import { isSplit, type Layout } from "../store/layout.ts";
import type { Section, TransitionMemo } from "./transitions.ts";

/**
 * Says how to look up one part of a state's transitions, such as all actions of node 2. Each part
 * is a memoised list, keyed by the ids in one or two bit fields of the packed state.
 */
export interface Place {
  /**
   * Which bit field of a packed state holds the id under which these transitions are memoised. For
   * a node's actions it is that node's field. For other actions it is the field of the shared state
   * (budgets, links, crashes).
   */
  readonly field: number;
  /**
   * A second bit field of the packed state on which these transitions depend, such as the channel
   * from which they deliver. Equals `field` if they depend on only one field.
   */
  readonly other: number;
  /**
   * Maps the ids in a state's bit fields `field` and `other` to the offset of the memoised list of
   * transitions. Null if the transitions depend on `field` alone; `ListPool.starts` then has the
   * offset.
   */
  readonly index: PairMap | null;
}

export interface DerivedPlace extends Place {
  /**
   * Computes and memoises a list of transitions, and returns its offset in the cache. `id` and
   * `other` are the values of the two bit fields that the list depends on, such as a node's state
   * and one channel.
   * @param row the index of the state that is being expanded, for rule coverage.
   */
  readonly list: (id: number, other: number, row: number) => number;
}

export class Places {
  readonly #sources: MemoSources;
  readonly #lists: TransitionMemo;
  readonly #unsplitPlaces: readonly DerivedPlace[];
  readonly #sections = new Map<string, DerivedPlace>();

  constructor(sources: MemoSources, lists: TransitionMemo) {
    this.#sources = sources;
    this.#lists = lists;

    const environment = sources.cells.length;
    this.#unsplitPlaces = range(lists.pool.firsts.length).map((place): DerivedPlace => {
      const field = lists.columnOf(place);
      if (place === field)
        return {
          field,
          other: field,
          index: null,
          list: (id, _, row) => lists.list(place, id, row),
        };

      // Deliveries of forged messages also depend on the environment, which holds the signatures
      // that traitors know.
      return this.#pairIndexedPlace(field, environment, (cell, environmentId, row) =>
        lists.list(place, lists.forgeryListKey(field, cell, environmentId), row),
      );
    });
  }

  of(layout: Layout): readonly DerivedPlace[] {
    if (!isSplit(layout)) return this.#unsplitPlaces;

    const { instance, channels } = this.#sources;
    const nodePlaces = instance.nodes.flatMap(({ index, receives, faults }) => {
      const [head, ...allChannels] = channels.fieldsOf(index);
      const inbox = allChannels.filter((channel) => channel.index < layout.word.length);
      const messageFaultPlaces = (fault: "drop" | "duplicate"): readonly DerivedPlace[] =>
        receives.some((type) => type[fault] >= 0)
          ? inbox.map((channel) => this.#sectionPlace(fault, channel))
          : [];
      const canFail = Math.max(faults.crash, faults.powerLoss, faults.pause) >= 0;
      return [
        ...inbox.map((channel) => this.#sectionPlace("deliveries", channel)),
        this.#sectionPlace("inputs", head!),
        ...messageFaultPlaces("drop"),
        ...messageFaultPlaces("duplicate"),
        ...(canFail ? [this.#sectionPlace("faults", head!)] : []),
      ];
    });
    return [...nodePlaces, ...this.#unsplitPlaces.slice(instance.nodes.length)];
  }

  #sectionPlace(section: Section, part: CellPart): DerivedPlace {
    const { cells, channels } = this.#sources;
    const { node, index, sender, values } = part;
    const heads = channels.fieldOf(node, HEAD).values;
    const isHead = sender === HEAD;
    return this.#sections.getOrInsertComputed(`${section} ${index}`, () =>
      this.#pairIndexedPlace(node, isHead ? cells.length : index, (head, id, row) => {
        const cell = cells[node]!.internAsIs(heads[head]!, isHead ? 0 : values[id]!);
        return this.#lists.deriveSection(
          section,
          { field: part, environmentId: isHead ? id : null },
          cell,
          row,
        );
      }),
    );
  }

  #pairIndexedPlace(field: number, other: number, derive: DerivedPlace["list"]): DerivedPlace {
    const index = this.#lists.pool.createPairIndex();
    const list = (id: number, otherId: number, row: number): number => {
      const start = derive(id, otherId, row);
      index.set(id, otherId, start);
      return start;
    };
    return { field, other, index, list };
  }
}
