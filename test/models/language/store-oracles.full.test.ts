import { describe, expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import type { Operation } from "../../../checks/histories/linearizability/history.ts";
import { runs } from "../../support/tiers.ts";
import {
  applied,
  type Call,
  type Case,
  CELLS,
  type Observation,
  observedOfServer,
  observedOfStore,
  randomPrograms,
} from "./store-programs.ts";

const seeds = (count: number) => Array.from({ length: count }, (_, at) => at + 1);
const compareOf = (seed: number) => (seed % 2 === 0 ? "value" : "version");

describe("the clients of a store", () => {
  it.for(seeds(runs({ usual: 60, nightly: 300 })))(
    "see what those of a server see: seed %i",
    async (seed) => {
      const random = new Random(seed);
      const given: Case = {
        programs: randomPrograms(random, 3, 2),
        compare: compareOf(seed),
        lost: seed % 3,
        stale: (seed + 1) % 3 === 0 ? 0 : 1 + random.below(2),
        behind: 1 + random.below(3),
      };
      expect(await observedOfStore(given)).toEqual(await observedOfServer(given));
    },
  );
});

/** A call whose reply is `Failed` stays pending. */
const operationsOf = ({ programs }: Case, { client, history }: Observation) =>
  programs.flatMap((calls, index) => {
    const times = history!.flatMap((one, time) => (one === index ? [time] : []));
    return calls.map((call, at): Operation => {
      const answer = client[index]![at]!;
      const end = answer === "Failed" ? null : times[2 * at + 1]!;
      const made = { client: `${index}.${at}`, start: times[2 * at]!, end, key: `${call.key}` };
      return {
        ...made,
        call: { do: "call", value: call },
        answer: end === null ? undefined : answer,
        line: made.start,
      };
    });
  });

/** The history checker's verdicts on all complete histories. */
const verdictsOf = async (given: Case): Promise<readonly string[]> => {
  const object = {
    initial: null,
    apply: (cell: (typeof CELLS)[number] | null, { value }: { value: Call }) =>
      applied(given.compare, cell ?? CELLS[value.key]!, value),
  };
  const verdicts = new Set<string>();
  for (const text of await observedOfStore(given, true)) {
    const seen = JSON.parse(text) as Observation;
    if (seen.client.flat().length === given.programs.flat().length)
      verdicts.add((await checkHistory(operationsOf(given, seen), { object })).verdict);
  }
  return [...verdicts].toSorted();
};

describe("the histories of a store", () => {
  it.for(seeds(runs({ usual: 12, nightly: 60 })))(
    "are linearizable with lost replies: seed %i",
    async (seed) => {
      const programs = randomPrograms(new Random(seed), 2, 2);
      const given: Case = { programs, compare: compareOf(seed), lost: 1, stale: 0, behind: 1 };
      expect(await verdictsOf(given)).toEqual(["yes"]);
    },
  );

  it("are not all linearizable with a stale read", async () => {
    const call = { key: 0, value: 2, expected: 1 };
    const programs = [[{ ...call, do: "write" }], [{ ...call, do: "read" }]] as const;
    const given: Case = { programs, compare: "version", lost: 0, stale: 1, behind: 1 };
    expect(await verdictsOf(given)).toEqual(["no", "yes"]);
  });
});
