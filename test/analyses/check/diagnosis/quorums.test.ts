/** A diagnosis advises no smaller scenario that breaks the model's own quorums. */
import { expect, it } from "vitest";
import { check, diagnose } from "../../../../checks/index.ts";
import {
  always,
  become,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../../../models/language/protocol.ts";

const { model, observe } = vocabulary({
  parameters: S.Struct({
    nodes: int(1, 9),
    crashes: int(0, 3),
    views: int(1, 9),
    needed: int(1, 9),
    readQuorum: S.optional(int(1, 9)),
  }),
  roles: { replica: { state: S.Struct({ view: int(0, 9) }), timers: { Expire: {} } } },
});

/** Replicas that only change views. A majority is `needed`, unless the scenario says otherwise. */
const changingViews = (given: { nodes: number; crashes?: number }): Model =>
  model({
    name: "views",
    population: ({ nodes }) => ({ replica: nodes }),
    thresholds: { needed: "> n / 2" },
    initial: { replica: () => [become({ view: 0 })] },
    rules: {
      replica: {
        Expire: ({ view }, _, { parameters }) =>
          view < parameters.views ? become({ view: view + 1 }) : null,
      },
    },
    properties: {
      counts: always(observe({ replica: ({ view }) => view }), ({ replica }) => replica[0]! >= 0),
    },
    scenarios: {
      only: { parameters: { crashes: 0, views: 6, ...given }, faults: { crash: "crashes" } },
    },
  });

const diagnosisOf = async (subject: Model, parameters = {}) => {
  const options = { maxStates: 400, parameters };
  return (await diagnose(subject, options, await check(subject, options))).diagnosis!;
};

it.for(["readQuorum", "needed"])("a given %s stays, and so do the nodes", async (quorum) => {
  const { costs, largest } = await diagnosisOf(changingViews({ nodes: 4 }), { [quorum]: 3 });
  expect(costs.map(({ name }) => name)).toEqual(["parameters.views"]);
  expect(largest?.parameters).toEqual({ views: 3 });
});

it("the nodes are varied if the model computes its quorum", async () => {
  const { costs } = await diagnosisOf(changingViews({ nodes: 6 }));
  expect(costs.map(({ name }) => name)).toContain("parameters.nodes");
});

it("the share of faulty nodes does not rise", async () => {
  const { largest } = await diagnosisOf(changingViews({ nodes: 8, crashes: 2 }));
  expect(largest?.parameters).toMatchObject({ nodes: 4, crashes: 1 });
});

it.for<Partial<Model>>([
  { resilience: "n > 2t + 2" },
  {
    predicts: ({ nodes, crashes }) =>
      Number(nodes) > 2 * Number(crashes) + 2 ? "holds" : "violated",
  },
])("a smaller scenario meets the model's own condition: %o", async (condition) => {
  const { largest } = await diagnosisOf({
    ...changingViews({ nodes: 8, crashes: 2 }),
    ...condition,
  });
  const { nodes = 8, crashes = 2 } = largest!.parameters;
  expect(nodes).toBeGreaterThan(2 * crashes + 2);
});
