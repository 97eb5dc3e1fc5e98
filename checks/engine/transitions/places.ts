/**
 * Tells the inner loop where a packed state's transition lists are, in the order of actions. With
 * whole cells there is one list for each `place` of `TransitionMemo`. A split cell has one for each
 * section of its list, and each section depends on the node's head, and one channel or the environment.
 */
import type { PairMap } from "../../base/memory/pair-map.ts";
import { getOrCreate, range } from "../../base/collections.ts";
import { type CellPart, HEAD } from "../memos/channels.ts";
import type { MemoSources } from "../memos/sources.ts";
import { isSplit, type Layout } from "../store/layout.ts";
import type { Section, TransitionMemo } from "./transitions.ts";

/** The lists at one position in the order of actions, by the ids in one or two fields. */
export interface Place {
  /** The field of the acting node, or of the environment, and the other one. */
  readonly field: number;
  readonly other: number;
  /** Maps both ids to the offset of their list; null if the pool indexes it by the first alone. */
  readonly index: PairMap | null;
}

export interface DerivedPlace extends Place {
  /** Returns the offset of a list, and memoises it. @param row the state that is being expanded. */
  readonly list: (id: number, other: number, row: number) => number;
}

export class Places {
  readonly #sources: MemoSources;
  readonly #lists: TransitionMemo;
  readonly #whole: readonly DerivedPlace[];
  readonly #sections = new Map<string, DerivedPlace>();

  constructor(sources: MemoSources, lists: TransitionMemo) {
    this.#sources = sources;
    this.#lists = lists;
    const environment = sources.cells.length;
    this.#whole = range(lists.pool.firsts.length).map((place): DerivedPlace => {
      const field = lists.columnOf(place);
      if (place === field)
        return {
          field,
          other: field,
          index: null,
          list: (id, _, row) => lists.list(place, id, row),
        };
      return this.#indexed(field, environment, (cell, now, row) =>
        lists.list(place, lists.forgeryListNumber(field, cell, now), row),
      );
    });
  }

  of(layout: Layout): readonly DerivedPlace[] {
    if (!isSplit(layout)) return this.#whole;
    const { instance, channels } = this.#sources;
    const ofNodes = instance.nodes.flatMap(({ index, receives, faults }) => {
      const [head, ...all] = channels.fieldsOf(index);
      const inbox = all.filter((channel) => channel.index < layout.word.length);
      const ofMessages = (fault: "drop" | "duplicate"): readonly DerivedPlace[] =>
        receives.some((type) => type[fault] >= 0)
          ? inbox.map((channel) => this.#section(fault, channel))
          : [];
      const canFail = Math.max(faults.crash, faults.powerLoss, faults.pause) >= 0;
      return [
        ...inbox.map((channel) => this.#section("deliveries", channel)),
        this.#section("inputs", head!),
        ...ofMessages("drop"),
        ...ofMessages("duplicate"),
        ...(canFail ? [this.#section("faults", head!)] : []),
      ];
    });
    return [...ofNodes, ...this.#whole.slice(instance.nodes.length)];
  }

  #section(section: Section, part: CellPart): DerivedPlace {
    const { cells, channels } = this.#sources;
    const { node, index, sender, values } = part;
    const heads = channels.fieldOf(node, HEAD).values;
    const isHead = sender === HEAD;
    return getOrCreate(this.#sections, `${section} ${index}`, () =>
      this.#indexed(node, isHead ? cells.length : index, (head, id, row) => {
        const cell = cells[node]!.internAsIs(heads[head]!, isHead ? 0 : values[id]!);
        return this.#lists.section(section, { field: part, now: isHead ? id : null }, cell, row);
      }),
    );
  }

  #indexed(field: number, other: number, derive: DerivedPlace["list"]): DerivedPlace {
    const index = this.#lists.pool.pairIndex();
    const list = (id: number, second: number, row: number): number => {
      const start = derive(id, second, row);
      index.set(id, second, start);
      return start;
    };
    return { field, other, index, list };
  }
}
