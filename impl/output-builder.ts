/** Joins outputs, for a core that calls several methods or another core to handle one input. */
import type { Addressed, Event, Output, Timer, Types } from "./core.ts";

/** Collects outputs, or parts of them, into one that keeps their order and their guarantees. */
export class OutputBuilder<T extends Types> {
  #output = empty<T>();

  add({ records, later, mark, messages, timers, events, checkpoint }: Partial<Output<T>>): void {
    const all = this.#output;
    // The log has one order, so records that could wait must now be fsynced too.
    if (records !== undefined && records.length > 0) append(all.records, all.later.splice(0));
    append(all.records, records);
    append(all.later, later);
    append(all.messages, messages);
    append(all.timers, timers);
    append(all.events, events);
    all.mark = mark ?? all.mark;
    if (checkpoint !== undefined) all.checkpoint = [...checkpoint];
    else if (all.checkpoint !== undefined) {
      append(all.checkpoint, records);
      append(all.checkpoint, later);
    }
  }

  /** Returns what was collected, and starts again. */
  take(): Output<T> {
    const all = this.#output;
    this.#output = empty();
    return all;
  }
}

const empty = <T extends Types>() => ({
  records: [] as T["record"][],
  later: [] as T["record"][],
  mark: undefined as number | undefined,
  messages: [] as (Addressed & T["message"])[],
  timers: [] as Timer[],
  events: [] as Event<T["result"]>[],
  checkpoint: undefined as T["record"][] | undefined,
});

/** Unlike `push(...items)`, this has no limit on their number. */
const append = <Item>(list: Item[], items: readonly Item[] | undefined): void => {
  if (items !== undefined) for (const item of items) list.push(item);
};
