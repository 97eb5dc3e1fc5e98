/** The law of proofs by flows: across rounds, the solver allows all that the plain search reaches. */
import { strict as assert } from "node:assert";
import { check } from "../../checks/analyses/check/check.ts";
import { findPossibleSteps } from "../../checks/proofs/prove/activity/possible-steps.ts";
import { isSize } from "../../checks/proofs/prove/encoding/terms.ts";
import { Family } from "../../checks/proofs/prove/family.ts";
import type { FlowAutomaton } from "../../checks/proofs/prove/flows/automaton.ts";
import { encodeFlows } from "../../checks/proofs/prove/flows/encoding/flow-formula.ts";
import type { FlowGoal } from "../../checks/proofs/prove/flows/encoding/flow-goals.ts";
import { openFlowAbstraction } from "../../checks/proofs/prove/flows/flow-abstraction.ts";
import { faultSizeText } from "../../checks/proofs/prove/sizes.ts";
import { and, eq, type Formula } from "../../checks/proofs/solver/formula.ts";
import type { FaultSize } from "../../checks/results/prove-report.ts";
import { always } from "../../models/language/protocol.ts";
import { toolsFor } from "../proofs/flows/tools.ts";
import { consensusModelOf, randomConsensus } from "./consensus-models.ts";
import { echoModelOf, randomEchoes } from "./echo-models.ts";
import { law, spread } from "./law.ts";
import type { Any } from "./table-models.ts";

/** A larger search is cut short, and then only what it has reached counts. */
const MAX_STATES = 4_000;

const SIZES: readonly FaultSize[] = [
  { n: 2, t: 0, f: 0 },
  { n: 3, t: 1, f: 0 },
  { n: 3, t: 1, f: 1 },
];

const standingOf = ({ round, voted, last, decided, phase }: Any): string =>
  JSON.stringify({ round, voted, last, decided, phase });

/** Searches at a size. A *census* lists the states of the loyal nodes, without their votes. */
const searchAt = async (family: Family, size: FaultSize) => {
  const { model, bugName } = family.instance;
  const found = new Set<string>();
  const notes = always(
    { node: standingOf } as Any,
    ({ node }: Any) => found.add(node.toSorted().join("\n")).size > 0,
  );
  const { problem, properties } = await check(
    { ...model, properties: { ...model.properties, notes } },
    {
      ...(bugName !== null && { bug: bugName }),
      parameters: family.overridesAt(size),
      properties: [...family.properties, "notes"],
      goOn: true,
      maxStates: MAX_STATES,
    },
  );
  assert.equal(problem, null);
  const censuses = [...found].map((text) => text.split("\n"));
  return { censuses, disagrees: properties[0]!.status === "violated" };
};

/** Exactly the numbers of a census, which far fewer runs reach than the goal of a property. */
const goalAt = ({ locations }: FlowAutomaton, census: readonly string[]): FlowGoal => ({
  name: census.join(", "),
  kind: "sometimes",
  target: ({ nodesIn }) =>
    and(
      [...Map.groupBy(census, (state) => state)].map(([standing, { length }]) =>
        eq(nodesIn(locations.filter(({ state }) => standingOf(state) === standing)), length),
      ),
    ),
});

const flows = law({
  name: "proof-flows",
  statement: "with rounds, leaders and certificates, flows allow all that the search reaches",
  draw: randomConsensus,
  test: async (spec) => {
    const family = new Family(consensusModelOf(spec), spec.isFlawed ? { bug: "flawed" } : {});
    const tools = await toolsFor(family.domain);
    const abstraction = await openFlowAbstraction(family, tools);
    const automaton = abstraction.automaton as FlowAutomaton;
    const agreement = abstraction.goals.get("agreement") as FlowGoal;
    const disagreement = abstraction.reaching([agreement], abstraction.maxPrecision);
    const allows = async (...parts: Formula[]) =>
      (await tools.solver.solve(and(parts), "")) !== null;

    const labels = new Set<string>([spec.evidence, spec.hasLeaders ? "leaders" : "no leaders"]);
    for (const size of SIZES) {
      const complain = (what: string) =>
        `the search reaches ${what} at ${faultSizeText(size)}, but flows exclude it`;
      const { censuses, disagrees } = await searchAt(family, size);
      const steps = await findPossibleSteps(
        abstraction.describeSteps(),
        isSize(size),
        tools.solver,
      );
      const standings = new Set(steps.map(({ to }) => standingOf(to.state)));
      for (const standing of censuses.flat())
        assert.ok(standings.has(standing), complain(standing));
      for (const [at, census] of spread(censuses, 4).entries()) {
        const goal = goalAt(automaton, census);
        const { formula } = encodeFlows(automaton, goal, at !== 1);
        assert.ok(await allows(isSize(size), formula), complain(goal.name));
      }
      if (!disagrees) continue;
      labels.add("violated");
      assert.ok(await allows(isSize(size), disagreement), complain("disagreement"));
    }
    if (!(await allows(family.condition("n > 3t"), disagreement))) labels.add("proved");
    return [...labels];
  },
  covers: ["proved", "violated", "unsigned", "signed", "certificate", "mixed", "leaders"],
  quickModels: 16,
  cost: 20,
});

const echoes = law({
  name: "proof-echoes",
  statement: "with echoes and messages to single nodes, flows allow all that the search reaches",
  draw: randomEchoes,
  test: async (spec) => {
    const family = new Family(echoModelOf(spec), {});
    const tools = await toolsFor(family.domain);
    const automaton = (await openFlowAbstraction(family, tools)).automaton as FlowAutomaton;

    const labels = new Set<string>();
    for (const size of SIZES) {
      const { censuses } = await searchAt(family, size);
      // The search finds last the censuses that take the most steps.
      for (const census of censuses.slice(-4)) {
        const goal = goalAt(automaton, census);
        const formula = and(isSize(size), encodeFlows(automaton, goal, true).formula);
        assert.ok(
          await tools.solver.solve(formula, ""),
          `the search reaches ${goal.name} at ${faultSizeText(size)}, but flows exclude it`,
        );
      }
      if (censuses.length > 4) labels.add("many censuses");
    }
    return [...labels];
  },
  covers: ["many censuses"],
  quickModels: 16,
  cost: 20,
});

export const OF_FLOWS = [flows, echoes];
