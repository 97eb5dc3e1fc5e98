import { expect, test } from "vitest";
import { simulate } from "../../../checks/sim.ts";
import { CORRECT, UNDECIDED } from "./services/correct.ts";
import { serviceWorld } from "./services/world.ts";

test.each(Object.entries(CORRECT))("no alarm is raised by %s", async (name, service) => {
  const { options, says, accepts = [] } = service;
  const report = await simulate(serviceWorld(name, options), { runs: 10, accepts });

  expect(report).toMatchObject({ verdict: "nothing-found", reason: null, vacuity: [] });
  expect(report.assumptions.join()).toContain(says ?? "or at redis or api.test");
  expect(report.refused).toBeUndefined();
});

test.each(Object.entries(UNDECIDED))(
  "a question stays open with %s",
  async (name, { says, options }) => {
    const report = await simulate(serviceWorld(name, options), { runs: 10 });

    expect(report).toMatchObject({ reason: null, vacuity: [] });
    expect(report.refused).toContainEqual(
      expect.objectContaining({ conclusion: "incomplete", text: expect.stringContaining(says!) }),
    );
  },
);
