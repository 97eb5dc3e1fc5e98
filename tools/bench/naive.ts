/**
 * The baseline of `held-back`: a breadth-first search that calls a model's rules for every
 * transition, and keeps the states as strings in a `Set`. It knows the networks `bag` and `queue`,
 * invariants, and no faults. `node naive.js MODULE SCENARIO` prints the number of states.
 */
import { pathToFileURL } from "node:url";
import { asModelCode } from "../../checks/model/apply.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { alternativesOf } from "../../models/language/one-of.ts";
import type { Model, NodeId, Outcome } from "../../models/language/protocol.ts";

interface Message {
  readonly tag: string;
  readonly event: object;
  readonly key: string;
}

/** A node's state and inbox, with their text. */
interface Cell {
  readonly state: object;
  readonly stateKey: string;
  readonly inbox: readonly Message[];
}

type World = readonly Cell[];

const keyOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`;
  const parts = value instanceof Set || value instanceof Map ? [...value] : Object.entries(value);
  return `{${parts.map(keyOf).toSorted().join()}}`;
};

const [file, scenario] = process.argv.slice(2) as [string, string];
const { default: model } = (await import(pathToFileURL(file).href)) as { default: Model };
const { nodes, scenario: chosen } = instanceOf(model, { scenario });
const isQueue = chosen.network === "queue";
const indexOf = (id: NodeId): number => nodes.findIndex((node) => node.id === id);

const after = (world: World, at: number, { state, sends }: Outcome<object>): World => {
  const next = world.with(at, { ...world[at]!, state, stateKey: keyOf(state) });
  for (const { to, tag, payload } of sends) {
    const event = { ...payload, from: nodes[at]!.id };
    const message = { tag, event, key: tag + keyOf(event) };
    for (const receiver of to.map(indexOf)) {
      const inbox = [...next[receiver]!.inbox, message];
      if (!isQueue) inbox.sort((a, b) => (a.key < b.key ? -1 : 1));
      next[receiver] = { ...next[receiver]!, inbox };
    }
  }
  return next;
};

function* successorsOf(world: World): Generator<World> {
  for (const { index, inputs, receives, context } of nodes) {
    const cell = world[index]!;
    for (const { rule, payload } of inputs.filter(({ kind }) => kind !== "restart"))
      for (const { outcome } of alternativesOf(rule(cell.state, payload, context)))
        yield after(world, index, outcome);

    for (const [at, { tag, event }] of cell.inbox.slice(0, isQueue ? 1 : Infinity).entries()) {
      const { rule } = receives.find((type) => type.tag === tag)!;
      const taken = world.with(index, { ...cell, inbox: cell.inbox.toSpliced(at, 1) });
      for (const { outcome } of alternativesOf(rule(cell.state, event, context)))
        yield after(taken, index, outcome);
    }
  }
}

const invariants = Object.entries(model.properties).filter(([, { kind }]) => kind === "always");

const checkInvariants = (world: World): void => {
  for (const [name, property] of invariants) {
    const seen = Object.entries(property.observation).map(([role, observe]) => [
      role,
      nodes
        .filter((node) => node.role === role)
        .map(({ index, context }) => Reflect.apply(observe!, null, [world[index]!.state, context])),
    ]);
    if (!property.holds(Object.fromEntries(seen) as never)) throw new Error(`${name} fails`);
  }
};

const search = (): number => {
  let start: World = nodes.map(() => ({ state: {}, stateKey: "", inbox: [] }));
  for (const { index, role, context } of nodes)
    start = after(start, index, model.initial[role]!(context)[0]!);

  const visited = new Set<string>();
  const isNew = (world: World): boolean => {
    const cells = world.map((cell) => cell.stateKey + cell.inbox.map(({ key }) => key).join());
    return visited.size < visited.add(cells.join("|")).size;
  };
  for (let level = [start].filter(isNew); level.length > 0;) {
    level.forEach(checkInvariants);
    level = level.flatMap((world) => successorsOf(world).filter(isNew).toArray());
  }
  return visited.size;
};

// Sets and maps must compare by value, as the models expect.
console.log(asModelCode("naive search", search));
