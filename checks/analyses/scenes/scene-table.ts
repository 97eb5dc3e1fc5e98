/**
 * Interns scenes. A scene abstracts a final state to the set of traitors, the commander's order,
 * and each loyal node's view (the messages it received).
 */
import type { Observation, Observed, Scenes } from "../../../models/language/protocol.ts";
import { cached } from "../../base/collections.ts";
import { InvalidModel } from "../../base/errors.ts";
import { ListInterner } from "../../base/memory/list-interner.ts";
import { ABSENT, nodeProjection } from "../../engine/evaluation/projections.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { type ObserveFunction, textOf } from "../../model/observed.ts";
import { print } from "../../model/schema/print.ts";

/**
 * A summary of a run, as interned ids: its traitors, the commander's order, and what each node
 * received.
 */
export interface SceneIds {
  /** The id of the set of nodes that are traitors. */
  readonly coalition: number;
  /** The id of the commander's order; -1 if validity requires no particular decision. */
  readonly order: number;
  /** Per receiving node, the interned id of the messages it received; -1 for a traitor. */
  readonly views: readonly number[];
}

export class SceneTable {
  /** The commanders: the nodes that give an order. */
  readonly givers: readonly Node[];
  /** The lieutenants: the nodes whose received messages are compared across runs. */
  readonly readers: readonly Node[];
  readonly scenes: Scenes;
  /** The text of each of the commander's orders, by id. */
  readonly orders: string[] = [];
  readonly #orderNumbers = new Map<string, number>();
  /** The distinct views, indexed by id. A view is the messages that one node received in a run. */
  readonly views: Observed[] = [];
  readonly #viewNumbers: readonly Map<string, number>[];
  readonly #scenesById: SceneIds[] = [];
  /**
   * For each scene (a run's traitors, commander's order and received messages), the index of the
   * first stored state in which such a run ends.
   */
  readonly rows: number[] = [];
  readonly #ids = new ListInterner();

  /** @throws InvalidModel if the model's `scenes` declaration names an unknown role. */
  constructor(instance: Instance, scenes: Scenes) {
    this.scenes = scenes;
    this.givers = observedNodes(instance, scenes.order, "order");
    this.readers = observedNodes(instance, scenes.views, "views");
    this.#viewNumbers = this.readers.map(() => new Map());
  }

  get size(): number {
    return this.#scenesById.length;
  }

  of(scene: number): SceneIds {
    return this.#scenesById[scene]!;
  }

  /**
   * Returns the id of a scene: a run's traitors, commander's order and received messages.
   *
   * Do not look up an unknown scene before the last call of `add`. The lookup would use up an id
   * without storing a scene, so later ids would no longer be indices into the list of scenes.
   */
  idOf({ coalition, order, views }: SceneIds): number {
    return this.#ids.intern([coalition, order, ...views]);
  }

  add(scene: SceneIds, row: number): void {
    if (this.idOf(scene) < this.size) return;
    this.#scenesById.push(scene);
    this.rows.push(row);
  }

  /**
   * Returns a function that summarises a run from its final state: who the traitors are, what the
   * commander ordered, and what each node received.
   * @param tables the intern tables to which the ids in that state refer.
   */
  readerFor(tables: Tables): (columns: readonly number[]) => SceneIds {
    const orderIn = this.orderReader(tables);
    const readers = observers(tables, this.readers, this.scenes.views);
    const viewIds = readers.map((_, reader) =>
      cached((view: Observed) => this.#internView(reader, view)),
    );
    return (columns) => ({
      coalition: tables.cells[0]!.coalition(columns[0]!),
      order: this.#internOrder(orderIn(columns)),
      views: readers.map(({ see }, reader) => viewIds[reader]!(see(columns))),
    });
  }

  /**
   * Returns a function that reads the commander's order from a global state. The order is null if
   * any commander is a traitor, since validity (obeying a loyal commander) then demands nothing.
   */
  orderReader(tables: Tables): (columns: readonly number[]) => Observed {
    const givers = observers(tables, this.givers, this.scenes.order);
    return (columns) => {
      const given = givers.map(({ see }) => see(columns));
      if (given.includes(ABSENT)) return null;
      return given.length === 1 ? given[0]! : given;
    };
  }

  #internOrder(order: Observed): number {
    if (order === null || this.givers.length === 0) return -1;
    const text = typeof order === "string" ? order : print(order);
    return this.#orderNumbers.getOrInsertComputed(text, () => this.orders.push(text) - 1);
  }

  #internView(reader: number, view: Observed): number {
    if (view === ABSENT) return -1;
    return this.#viewNumbers[reader]!.getOrInsertComputed(
      textOf(view),
      () => this.views.push(view) - 1,
    );
  }
}

/**
 * Returns the nodes whose role has an entry in `observation`. For example, `{ lieutenant: (state)
 * => state.received }` selects all lieutenants.
 * @throws InvalidModel if `observation` names an unknown role.
 */
export const observedNodes = (
  { nodes, model }: Instance,
  observation: Observation,
  name: string,
) => {
  const roles = Object.keys(model.vocabulary.roles);
  const unknownRole = Object.keys(observation).find((role) => !roles.includes(role));
  if (unknownRole === undefined) return nodes.filter(({ role }) => observation[role] !== undefined);
  const known = roles.join(", ");
  throw new InvalidModel(`it observes "${unknownRole}", which is not one of ${known}`, {
    rule: `scenes.${name}`,
  });
};

/**
 * Returns each node's name with a function `see`, which reads a value of that node from a packed
 * global state. `see` returns `ABSENT` if the node is a traitor.
 * @param observation for each role, the model's function that computes the value from a local
 * state.
 */
export const observers = (tables: Tables, nodes: readonly Node[], observation: Observation) =>
  nodes.map(({ index, id, role }) => {
    const projection = nodeProjection(tables, index, observation[role] as ObserveFunction);
    const see = (columns: readonly number[]): Observed =>
      projection.values[projection.idOf(columns[projection.column]!)]!;
    return { id, see };
  });
