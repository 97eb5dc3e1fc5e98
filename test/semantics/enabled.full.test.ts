/**
 * Differential test of the list of enabled actions: against what the interpreter accepts, and
 * against what the packed engine lists, in every state of random walks that both take in lockstep.
 */
import { describe, expect, it } from "vitest";
import { attempt, InvalidModel } from "../../checks/base/errors.ts";
import { successors } from "../../checks/engine/states/successors.ts";
import { distinctStarts } from "../../checks/engine/states/start-table.ts";
import { tablesOf } from "../../checks/engine/states/tables.ts";
import { instanceOf, type Instance } from "../../checks/model/instance.ts";
import { driftOf, isFault, type Action } from "../../checks/semantics/actions.ts";
import { forgeriesFor } from "../../checks/semantics/adversary/forgeries.ts";
import { Interpreter } from "../../checks/semantics/interpreter/interpreter.ts";
import {
  Impossible,
  globalStateKey,
  type GlobalState,
} from "../../checks/semantics/interpreter/world.ts";
import { traceOf } from "../../checks/semantics/traces/counterexample.ts";
import { recordedOf } from "../../checks/semantics/traces/recorded.ts";
import { endOf } from "../../checks/semantics/traces/replay.ts";
import { ACTION_KINDS } from "../../checks/results/constants.ts";
import { catalogue } from "../../models/index.ts";
import { modelOf } from "../fuzz/interpret.ts";
import { randomByzantineRecipe, randomRecipe } from "../fuzz/models.ts";
import { prngOf, type Prng } from "../fuzz/prng.ts";
import { randomTimedRecipe } from "../fuzz/time.ts";
import { runs } from "../support/tiers.ts";
import { election } from "./adversary/signed-toys.ts";

const STEPS = 12;
const OF_TIME = ["disconnect", "elapse", "stabilise", "drift", "pause", "resume"];

describe("the enabled actions are those that the interpreter accepts and the engine lists", () => {
  it("in generated models with faults and joint steps", () => {
    const seen = generated(randomRecipe, runs({ usual: 120, nightly: 2_000 }));
    const kinds = ACTION_KINDS.filter((kind) => kind !== "turn" && !OF_TIME.includes(kind));
    expect(seen).toEqual(new Set([...kinds, "mid-step", "stuttering"]));
  });

  it("in generated models with time and connections that break", () => {
    const seen = [...generated(randomTimedRecipe, runs({ usual: 50, nightly: 2_000 }))];
    expect(seen).toEqual(expect.arrayContaining(OF_TIME));
  });

  it("in generated models with traitors", () => {
    const seen = [...generated(randomByzantineRecipe, runs({ usual: 60, nightly: 1_000 }))];
    expect(seen).toEqual(expect.arrayContaining(["lie", "induced", "equivalent"]));
  });

  it.each([{}, { countsVotes: true as const }])("with signed votes, %j", (counting) => {
    const model = election({ nodes: 3, traitors: 1, needed: 2, ...counting });
    expect(walks(instanceOf(model, {}), 3)).toContain("lie");
  });

  it.each([
    "two-phase-commit",
    "paxos",
    "bully",
    "raft-atomic",
    "reliable-broadcast four-nodes",
    "reliable-broadcast counted-votes",
  ])("in %s", (title) => {
    const [name, scenario] = title.split(" ");
    const model = catalogue.find((entry) => entry.name === name)!;
    expect(walks(instanceOf(model, scenario ? { scenario } : {}), 2)).not.toEqual([]);
  });
});

const generated = (recipeOf: typeof randomRecipe, count: number): ReadonlySet<string> =>
  new Set(
    Array.from({ length: count }, (_, run) =>
      walk(instanceOf(modelOf(recipeOf(prngOf(1, run))), {}), prngOf(2, run)),
    ).flat(),
  );

const walks = (instance: Instance, count: number): readonly string[] =>
  Array.from({ length: count }, (_, run) => walk(instance, prngOf(2, run))).flat();

/**
 * Compares the lists of enabled actions along one random walk, and replays its recorded trace.
 * Returns the kinds of actions seen, and the engine's reasons for omitting any.
 */
const walk = (instance: Instance, prng: Prng): readonly string[] => {
  const keepsHistory = instance.model.history !== undefined;
  const tables = tablesOf(instance, keepsHistory);
  const interpreter = new Interpreter(instance, keepsHistory, tables.envelopes);
  const starts = attempt(() => distinctStarts(tables));
  // The `initially` of a random model may reject every state.
  if (starts instanceof InvalidModel && starts.rule === "initially") return [];
  if (starts instanceof Error) throw starts;
  const start = prng.pick([...starts]);
  let [world, columns] = [interpreter.start(start.outcomes, start.traitors), start.columns];
  const seen = new Set<string>();
  const actions: Action[] = [];
  for (let step = 0; step < STEPS; step++) {
    const packed = [...successors(tables, columns)];
    const all = interpreter.enabled.all(world);
    const listed = all.flatMap((action) => unabridged(interpreter, world, action));
    // The interpreter lets time stop at the instants that the list skips.
    const least = all.findLast(({ kind }) => kind === "elapse")?.subject ?? 0;
    const isListed = ({ kind, subject }: Action): boolean => kind !== "elapse" || subject >= least;
    expect(keys(listed)).toEqual(keys(accepted(interpreter, world).filter(isListed)));
    expect(texts([...interpreter.enabled.faultFree(world)])).toEqual(
      texts(all.filter((action) => !isFault(action) && action.said === undefined)),
    );
    for (const node of instance.nodes) {
      const ranks = interpreter.enabled.at(world, node).map(rankOf);
      expect(ranks).toEqual(ranks.toSorted((a, b) => a - b));
    }
    const ofEngine = packed.map(({ action }) => action);
    for (const reason of omissions(interpreter, world, listed, ofEngine)) seen.add(reason);
    for (const action of all) seen.add(labelOf(action));
    if (packed.length === 0) break;
    const next = prng.pick(packed);
    [world, columns] = [interpreter.take(world, next.action).world, next.columns];
    actions.push(next.action);
  }
  const counterexample = traceOf(interpreter, { ...start, actions });
  const report = {
    model: "",
    scenario: "",
    bug: null,
    parameters: {},
    property: "",
    properties: [],
    counterexample,
  };
  const recorded = JSON.parse(JSON.stringify(recordedOf(report, [])!.counterexample));
  expect(globalStateKey(instance, endOf(interpreter, recorded).world)).toBe(
    globalStateKey(instance, world),
  );
  return [...seen];
};

/** Expands a mid-step crash into one action for each subset of the step's messages. */
const unabridged = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
): readonly Action[] => {
  if (action.leaving === undefined) return [action];
  const { sends, unsent } = interpreter.take(world, action);
  const length = 2 ** (sends.length + unsent.length);
  return Array.from({ length }, (_, leaving) => ({ ...action, leaving }));
};

/**
 * The action kinds for which the interpreter ignores `leaving` (the messages that a node still
 * sends if it crashes mid-step).
 */
const IGNORE_LEAVING: ReadonlySet<string> = new Set(["drop", "duplicate", "restart"]);

/**
 * Returns the actions that the interpreter accepts, by trying each one. Does not try `discard`
 * actions on messages from Byzantine nodes.
 */
const accepted = (interpreter: Interpreter, world: GlobalState): readonly Action[] => {
  const { instance, envelopes } = interpreter;
  // If messages are signed, it suffices to try the forged ones that the engine has generated.
  for (const from of instance.signatures.isEmpty ? world.traitors : [])
    for (const node of instance.nodes)
      for (const { tag, payload } of forgeriesFor(instance, node))
        envelopes.intern(from, node.index, tag, payload);
  const messages = Array.from({ length: envelopes.size }, (_, id) => id)
    .filter((id) => !envelopes.isKnown(id))
    .flatMap((subject) =>
      (["deliver", "discard", "drop", "duplicate"] as const)
        .filter((kind) => kind !== "discard" || !world.traitors.includes(envelopes.sender(subject)))
        .map((kind): Action => ({ kind, node: envelopes.receiver(subject), subject })),
    );
  const inputs = instance.nodes.flatMap(({ index: node, inputs: own }) =>
    own.flatMap(({ kind }, subject): readonly Action[] => [
      { kind, node, subject },
      ...(kind === "timer" ? [{ kind: "suspect", node, subject } as const] : []),
    ]),
  );
  const others: readonly Action[] = [
    ...instance.nodes.flatMap(({ index: node }) =>
      (["crash", "power-loss", "pause", "resume"] as const).map((kind) => ({
        kind,
        node,
        subject: 0,
      })),
    ),
    ...instance.nodes.flatMap(({ index: node }) =>
      [false, true].map((isSlow): Action => ({
        kind: "drift",
        node,
        subject: driftOf(node, isSlow),
      })),
    ),
    ...instance.connections.map(({ ends: [node] }, subject): Action => ({
      kind: "disconnect",
      node,
      subject,
    })),
    ...Array.from({ length: (instance.time?.longest ?? 0) + 2 }, (_, subject): Action => ({
      kind: "elapse",
      node: -1,
      subject,
    })),
    { kind: "stabilise", node: -1, subject: 0 },
    ...instance.joint.map(({ node }, subject) => ({ kind: "joint", node, subject }) as const),
    ...instance.partitions.map(({ kind }, subject) => ({ kind, node: -1, subject })),
    { kind: "heal", node: -1, subject: 0 },
  ];
  const isAccepted = (action: Action): boolean => {
    try {
      interpreter.take(world, action);
      return true;
    } catch (error) {
      if (error instanceof Impossible) return false;
      throw error;
    }
  };
  const steps = [...messages, ...inputs].filter(isAccepted);
  const interrupted = steps
    .filter(({ kind }) => !IGNORE_LEAVING.has(kind))
    .map((action) => ({ ...action, leaving: 0 }))
    .filter(isAccepted)
    .flatMap((action) => unabridged(interpreter, world, action));
  return [...steps, ...interrupted, ...others.filter(isAccepted)];
};

/**
 * Expects that the engine lists only enabled actions, and omits one for these reasons only:
 * - "stuttering": it changes nothing, and sends nothing or only over broken connections.
 * - "equivalent": it delivers a forged message or counts votes, and the engine lists another such
 *   action of that node with the same successor state and the same messages sent.
 */
const omissions = (
  interpreter: Interpreter,
  world: GlobalState,
  listed: readonly Action[],
  ofEngine: readonly Action[],
): readonly string[] => {
  const { instance, envelopes } = interpreter;
  const [ours, theirs] = [new Set(texts(listed)), new Set(texts(ofEngine))];
  expect(texts(ofEngine).filter((text) => !ours.has(text))).toEqual([]);
  const effectOf = (action: Action): string => {
    const { world: after, sends } = interpreter.take(world, action);
    return `${action.node} ${globalStateKey(instance, after)} ${sends.join()}`;
  };
  const stutters = (action: Action): boolean => {
    const { sends, cutOff = [] } = interpreter.take(world, action);
    return !interpreter.transition(world, action).changesState && sends.length === cutOff.length;
  };
  const isLieOrVote = ({ kind, node, subject, said }: Action): boolean =>
    kind === "deliver" &&
    (said === "lie" || instance.nodes[node]!.receives[envelopes.tag(subject)]!.votes !== null);
  const effects = new Set(ofEngine.filter(isLieOrVote).map(effectOf));
  return listed
    .filter((action) => !theirs.has(textOf(action)))
    .map((action) => {
      if (stutters(action)) return "stuttering";
      if (isLieOrVote(action) && effects.has(effectOf(action))) return "equivalent";
      throw new Error(`the engine omits ${textOf(action)}`);
    });
};

const labelOf = ({ kind, leaving, said, isInduced }: Action): string => {
  if (leaving !== undefined) return "mid-step";
  return said ?? (isInduced ? "induced" : kind);
};

/** The order of a node's actions, on which the runs for a seed depend. */
const ORDER = [
  ["deliver", "discard"],
  ["lie"],
  ["timer", "request", "suspect", "induced", "restart", "resume"],
  ["drop"],
  ["duplicate"],
  ["crash"],
  ["power-loss"],
  ["pause"],
  ["mid-step"],
];

const rankOf = (action: Action): number =>
  ORDER.findIndex((labels) => labels.includes(labelOf(action)));

const textOf = ({ kind, node, subject, leaving, said, isInduced }: Action): string =>
  [kind, node, subject, leaving, said, isInduced && "induced"].join(" ");

const texts = (actions: readonly Action[]): readonly string[] => actions.map(textOf).toSorted();

/**
 * Returns actions as sorted keys. Omits the fields `said` and `isInduced`, which describe a
 * Byzantine node's behaviour and which the interpreter ignores.
 */
const keys = (actions: readonly Action[]): readonly string[] =>
  actions
    .map(({ kind, node, subject, leaving }) => [kind, node, subject, leaving].join())
    .toSorted();
