/**
 * Collects the states of searches in ever finer units of time, apart from their times: which
 * countdowns are running is kept, but not their values, the ages of messages or the drift that is
 * left. A finer unit that adds such a state has allowed something new, so a still finer one may too.
 */
import { isRecord } from "../../../base/values.ts";
import type { Search } from "../../../engine/search/search.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { mapCountdowns } from "../../../model/schema/countdowns.ts";
import { toJson } from "../../../model/schema/to-json.ts";

export class UntimedStates {
  readonly #states = new Set<string>();
  /** Numbers the texts of the parts of states, since each search has ids of its own. */
  readonly #numbers = new Map<string, number>();

  /** Adds the states of a finished search, and returns whether any of them is new. */
  add({ found, tables }: Search): boolean {
    const { nodes, scenario } = tables.instance;
    const known = this.#states.size;
    const numbers: number[][] = [];

    for (let row = 0; row < found.size; row++) {
      const parts = found
        .columns(row)
        .map((id, column) => ((numbers[column] ??= [])[id] ??= this.#numberOf(tables, column, id)));
      // Under symmetry, each search stores a permutation of its own choice.
      const ofNodes = parts.splice(0, nodes.length);
      if (scenario.symmetric === true) ofNodes.sort((a, b) => a - b);
      this.#states.add(`${ofNodes.join()};${parts.join()}`);
    }
    return this.#states.size > known;
  }

  #numberOf(tables: Tables, column: number, id: number): number {
    const part = toJson(untimedPart(tables, column, id));
    const isSymmetric = tables.instance.scenario.symmetric === true;
    const text = isSymmetric ? anonymousText(tables, part) : JSON.stringify(part);
    if (!this.#numbers.has(text)) this.#numbers.set(text, this.#numbers.size);
    return this.#numbers.get(text)!;
  }
}

/** A state vector has a column for each node, then one for the environment and for the history. */
const untimedPart = (tables: Tables, column: number, id: number): unknown => {
  const { instance, cells, steps, envelopes, environment, history } = tables;
  const { nodes } = instance;
  if (column > nodes.length) return history.isKept ? history.value(id) : null;
  if (column === nodes.length) {
    const drifts = new Set(nodes.map(({ faults }) => faults.drift));
    return environment
      .value(id)
      .left.filter((_, pool) => !drifts.has(pool))
      .join();
  }

  const { role, shape } = nodes[column]!;
  const table = cells[column]!;
  if (!table.isLoyal(id)) return role;
  const state = mapCountdowns(shape, steps.state(column, table.local(id)), Math.sign);
  const inbox = Array.from(table.messagesOf(id), (envelope) => envelopes.type(envelope).tag);
  return [role, table.isUp(id), state, inbox.toSorted()];
};

/** Formats a value so that the text does not change if the nodes of a role are permuted. */
const anonymousText = (tables: Tables, value: unknown): string => {
  const { nodes, indexOf } = tables.instance;
  const textOf = (part: unknown): string => anonymousText(tables, part);
  if (Array.isArray(value)) return `[${value.map(textOf).toSorted().join()}]`;
  if (isRecord(value)) return textOf(Object.entries(value));
  const node = typeof value === "string" ? indexOf.get(value) : undefined;
  return node === undefined ? JSON.stringify(value) : nodes[node]!.role;
};
