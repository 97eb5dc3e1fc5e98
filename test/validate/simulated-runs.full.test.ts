/** Logs random runs of the interpreter, on random models with time and connections, for `validate`. */
import { expect, it } from "vitest";
import { validateSources } from "../../checks/validate/validate.ts";
import { InvalidModel, UsageError } from "../../checks/base/errors.ts";
import { initialOutcomes, startFilterOf } from "../../checks/model/initial.ts";
import { type Instance, instanceOf } from "../../checks/model/instance.ts";
import { holdsCountdown } from "../../checks/model/schema/countdowns.ts";
import { toJson } from "../../checks/model/schema/to-json.ts";
import { REDUCTIONS } from "../../checks/results/constants.ts";
import { driftingNode, isSlowDrift } from "../../checks/semantics/actions.ts";
import { Interpreter } from "../../checks/semantics/interpreter/interpreter.ts";
import { modelOf } from "../fuzz/interpret.ts";
import { type Prng, prngOf } from "../fuzz/prng.ts";
import { randomTimedRecipe } from "../fuzz/time.ts";
import { runs } from "../support/tiers.ts";
import { sourceOf } from "./logs.ts";

const [UNIT, JITTER] = [100, 25];

interface Logged {
  readonly node: string;
  readonly on: string;
  readonly at: number;
  readonly [field: string]: unknown;
}

/** The lines of a random run in their true order, each stamped up to `JITTER` late. */
const runOf = (instance: Instance, prng: Prng): Logged[] => {
  const { nodes, joint, time } = instance;
  const interpreter = new Interpreter(instance, false);
  const { envelopes } = interpreter;
  const outcomes = initialOutcomes(instance).map((all) => prng.pick(all));
  if (!startFilterOf(instance)(outcomes)) return [];
  let world = interpreter.start(outcomes);
  const [clocks, stamps] = [nodes.map(() => 1e9 + prng.below(1e6)), nodes.map(() => 0)];
  const lines: Logged[] = [];
  const log = (node: number, on: string, more = {}) => {
    stamps[node] = Math.max(stamps[node]!, clocks[node]! + prng.below(JITTER + 1));
    lines.push({ node: nodes[node]!.id, on, at: stamps[node], ...more });
  };
  for (let count = 0; count < 40; count++) {
    const all = interpreter.enabled.all(world);
    if (all.length === 0) break;
    const action = prng.pick(all);
    const { kind, node, subject } = action;
    const wasUp = world.up[node];
    world = interpreter.take(world, action).world;
    const state = toJson(world.states[node]);
    if (kind === "deliver" || kind === "discard") {
      const { from, ...fields } = envelopes.event(subject) as { from: string };
      log(node, envelopes.type(subject).tag, { from, fields: toJson(fields), state });
    } else if (kind === "restart") log(node, "Restart", { state });
    else if (kind === "timer" || kind === "request" || kind === "suspect") {
      const { tag, payload } = nodes[node]!.inputs[subject]!;
      log(node, tag, { fields: toJson(payload), state });
    } else if (kind === "joint") {
      const { tag, payload, partners } = joint[subject]!;
      log(node, tag, {
        fields: toJson(payload),
        partners: partners.map((at) => nodes[at]!.id),
        state,
      });
    }
    if (wasUp === true && !world.up[node]) log(node, "Crash");
    for (const { index } of nodes) {
      const gains = kind === "drift" && (index === driftingNode(subject)) !== isSlowDrift(subject);
      clocks[index]! += UNIT * (kind === "elapse" ? subject : gains ? time!.resolution : 0);
    }
  }
  return lines;
};

/** Null for a model that is invalid, or whose runs no log can show. */
const drawn = (prng: Prng) => {
  try {
    const model = modelOf(randomTimedRecipe(prng));
    const instance = instanceOf(model, { without: REDUCTIONS });
    const hasCountdown = instance.nodes.some(({ shape }) => holdsCountdown(shape));
    if (instance.traitors > 0 || (hasCountdown && instance.joint.length > 0)) return null;
    const lines = runOf(instance, prng);
    return lines.length === 0 ? null : { model, instance, lines };
  } catch (error) {
    if (error instanceof InvalidModel || error instanceof UsageError) return null;
    throw error;
  }
};

it("explains every run, however much its lines omit, and rejects many that are changed", async () => {
  const rejected = { early: 0, reordered: 0, repeated: 0 };
  for (let number = 1; number <= runs({ usual: 400, nightly: 5_000 }); number++) {
    const prng = prngOf(71, number);
    const run = drawn(prng);
    if (run === null) continue;
    const { model, instance, lines } = run;
    const hasJoint = instance.joint.length > 0;
    const verdictOf = async (
      some: readonly object[],
      isOneLog = hasJoint,
      unlogged: string[] = [],
    ) => {
      const logs = isOneLog
        ? [some]
        : instance.nodes.map(({ id }) => some.filter((line) => (line as Logged).node === id));
      const options = { unit: UNIT, jitter: JITTER, properties: [], unlogged };
      const report = await validateSources(
        model,
        logs.map((log, at) => sourceOf(`log${at}`, log)),
        options,
      );
      return report.rejection ? JSON.stringify(report.rejection) : report.verdict;
    };
    const hasRule = ({ node, on }: Logged) =>
      !on.endsWith("onnected") ||
      on in model.rules[instance.nodes[instance.indexOf.get(node)!]!.role]!;
    const isFault = ({ on }: Logged) => on === "Crash" || on === "Restart";
    const without = (...names: string[]) =>
      lines.map((line) => ({
        ...line,
        ...Object.fromEntries(names.map((name) => [name, undefined])),
      }));
    const omitted = prng.some(["at", "state", "from", "fields", "partners"], 0.4);
    const shuffled = lines
      .map((line, at) => ({ ...line, lamport: 2 + at }))
      .toSorted(() => (hasJoint ? 0 : prng.below(3) - 1));
    // At most three steps in all are unlogged, so that the default bound allows them.
    const { on: hidden } = prng.pick(lines);
    const isHidden = ({ on }: Logged) => on === hidden;
    const mayHide = !hasJoint && !lines.some(isFault) && lines.filter(isHidden).length <= 3;
    const nodeless = lines.map((line) =>
      isFault(line) ? line : { ...line, node: undefined, at: undefined },
    );
    for (const [name, verdict] of [
      ["whole", await verdictOf(lines)],
      ["without at", await verdictOf(without("at"))],
      [`without ${omitted.join()}`, await verdictOf(without(...omitted))],
      ["without notices that have no rule", await verdictOf(lines.filter(hasRule))],
      ["shuffled", await verdictOf(shuffled)],
      [
        "unlogged",
        mayHide
          ? await verdictOf(
              lines.filter((line) => !isHidden(line)),
              false,
              [hidden],
            )
          : "explained",
      ],
      ["without node", await verdictOf(nodeless, true)],
    ])
      expect.soft(verdict, `run ${number}, ${name}`).toMatch(/^(?:explained|vacuous)$/);

    if (lines.some(isFault)) continue;
    const changed = {
      early: without("state").map((line) => ({ ...line, at: 0 })),
      reordered: without("at", "state").toReversed(),
      repeated: without("at", "state").flatMap((line) =>
        line.on.endsWith("onnected") ? [line, line] : [line],
      ),
    };
    for (const name of ["early", "reordered", "repeated"] as const)
      if ((await verdictOf(changed[name])).startsWith("{")) rejected[name]++;
  }
  expect(Math.min(...Object.values(rejected))).toBeGreaterThanOrEqual(
    runs({ usual: 10, nightly: 150 }),
  );
});
