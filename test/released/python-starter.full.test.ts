/** `init --consensus --python` copies its adapter into a project, where no upgrade replaces it. */
import { expect, it } from "vitest";
import { strategos } from "../cli/strategos.ts";
import { storedProject } from "./stored-project.ts";

it("the Python starter of commit 03b9b629 elects a leader and commits, once it answers version 2", async () => {
  const command = "simulate raft.world.js --replay 1 --duration 600 --step-timeout 120s --json";
  const { out } = await strategos(command.split(" "), { cwd: storedProject("03b9b629/python") });

  expect(JSON.parse(out)).toMatchObject({
    verdict: "nothing-found",
    problem: null,
    coverage: { consensus: { elections: 1, commits: expect.toSatisfy((count) => count > 0) } },
  });
});
