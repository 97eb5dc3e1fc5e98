import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, it } from "vitest";
import { conform } from "../../checks/index.ts";
import { implementations } from "../../impl/index.ts";
import { catalogue } from "../../models/index.ts";
import type { Scenario } from "../../models/language/protocol.ts";
import { root } from "../cli/strategos.ts";
import { isNightly, runs } from "../support/tiers.ts";

const folder = join(root, "impl/adapters");
/** The adapter files. Files in deeper folders are helpers of the adapter with the folder's name. */
const adapters = readdirSync(folder, { encoding: "utf8", recursive: true })
  .filter((file) => /^[\w-]+\/[\w-]+\.ts$/.test(file))
  .map((file) => [basename(file, ".ts"), join(folder, file)] as const);

const statesOf = ({ expect: expected }: Scenario): number =>
  expected?.verdict === "holds-within-bounds" ? (expected.states ?? 0) : 0;

describe("the bundled implementations", () => {
  it("are exactly the adapter files, each registered under its file name", async () => {
    expect(Object.keys(implementations).toSorted()).toEqual(
      adapters.map(([name]) => name).toSorted(),
    );
    for (const [name, file] of adapters)
      expect(implementations[name], name).toBe((await import(file)).default);
  });

  it.for(Object.entries(implementations))("conform to the model %s", async ([name, adapter]) => {
    const model = catalogue.find((known) => known.name === name);
    expect(Object.keys(adapter.roles)).toEqual(Object.keys(model!.vocabulary.roles));
    // Skip scenarios with the vote-counting reduction: conformance tests deliver votes singly,
    // which takes far more states.
    const scenario = Object.keys(model!.scenarios).find(
      (candidate) =>
        !isNightly(model!, { scenario: candidate }) &&
        !model!.scenarios[candidate]!.countsVotes &&
        statesOf(model!.scenarios[candidate]!) <= runs({ usual: 50_000, nightly: Infinity }),
    );
    const { verdict } = await conform(model!, adapter, { scenario: scenario! });
    expect(verdict).toBe("conforms-within-bounds");
  });
});
