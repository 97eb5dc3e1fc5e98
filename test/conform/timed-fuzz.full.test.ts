/** Compares random models with time and broken connections with themselves. */
import { expect, it } from "vitest";
import { UsageError } from "../../checks/base/errors.ts";
import { check, conform, reproduce } from "../../checks/index.ts";
import { allowedStarts, initialOutcomes } from "../../checks/model/initial.ts";
import { type Instance, instanceOf } from "../../checks/model/instance.ts";
import { mapCountdowns } from "../../checks/model/schema/countdowns.ts";
import { print } from "../../checks/model/schema/print.ts";
import type { Action } from "../../checks/semantics/actions.ts";
import { Interpreter } from "../../checks/semantics/interpreter/interpreter.ts";
import { globalStateKey } from "../../checks/semantics/interpreter/world.ts";
import { asyncAdapter, type AsyncNode, type StartAsyncNode } from "../../checks/sim.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../impl/adapter.ts";
import type { Model } from "../../models/language/protocol.ts";
import { modelOf } from "../fuzz/interpret.ts";
import { prngOf } from "../fuzz/prng.ts";
import { textOf } from "../fuzz/text.ts";
import { randomTimedRecipe } from "../fuzz/time.ts";
import { runs } from "../support/tiers.ts";

const MAX_STATES = 400;

const pairOf = (
  id: string,
  state: object,
  { tag, from, fields }: Omit<NodeEvent, "kind" | "round">,
) => `${id} ${print(state)} ${tag} ${from} ${print(fields)}`;

/**
 * Runs the model's rules on a state that has instants in place of countdowns, as real code has.
 * @param isWrong selects the pairs on which it sends nonsense.
 */
const itself = (instance: Instance, isWrong: (pair: string) => boolean): Adapter => {
  const initials = initialOutcomes(instance);
  const start: StartNode = (context, initial) => {
    const node = instance.nodes[instance.indexOf.get(context.self)!]!;
    const canonical = (state: object) => node.state.decode(node.state.encode(state)) as object;
    const run = (now: number, first: object): RunningNode => {
      const stored = (state: object) => mapCountdowns(node.shape, state, (left) => now + left);
      let instants = stored(first);
      const state = () =>
        canonical(mapCountdowns(node.shape, instants, (at) => Math.max(0, at - now)));
      return {
        state,
        elapse: (duration) => void (now += duration),
        take: (event) => {
          const { tag, from, fields } = event;
          if (isWrong(pairOf(node.id, state(), event))) throw new Error("a planted bug");
          const { rule } = [...node.receives, ...node.inputs].find(
            (message) => message.tag === tag,
          )!;
          const outcome = rule(state(), from === null ? fields : { ...fields, from }, context);
          if (outcome !== null) instants = stored(outcome.state);
          return outcome?.sends ?? [];
        },
        restarted: (loss) => {
          const kept = loss === "unsynced" ? node.afterPowerLoss(state()) : state();
          const restart = node.inputs.find(({ kind }) => kind === "restart");
          const rule = restart?.rule ?? instance.model.rules[node.role]!["Restart"];
          const durable = Object.entries(kept).filter(([name]) => node.durable.includes(name));
          const base = restart ? kept : { ...initial, ...Object.fromEntries(durable) };
          const outcome = rule?.(base, {}, context);
          return { ...run(now, outcome?.state ?? base), sent: outcome?.sends ?? [] };
        },
      };
    };
    const outcomes = initials[node.index]!;
    const { sends } = outcomes.find(({ state }) => print(canonical(state)) === print(initial))!;
    return { ...run(0, initial), sent: sends };
  };
  return { roles: Object.fromEntries(instance.nodes.map(({ role }) => [role, start])) };
};

/** The same nodes on the simulator's clock, each of which handles one event at a time. */
const simulated = ({ roles }: Adapter) => {
  const start: StartAsyncNode = (context, initial, host) => {
    const run = (node: RunningNode): AsyncNode => {
      let [since, queue] = [Date.now(), Promise.resolve()];
      const now = (): RunningNode => {
        node.elapse!((Date.now() - since) / 1000);
        since = Date.now();
        return node;
      };
      const handle = async (event: NodeEvent): Promise<void> => {
        await host.sleep(2);
        for (const { to, tag, payload } of now().take(event)) host.send(to, tag, payload);
      };
      return {
        sent: node.sent ?? [],
        take: (event) => (queue = queue.then(() => handle(event))),
        state: () => now().state(),
        restarted: (loss) => run(now().restarted!(loss)),
      };
    };
    return run((Object.values(roles)[0] as StartNode)(context, initial));
  };
  return asyncAdapter({
    roles: Object.fromEntries(Object.keys(roles).map((role) => [role, start])),
  });
};

/** The pairs of a running node's state and an event, found by passing one unit at a time. */
const pairsOf = (instance: Instance): ReadonlySet<string> => {
  const interpreter = new Interpreter(instance, false);
  const { envelopes } = interpreter;
  const starts = [...allowedStarts(instance, initialOutcomes(instance))];
  const worlds = starts.map((outcomes) => interpreter.start(outcomes));
  const [seen, pairs] = [new Set<string>(), new Set<string>()];
  for (const world of worlds) {
    const key = globalStateKey(instance, world);
    if (seen.has(key)) continue;
    seen.add(key);
    const actions = interpreter.enabled.all(world);
    for (const { index, id, inputs } of instance.nodes.filter((node) => world.up[node.index]))
      for (const { kind, tag, payload } of inputs)
        if (kind !== "restart")
          pairs.add(pairOf(id, world.states[index]!, { tag, from: null, fields: { ...payload } }));
    for (const { node, subject } of actions.filter(({ kind }) => kind === "deliver")) {
      const from = instance.nodes[envelopes.sender(subject)]!.id;
      const [{ tag }, fields] = [envelopes.type(subject), envelopes.payload(subject) as never];
      pairs.add(pairOf(instance.nodes[node]!.id, world.states[node]!, { tag, from, fields }));
    }
    const stepwise = (action: Action): Action =>
      action.kind === "elapse" ? { ...action, subject: instance.time!.resolution } : action;
    for (const action of actions) worlds.push(interpreter.take(world, stepwise(action)).world);
  }
  return pairs;
};

/** Returns whether the model could be compared. */
const expectConformance = async (model: Model, seed: number): Promise<boolean> => {
  const instance = instanceOf(model, {});
  const { within, caps } = instance.scenario;
  const initials = initialOutcomes(instance).map((some) => some.map(({ state }) => print(state)));
  // An adapter cannot tell apart initial outcomes that differ only in their sends.
  if (initials.some((texts) => new Set(texts).size < texts.length)) return false;
  const tested = new Set<string>();
  const noting = itself(instance, (pair) => !tested.add(pair));
  const { verdict, difference } = await conform(model, noting, { maxStates: MAX_STATES });
  expect(difference).toBeNull();
  if (verdict !== "conforms-within-bounds") return false;
  const random = { runs: 3, steps: 30, seed };
  const faithful = itself(instance, () => false);
  expect((await conform(model, faithful, { random })).difference).toBeNull();
  if (tested.size < 30) expect((await conform(model, simulated(faithful))).difference).toBeNull();
  const trace = await check(model, { maxStates: MAX_STATES });
  if (trace.counterexample !== null)
    expect(await reproduce(model, faithful, { trace })).toMatchObject({
      verdict: "violated",
      departure: null,
      trace: { length: trace.counterexample.length },
    });
  if (instance.traitors > 0 || within !== undefined || caps !== undefined) return true;
  const pairs = [...pairsOf(instance)];
  expect(pairs.filter((pair) => !tested.has(pair))).toEqual([]);
  if (pairs.length === 0) return true;
  const wrong = prngOf(2, seed).pick(pairs);
  const mutant = itself(instance, (pair) => pair === wrong);
  expect((await conform(model, mutant)).verdict).toBe("differs");
  return true;
};

it("a random timed model conforms to itself and reproduces its violation, and a mutant differs", async () => {
  const count = runs({ usual: 200, nightly: 3_000 });
  let compared = 0;
  for (let run = 1; run <= count; run++) {
    const recipe = randomTimedRecipe(prngOf(1, run));
    try {
      if (await expectConformance(modelOf(recipe), run)) compared++;
    } catch (cause) {
      const isRefused = /joint steps|can restart in|nodes are loyal/.test(String(cause));
      if (!(cause instanceof UsageError && isRefused)) throw new Error(textOf(recipe), { cause });
    }
  }
  expect(compared).toBeGreaterThanOrEqual(count / 4);
});
