/** Guided simulation on the catalogue: the bugs that it finds, and that it is deterministic. */
import { describe, expect, it } from "vitest";
import { bugsOf } from "../../../tools/bench/simulate.ts";
import { NoveltyScheduler } from "../../../checks/analyses/simulate/guided/novelty-scheduler.ts";
import { GuidedSearch } from "../../../checks/analyses/simulate/guided/search.ts";
import { GuidedSearcher } from "../../../checks/analyses/simulate/guided/searcher.ts";
import { Random } from "../../../checks/base/random.ts";
import { follow, replay, simulate } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { catalogue } from "../../../models/index.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { runs } from "../../support/tiers.ts";

const named = (name: string): Model => catalogue.find((entry) => entry.name === name)!;

/** All liveness bugs, and one safety bug for each feature of models. */
const BUGS: readonly (readonly [model: string, bug: string])[] = [
  ...catalogue.flatMap((model) =>
    bugsOf(model, "liveness").map((bug) => [model.name, bug] as const),
  ),
  ["raft", "figure-8"],
  ["zab", "never-truncates"],
  ["raft-atomic", "compares-length-only"],
  ["pbft", "commits-too-few"],
  ["fast-leader-election", "does-not-ask-the-leader"],
  ...["oral-messages", "signed-messages"].map(
    (name) => [name, bugsOf(named(name), "safety")[0]!] as const,
  ),
];

describe("guided simulation", () => {
  it.each(BUGS)("finds in %s the bug %s, with a short trace that replays", async (name, bug) => {
    const model = named(name);
    const { breaks: property, length } = model.bugs[bug]!;
    const report = await simulate(model, { bug, guided: true });
    expect(report).toMatchObject({ verdict: "violated", property });
    const counterexample = report.counterexample!;
    expect(replay(model, { ...report, counterexample }).outcome).toBe("violates");
    expect(follow(model, counterexample.path!, { bug })).toMatchObject({
      outcome: "violates",
      property,
    });
    if (model.vocabulary.synchronous !== true)
      expect(counterexample.length).toBeLessThanOrEqual(2 * length! + 2);
  });
});

describe("a guided search", () => {
  const limits = { timeout: Infinity, maxMemory: Infinity };
  const names = runs({
    usual: ["pbft", "raft-atomic", "signed-messages", "presumed-abort"],
    nightly: catalogue.map(({ name }) => name),
  });

  it.each(names)("of %s does not depend on what the memos hold", async (name) => {
    const instance = instanceOf(named(name), {});
    const options = { seed: 1, runs: 150, steps: 100 };
    const [cold, warm] = [
      new GuidedSearcher(instance, options),
      new GuidedSearcher(instance, options),
    ];
    const { explorer } = warm.schedulers;
    const scheduler = new NoveltyScheduler(explorer, new Random(2));
    const other = new GuidedSearch(explorer, scheduler, options.steps);
    while (other.schedules < options.runs) other.play();
    expect(await warm.search(0, limits)).toEqual(await cold.search(0, limits));
  });
});
