/** The append-only tables of a search, as lists of integers. States refer to their entries by id. */
import { bits, membersOf, type Environment } from "../memos/environment.ts";
import type { CellTable } from "../memos/cells.ts";
import type { Channels } from "../memos/channels.ts";
import type { Search } from "../search/search.ts";

export interface InternTable {
  size(): number;
  /** Returns the function that encodes an entry, for as long as the table does not change. */
  reader(): (id: number) => ArrayLike<number>;
  /** Adds an encoded entry unless it is present, and returns its id. */
  intern(record: number[]): number;
}

/** Returns the tables by their names in a checkpoint. Each refers only to those before it. */
export const internTablesOf = ({ tables, found }: Search): ReadonlyMap<string, InternTable> => {
  const { envelopes, steps, cells, channels, environment, history, symmetry } = tables;
  const messages: InternTable = {
    size: () => envelopes.size,
    reader: () => (id) => envelopes.key(id),
    intern: (key) => envelopes.internKey(new Uint8Array(key)),
  };
  const localsOf = (node: number): InternTable => ({
    size: () => steps.locals(node),
    reader: () => (id) => steps.stateBytes(node, id),
    intern: (bytes) => steps.internBytes(node, new Uint8Array(bytes)),
  });
  const histories: InternTable = {
    size: () => history.size,
    reader: () => (id) => history.known.get(id),
    intern: (bytes) => history.known.intern(new Uint8Array(bytes)),
  };
  const outside: InternTable = {
    size: () => found.outside.length,
    reader: () => (id) => [found.outside[id]!],
    intern: ([row]) => found.outside.push(row!) - 1,
  };
  return new Map([
    ["messages", messages],
    ...cells.flatMap((table, node) => [
      [`locals ${node}`, localsOf(node)] as const,
      [`inboxes ${node}`, inboxesOf(table)] as const,
      [`cells ${node}`, cellsOf(table)] as const,
    ]),
    ["channels", partsOf(channels)],
    ["environments", environmentsOf(environment)],
    ["histories", histories],
    ...(symmetry?.ranks ?? []).map((ranks, at) => [`ranks ${at}`, ranksOf(ranks)] as const),
    ["outside", outside],
  ]);
};

const inboxesOf = ({ inboxes }: CellTable): InternTable => ({
  size: () => inboxes.size,
  reader: () => (id) => joined([inboxes.messages(id), inboxes.known(id)]),
  intern: (record) => inboxes.intern(nextList(record), nextList(record)),
});

const cellsOf = (cells: CellTable): InternTable => ({
  size: () => cells.size,
  reader: () => (id) => [cells.packedState(id), cells.inbox(id)],
  intern: (record) => cells.internAsIs(record[0]!, record[1]!),
});

const partsOf = (channels: Channels): InternTable => ({
  size: () => channels.parts.length,
  reader: () => (id) => {
    const { field, value } = channels.parts[id]!;
    return [field.node, field.sender, value];
  },
  intern: ([node, sender, value]) => {
    channels.idOf(channels.fieldOf(node!, sender!), value!);
    return channels.parts.length - 1;
  },
});

const environmentsOf = (environment: Environment): InternTable => ({
  size: () => environment.size,
  reader: () => (id) => {
    const { left, down, paused, cut, known } = environment.value(id);
    const start = environment.value(0).left;
    // A budget need not fit in 32 bits, but what was spent of it does.
    const spent = left.map((rest, at) => (rest === Infinity ? 0 : start[at]! - rest));
    return joined([spent, ...[down, paused, cut].map(membersOf), known]);
  },
  intern: (record) => {
    const start = environment.value(0).left;
    return environment.intern({
      left: nextList(record).map((spent, at) => start[at]! - spent),
      down: bits(nextList(record)),
      paused: bits(nextList(record)),
      cut: bits(nextList(record)),
      known: nextList(record),
    });
  },
});

const ranksOf = (ranks: Map<number, number>): InternTable => ({
  size: () => ranks.size,
  reader: () => {
    const keys = [...ranks.keys()];
    return (id) => [keys[id]!];
  },
  intern: ([key]) => ranks.get(key!) ?? ranks.set(key!, ranks.size).size - 1,
});

/** Concatenates lists, each after its length. */
const joined = (lists: readonly ArrayLike<number>[]): readonly number[] => {
  const record: number[] = [];
  for (const list of lists) {
    record.push(list.length);
    for (let at = 0; at < list.length; at++) record.push(list[at]!);
  }
  return record;
};

/** Removes the first of the `joined` lists, and returns it. */
const nextList = (record: number[]): number[] => record.splice(0, record.shift());
