/** `split-brain` on elections whose two leaders only some cuts show. */
import { describe, expect, it } from "vitest";
import {
  manySidedPartitions,
  twoSidedPartitions,
} from "../../../checks/analyses/compare/partitions.ts";
import type { RunCheck } from "../../../checks/analyses/compare/run-check.ts";
import { checkSplitBrain } from "../../../checks/analyses/compare/split-brain.ts";
import { check } from "../../../checks/index.ts";
import {
  partitionResultsOf,
  leadersText,
} from "../../../checks/reports/compare/split-brain-text.ts";
import {
  add,
  become,
  type Context,
  empty,
  int,
  NodeId,
  Peer,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Node = S.Struct({ leads: S.Boolean, silent: S.ReadonlySet(NodeId) });
type Node = typeof Node.Type;

const { model } = vocabulary({
  parameters: S.Struct({ nodes: int(3, 5) }),
  roles: { node: { state: Node, timers: { Silent: { peer: Peer } }, requests: { Lead: {} } } },
});

interface Variant {
  /** Whether a node may lead, given the peers that it does not reach. */
  readonly mayLead: (silent: Node["silent"], context: Context) => boolean;
  readonly firstLeads?: boolean;
  readonly runCheck?: RunCheck;
}

const columnsFor = async ({ mayLead, firstLeads = false, runCheck = check }: Variant) => {
  const toy = model({
    name: "toy",
    source: "a test",
    population: ({ nodes }) => ({ node: nodes }),
    initial: {
      node: ({ self }) => [become({ leads: firstLeads && self === "node1", silent: empty })],
    },
    rules: {
      node: {
        Silent: (node, { peer }) => become({ ...node, silent: add(node.silent, peer) }),
        Lead: (node, _, context) =>
          mayLead(node.silent, context) ? become({ ...node, leads: true }) : null,
      },
    },
    properties: {},
    scenarios: {},
  });
  const election = {
    model: "toy",
    because: "",
    leads: { node: ({ leads }: Node) => leads },
    among: (nodes: number) => ({ parameters: { nodes }, silence: ["Silent"] }),
  };
  return partitionResultsOf(await checkSplitBrain(toy, election, runCheck));
};

const isAlone: Variant["mayLead"] = (silent, { peers }) => silent.size === peers.length;

it("the cuts are all partitions into several sides, each once", () => {
  const counts = [3, 4, 5].map((size) => {
    const nodes = ["a", "b", "c", "d", "e"].slice(0, size);
    const larger = [2, 3, 4].filter((near) => near < size && 2 * near >= size);
    const all = [
      ...larger.flatMap((near) => twoSidedPartitions(nodes, near)),
      ...manySidedPartitions(nodes),
    ];
    for (const sides of all) expect(sides.flat().toSorted()).toEqual(nodes);
    return [all.length, new Set(all.map((sides) => sides.map(String).toSorted().join("|"))).size];
  });
  // The Bell numbers, less the partition with one side.
  expect(counts).toEqual([4, 14, 51].map((count) => [count, count]));
});

it("a split brain that needs three sides is found, with one search for equivalent cuts", async () => {
  const columns = await columnsFor({ mayLead: isAlone });
  expect(columns.map(leadersText)).toEqual(["one", "none", "one", "none", "one", "two"]);
  for (const { sides, leaders } of columns.at(-1)!.cuts)
    expect(leaders).toBe(Math.min(2, sides.filter(({ length }) => length === 1).length));
  expect(columns[3]!.cuts.filter(({ bySymmetry }) => !bySymmetry)).toHaveLength(1);
});

describe("in full", () => {
  it.each<[string, Variant, readonly (number | null)[]]>([
    ["initial states", { mayLead: isAlone, firstLeads: true }, [2, 2, 1]],
    ["rules", { mayLead: (silent, at) => at.self === "node1" && isAlone(silent, at) }, [0, 0, 1]],
  ])("no cut is skipped if %s distinguish the nodes", async (_, variant, expected) => {
    const columns = await columnsFor(variant);
    expect(columns[0]!.cuts.map(({ leaders }) => leaders)).toEqual(expected);
    expect(columns[0]!.cuts.map(({ bySymmetry }) => bySymmetry)).toEqual([false, false, false]);
  });

  it("two leaders on one side are no split brain, and hide none", async () => {
    const [onOneSide] = await columnsFor({
      mayLead: (silent, { self }) => self !== "node3" && silent.size === 0,
    });
    expect(onOneSide!.cuts.map(leadersText)).toEqual(["two on one side", "two", "two"]);
    // The first two lead at once, and the third only after it has lost both.
    const [hidden] = await columnsFor({
      mayLead: (silent, context) => context.self !== "node3" || isAlone(silent, context),
    });
    expect(hidden!.cuts.map(leadersText)).toEqual(["two", "two", "two"]);
    expect(hidden!.run!.steps.map(({ node }) => node)).toContain("node3");
  });

  it("a cut that was not decided makes its column unknown, and stands for no other", async () => {
    const runCheck: RunCheck = (variant, options) => {
      const isStopped = variant.scenarios["2-and-1"]?.apart?.[0] === "node3";
      return check(variant, { ...options, ...(isStopped && { signal: AbortSignal.abort() }) });
    };
    const [first] = await columnsFor({ mayLead: isAlone, runCheck });
    expect([first!, ...first!.cuts].map(leadersText)).toEqual(["unknown", "unknown", "one", "one"]);
    expect(first!.cuts.map(({ bySymmetry }) => bySymmetry)).toEqual([false, false, true]);
  });
});
