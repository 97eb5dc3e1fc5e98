/**
 * Interns scenes. A scene abstracts a final state to the set of traitors, the commander's order,
 * and each loyal node's view (the messages it received).
 */
import type { Observation, Observed, Scenes } from "../../../models/language/protocol.ts";
import { InvalidModel } from "../../base/errors.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { ABSENT, nodeProjection, type Projection } from "../../engine/evaluation/projections.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { type ObserveFunction, textOf } from "../../model/observed.ts";
import { print } from "../../model/schema/print.ts";

/**
 * A summary of a run, as interned ids: its traitors, the commander's order, and what each node
 * received.
 */
export interface SceneIds {
  readonly coalition: number;
  /** The id of the commander's order; -1 if validity requires no particular decision. */
  readonly order: number;
  /** Per receiving node, the interned id of the messages it received; -1 for a traitor. */
  readonly views: readonly number[];
}

export class SceneTable {
  /**
   * The commanders, which give an order, and the nodes whose received messages are compared across
   * runs.
   */
  readonly givers: readonly Node[];
  readonly readers: readonly Node[];
  readonly scenes: Scenes;
  /** The text of each of the commander's orders, by id. */
  readonly orders: string[] = [];
  readonly #orderNumbers = new Map<string, number>();
  /** Per id of a view (what one node received in a run), that node's index and the data. */
  readonly #views: { readonly reader: number; readonly read: Observed }[] = [];
  readonly #viewNumbers: readonly Map<string, number>[];
  readonly #seen: SceneIds[] = [];
  /**
   * For each distinct combination of traitors, commander's order and received messages, the first
   * final state that has it.
   */
  readonly rows: number[] = [];
  readonly #folds: readonly PairMap[];
  #partial = 0;

  /** @throws InvalidModel if the model's `scenes` declaration names an unknown role. */
  constructor(instance: Instance, scenes: Scenes) {
    this.scenes = scenes;
    this.givers = observed(instance, scenes.order, "order");
    this.readers = observed(instance, scenes.views, "views");
    this.#viewNumbers = this.readers.map(() => new Map());
    this.#folds = [0, 1, ...this.readers].map(() => new PairMap());
  }

  get size(): number {
    return this.#seen.length;
  }

  get views(): number {
    return this.#views.length;
  }

  of(scene: number): SceneIds {
    return this.#seen[scene]!;
  }

  /** Returns the data that a node received in a run, given its interned id. */
  read(view: number): Observed {
    return this.#views[view]!.read;
  }

  /** Returns the id of a run summary (traitors, order, received messages); null if never added. */
  find(seen: SceneIds): number | null {
    let scene = 0;
    for (const [at, part] of partsOf(seen).entries()) {
      scene = this.#folds[at]!.get(scene, part);
      if (scene < 0) return null;
    }
    return scene;
  }

  add(seen: SceneIds, row: number): void {
    const parts = partsOf(seen);
    let at = 0;
    for (const [place, part] of parts.entries()) {
      const fold = this.#folds[place]!;
      let next = fold.get(at, part);
      if (next < 0) {
        const isNew = place === parts.length - 1;
        next = isNew ? this.#seen.push(seen) - 1 : this.#partial++;
        if (isNew) this.rows.push(row);
        fold.set(at, part, next);
      }
      at = next;
    }
  }

  order(given: readonly Observed[]): number {
    const [first = null] = given;
    const order = given.length === 1 ? first : given;
    if (order === null || given.length === 0) return -1;
    const text = typeof order === "string" ? order : print(order);
    return numberIn(this.#orderNumbers, text, () => this.orders.push(text) - 1);
  }

  view(reader: number, read: Observed): number {
    const key = textOf(read);
    return numberIn(this.#viewNumbers[reader]!, key, () => this.#views.push({ reader, read }) - 1);
  }
}

const partsOf = ({ coalition, order, views }: SceneIds): readonly number[] => [
  coalition,
  order + 1,
  ...views.map((view) => view + 1),
];

const numberIn = (numbers: Map<string, number>, key: string, next: () => number): number => {
  const number = numbers.get(key) ?? next();
  numbers.set(key, number);
  return number;
};

/**
 * Returns the nodes of all roles for which the model gives a function to read their state.
 * @throws InvalidModel if one of these roles is not in the model.
 */
export const observed = (
  { nodes, model }: Instance,
  of: Observation,
  name: string,
): readonly Node[] => {
  const roles = Object.keys(model.vocabulary.roles);
  const unknownRole = Object.keys(of).find((role) => !roles.includes(role));
  if (unknownRole === undefined) return nodes.filter(({ role }) => of[role] !== undefined);
  const known = roles.join(", ");
  throw new InvalidModel(`it observes "${unknownRole}", which is not one of ${known}`, {
    rule: `scenes.${name}`,
  });
};

/**
 * Abstracts a packed state to its traitors, the commander's order and what each node received.
 * Valid only for states encoded with the given interning tables.
 */
export class SceneReader {
  readonly #table: SceneTable;
  readonly #tables: Tables;
  readonly #orders: readonly Projection[];
  readonly #views: readonly Projection[];
  /**
   * Per receiving node, translates the id of the data it received from the search's numbering to
   * that of `SceneTable`; -1 for a traitor.
   */
  readonly #numbers: readonly number[][];

  constructor(table: SceneTable, tables: Tables) {
    const { givers, readers, scenes } = table;
    const project = (nodes: readonly Node[], of: Observation): readonly Projection[] =>
      nodes.map(({ index, role }) => nodeProjection(tables, index, of[role] as ObserveFunction));
    this.#table = table;
    this.#tables = tables;
    this.#orders = project(givers, scenes.order);
    this.#views = project(readers, scenes.views);
    this.#numbers = readers.map(() => []);
  }

  see(columns: readonly number[]): SceneIds {
    const valueIn = (projection: Projection): Observed =>
      projection.values[projection.idOf(columns[projection.column]!)]!;
    const given = this.#orders.map(valueIn);
    // If any commander is a traitor, validity requires no particular decision.
    const order = given.includes(ABSENT) ? -1 : this.#table.order(given);
    const views = this.#views.map((projection, reader) => {
      const id = projection.idOf(columns[projection.column]!);
      return (this.#numbers[reader]![id] ??= this.#view(reader, projection.values[id]!));
    });
    return { coalition: this.#tables.cells[0]!.coalition(columns[0]!), order, views };
  }

  #view(reader: number, read: Observed): number {
    return read === ABSENT ? -1 : this.#table.view(reader, read);
  }
}
