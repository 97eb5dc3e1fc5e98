/** `stored/checkpoint-6` has a checkpoint of format 6, and its model. Never write it again. */
import { expect, it } from "vitest";
import { strategos } from "../cli/strategos.ts";
import { storedProject } from "./stored-project.ts";

it("a checkpoint of format 6 resumes, and reaches the counts of an uninterrupted search", async () => {
  const { status, out, err } = await strategos(
    "check claims.js --threads 1 --checkpoint checkpoint --resume --json".split(" "),
    { cwd: storedProject("checkpoint-6") },
  );

  expect(status).toBe(0);
  expect(err).toContain("resuming from 100 states");
  expect(err).not.toContain("has changed");
  expect(JSON.parse(out)).toMatchObject({
    verdict: "holds-within-bounds",
    states: 345,
    generated: 915,
    depth: 9,
  });
});
