/** The laws of symbolic graphs: their interpreter agrees with Node, and their verdicts with the search. */
import { strict as assert } from "node:assert";
import { OutsideSchema, unlessThrows } from "../../checks/base/errors.ts";
import { Random } from "../../checks/base/random.ts";
import { OutsideLocalGraphs } from "../../checks/engine/lemmas/graphs/support.ts";
import { Diagrams, NEVER } from "../../checks/engine/lemmas/guarded/bdd.ts";
import { GuardedEvaluator } from "../../checks/engine/lemmas/guarded/evaluator.ts";
import { GuardedRun } from "../../checks/engine/lemmas/guarded/run.ts";
import { lift } from "../../checks/engine/lemmas/guarded/values.ts";
import { FIRST_LEVELS } from "../../checks/engine/lemmas/symbolic/digits.ts";
import { layOutNode } from "../../checks/engine/lemmas/symbolic/node-layout.ts";
import { Guesses } from "../../checks/engine/lemmas/symbolic/state-layout.ts";
import { Prediction } from "../../checks/engine/lemmas/trials/prediction.ts";
import { decodeCall } from "../../checks/engine/lemmas/trials/real-call.ts";
import { TrialInput } from "../../checks/engine/lemmas/trials/trial-input.ts";
import { asModelCode } from "../../checks/model/apply.ts";
import { Sources } from "../../checks/model/functions/syntax/sources.ts";
import { UnsupportedOperation } from "../../checks/model/functions/syntax/unsupported.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { withCounts } from "../../checks/model/merged-counts.ts";
import { print } from "../../checks/model/schema/print.ts";
import { toJson } from "../../checks/model/schema/to-json.ts";
import {
  become,
  empty,
  int,
  list,
  mixedCertificate,
  NodeId,
  Schema as S,
  signed,
  vocabulary,
} from "../../models/language/protocol.ts";
import { compareWithSearch } from "../engine/lemmas/symbolic/verdicts.ts";
import { law, Skipped } from "./law.ts";
import { randomProgram } from "./rule-programs.ts";
import { compiled, randomStore, storeModelOf } from "./vote-stores.ts";

const Value = S.Literal("b", "a");
const Vote = signed({ view: int(0, 1), value: Value });

/** Its one rule does nothing: the model only gives programs a state and a message of many kinds. */
const REPLICAS = vocabulary({
  parameters: S.Struct({ traitors: int(1, 1) }),
  roles: {
    replica: {
      ordered: "programs compare ids",
      state: S.Struct({
        view: int(0, 2),
        log: list(int(-1, 2), 2),
        note: S.optional(int(0, 1)),
        seen: S.ReadonlySet(S.Literal(2, 0, 1)),
        scores: S.Record({ key: Value, value: int(0, 1) }),
        votes: S.ReadonlySet(Vote),
        ids: S.ReadonlySet(NodeId),
        latest: S.ReadonlyMap({ key: NodeId, value: int(0, 2) }),
      }),
      receives: { Probe: { vote: Vote, proof: mixedCertificate(Vote, 2) } },
    },
  },
}).model({
  name: "programs",
  source: "a law",
  population: () => ({ replica: 3 }),
  traitors: "traitors",
  countsInCertificates: true,
  initial: {
    replica: () => [
      become({
        view: 0,
        log: [],
        seen: empty,
        scores: { a: 0, b: 0 },
        votes: empty,
        ids: empty,
        latest: new Map(),
      }),
    ],
  },
  rules: { replica: { Probe: () => null } },
  properties: {},
  scenarios: { only: { parameters: { traitors: 1 } } },
});

const TRIALS = 24;
/** A program whose diagrams need more nodes, or more polls of their work, is skipped. */
const LIMITS = { nodes: 2 ** 18, polls: 20 };

const compareWithNode = (source: string): readonly string[] | null => {
  const instance = instanceOf(REPLICAS, {});
  const node = instance.nodes[1]!;
  let polls = 0;
  const poll = (): void => {
    if (++polls > LIMITS.polls) throw new Skipped();
  };
  const bdd = new Diagrams(poll, LIMITS.nodes);
  const layout = layOutNode(instance, bdd, node, new Guesses(false));
  const setting = { instance, bdd, node, layout, sources: new Sources(), starts: [] };
  const message = layout.messages[0]!;

  const program = compiled(source);
  const run = new GuardedRun(bdd, FIRST_LEVELS.choice);
  const given = [layout.state.encoding.value, message.event, lift(node.context)];
  let result;
  try {
    result = new GuardedEvaluator(run, setting.sources, true).call(program, given);
  } catch (error) {
    if (error instanceof UnsupportedOperation || error instanceof OutsideLocalGraphs) return null;
    throw error;
  }

  const random = new Random(1);
  const targets = run.values.targets().flat();
  const labels = new Set<string>();
  for (let trial = 0; trial < TRIALS; trial++) {
    const input = new TrialInput({ bdd, layout, random });
    if (!input.solve([...random.pick(targets)!, message.constraint])) continue;
    const decoded = unlessThrows(OutsideSchema, () =>
      input.decode((read) => decodeCall(setting, { kind: "message", message }, read)),
    );
    if (decoded === null) continue;
    const [{ state, event }, ones] = decoded;
    const prediction = new Prediction(bdd, ones);
    const mayThrow = prediction.where(run.thrown) !== NEVER;
    labels.add(mayThrow ? "may throw" : "compared");
    if (mayThrow) continue;

    const call = withCounts(program, "kept");
    const real = asModelCode("program", () => call(state, event, node.context));
    const texts = [real, state, event].map((value) => print(toJson(value)));
    assert.notEqual(prediction.whereIs(result, real), NEVER, `Node gives ${texts.join(" for ")}`);
  }
  return [...labels];
};

export const OF_SYMBOLIC_GRAPHS = [
  law({
    name: "symbolic-programs",
    statement: "for random JavaScript, the interpreter of lemmas predicts what Node returns",
    draw: randomProgram,
    test: async (source) => compareWithNode(source),
    covers: ["compared", "may throw"],
    quickModels: 300,
  }),
  law({
    name: "symbolic-stores",
    statement: "for random ways to store votes, symbolic graphs do not contradict the search",
    draw: randomStore,
    test: (spec) => compareWithSearch(storeModelOf(spec)),
    covers: ["proved", "reached"],
    quickModels: 25,
    cost: 20,
  }),
];
