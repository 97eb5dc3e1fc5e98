/**
 * Splits the cells of a state into a head for each node (its local state, and whether it is up) and
 * one inbox for each channel, the messages in flight from one node to another. Cells multiply these
 * parts, so a large search meets new ones all the time; the parts are few, and stay in the
 * processor's caches. Each part is a field of the packed state, and has ids of its own.
 */
import { PairMap } from "../../base/memory/pair-map.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import type { Splitter } from "../store/layout.ts";
import type { CellTable } from "./cells.ts";
import { SendMemo } from "./send-memo.ts";

/** Stands in place of the sender for the field of a node's head. */
export const HEAD = -1;

export interface CellPart {
  readonly index: number;
  readonly node: number;
  readonly sender: number;
  /** By id: a `packedState` of the node, or an id of its inboxes. In a channel, id 0 is empty. */
  readonly values: number[];
}

export class Channels implements Splitter {
  /** Memo: (message, id in its channel) -> next id. */
  readonly sending: SendMemo = new SendMemo((envelope, id) => this.#send(envelope, id));
  /** The field and value of every id, in order of creation. */
  readonly parts: { readonly field: CellPart; readonly value: number }[] = [];
  readonly #cells: readonly CellTable[];
  readonly #envelopes: EnvelopeTable;
  /** For each node: its head, then its channels by sender. A channel exists once it is used. */
  readonly #fields: readonly CellPart[][];
  readonly #ids = new PairMap();
  /** The number of fields, with the environment and the history variable. */
  #count: number;
  /** Memo, by node and cell: pairs of a field's index and an id. */
  readonly #splits: readonly number[][][];

  constructor(cells: readonly CellTable[], envelopes: EnvelopeTable) {
    this.#cells = cells;
    this.#envelopes = envelopes;
    this.#fields = cells.map((_, node) => [{ index: node, node, sender: HEAD, values: [] }]);
    this.#count = cells.length + 2;
    this.#splits = cells.map(() => []);
  }

  get count(): number {
    return this.#count;
  }

  /** Returns a node's head, and then its channels in the order of its inbox. */
  fieldsOf(node: number): readonly CellPart[] {
    return this.#fields[node]!;
  }

  fieldOf(node: number, sender: number): CellPart {
    const fields = this.#fields[node]!;
    let at = 0;
    while (at < fields.length && fields[at]!.sender < sender) at++;
    if (fields[at]?.sender === sender) return fields[at]!;
    fields.splice(at, 0, { index: this.#count++, node, sender, values: [] });
    this.idOf(fields[at]!, 0);
    return fields[at]!;
  }

  channelOf(envelope: number): CellPart {
    return this.fieldOf(this.#envelopes.receiver(envelope), this.#envelopes.sender(envelope));
  }

  idOf(field: CellPart, value: number): number {
    const id = this.#ids.intern(field.index, value, field.values.length);
    if (id < field.values.length) return id;
    this.parts.push({ field, value });
    return field.values.push(value) - 1;
  }

  headOf(node: number, cell: number): number {
    return this.idOf(this.#fields[node]![0]!, this.#cells[node]!.packedState(cell));
  }

  /** Gives ids to the parts of all cells, so that any stored state can be split. */
  splitAll(): void {
    for (const [node, { size }] of this.#cells.entries())
      for (let cell = 0; cell < size; cell++) this.#splitCell(node, cell);
  }

  split(columns: ArrayLike<number>, fields: Int32Array): boolean {
    const nodes = this.#cells.length;
    for (let field = nodes; field < fields.length; field++)
      fields[field] = field < columns.length ? columns[field]! : 0;
    for (let node = 0; node < nodes; node++) {
      const pairs = this.#splits[node]![columns[node]!] ?? this.#splitCell(node, columns[node]!);
      for (let at = 0; at < pairs.length; at += 2) {
        if (pairs[at]! >= fields.length) return false;
        fields[pairs[at]!] = pairs[at + 1]!;
      }
    }
    return true;
  }

  join(fields: readonly number[]): number[] {
    const columns = fields.slice(0, this.#cells.length + 2);
    for (const [node, table] of this.#cells.entries()) {
      const [head, ...channels] = this.#fields[node]!;
      const messages: number[] = [];
      for (const { index, values } of channels)
        for (const envelope of table.inboxes.messages(values[fields[index] ?? 0]!))
          messages.push(envelope);
      columns[node] = table.internAsIs(
        head!.values[fields[node]!]!,
        table.inboxes.intern(messages),
      );
    }
    return columns;
  }

  #splitCell(node: number, cell: number): readonly number[] {
    const table = this.#cells[node]!;
    const { sender } = this.#envelopes;
    const messages = table.messagesOf(cell).slice();
    const pairs = [node, this.headOf(node, cell)];
    for (let from = 0, to = 0; from < messages.length; from = to) {
      while (to < messages.length && sender(messages[to]!) === sender(messages[from]!)) to++;
      const field = this.channelOf(messages[from]!);
      pairs.push(field.index, this.idOf(field, table.inboxes.intern(messages.subarray(from, to))));
    }
    return (this.#splits[node]![cell] = pairs);
  }

  #send(envelope: number, id: number): number {
    const field = this.channelOf(envelope);
    return this.idOf(field, this.#cells[field.node]!.inboxes.entered(field.values[id]!, envelope));
  }
}
