/**
 * Tests signed values: no node can forge a signature, and traitors relay only signatures that one
 * of them has received.
 */
import { describe, expect, it } from "vitest";
import { CannotHappen } from "../../../checks/base/errors.ts";
import { host } from "../../../checks/base/host/host.ts";
import { CheckingSearch } from "../../../checks/engine/search/checking-search.ts";
import { check } from "../../../checks/index.ts";
import { Signatures } from "../../../checks/model/byzantine/signatures.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import { type Instance, instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import { domainOf } from "../../../checks/model/schema/domain.ts";
import { print } from "../../../checks/model/schema/print.ts";
import { shapeOf } from "../../../checks/model/schema/read.ts";
import type { Action } from "../../../checks/semantics/actions.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { Impossible, type GlobalState } from "../../../checks/semantics/interpreter/world.ts";
import { RoundRun } from "../../../checks/semantics/rounds/run.ts";
import { recordedOf, type Trace } from "../../../checks/semantics/traces/recorded.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import {
  always,
  certificate,
  int,
  mixedCertificate,
  NodeId,
  Schema as S,
  signed,
  sometimes,
} from "../../../models/language/protocol.ts";
import signedMessages from "../../../models/traitors/signed-messages.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { runs } from "../../support/tiers.ts";
import { type Election, election, observe, seals } from "./signed-toys.ts";

const NONE = { maxStates: Infinity, maxDepth: Infinity, maxMemory: Infinity, timeout: Infinity };

const proved = observe({ voter: ({ proved }) => proved });
const never = {
  never: always(proved, ({ voter }) => voter.every((values) => !values.has(0))),
};

const outcomes = {
  ...never,
  proved: sometimes(proved, ({ voter }) => voter.every((values) => values.has(1))),
  divided: sometimes(observe({ voter: ({ isDivided }) => isDivided }), ({ voter }) =>
    voter.every(Boolean),
  ),
};

/** Returns the combinations of loyal nodes' states that the search reaches. */
const found = async (instance: Instance): Promise<ReadonlySet<string>> => {
  const search = new CheckingSearch(instance, propertiesOf(instance, [], true), NONE, host);
  await search.run({});
  const { cells, steps } = search.tables;
  const states = new Set<string>();
  for (let row = 0; row < search.found.size; row++) {
    const columns = search.found.columns(row);
    const loyal = cells.map((table, node) =>
      table.isStateless(table.coalition(columns[node]!))
        ? "traitor"
        : print(steps.state(node, table.local(columns[node]!))),
    );
    states.add(loyal.join());
  }
  return states;
};

/**
 * Test oracle: returns the reachable combinations of loyal nodes' states by trying every message of
 * the schema, regardless of signer.
 */
const tried = (instance: Instance, traitor: number): ReadonlySet<string> => {
  const interpreter = new Interpreter(instance, false);
  const outcomes = initialOutcomes(instance).map(([first]) => first!);
  const states = new Set<string>();
  const seen = new Set<string>();
  const open: GlobalState[] = [];
  const lies = instance.nodes.flatMap(({ index, receives }) =>
    receives.flatMap(({ shape }, tag) =>
      domainOf(shape, instance.setting.everyone).flatMap((payload) =>
        index === traitor ? [] : [interpreter.envelopes.intern(traitor, index, tag, payload)],
      ),
    ),
  );
  const visit = (world: GlobalState): void => {
    const loyal = world.states.map((state, node) => (node === traitor ? "traitor" : print(state)));
    const inboxes = world.inboxes.map((inbox) => [...inbox].join());
    const key = [loyal, inboxes, [...world.known.keys()].toSorted()].join("|");
    if (seen.has(key)) return;
    seen.add(key);
    states.add(loyal.join());
    open.push(world);
  };
  visit(interpreter.start(outcomes, [traitor]));
  const actions = instance.nodes.flatMap(({ index: node, inputs }): readonly Action[] => [
    { kind: "crash", node, subject: 0 },
    ...inputs.map(({ kind }, subject) => ({ kind, node, subject })),
  ]);
  const said = lies.map((subject): Action => {
    return { kind: "deliver", node: interpreter.envelopes.receiver(subject), subject };
  });
  for (const world of open)
    for (const action of [...interpreter.enabled.faultFree(world), ...actions, ...said])
      try {
        visit(interpreter.take(world, action).world);
      } catch (error) {
        if (!(error instanceof Impossible)) throw error;
      }
  return states;
};

const ELECTION = { nodes: 3, traitors: 1, needed: 2, limits: { Cast: 1 } };

describe("traitors", () => {
  const elections: readonly Partial<Election>[] = [
    { countsOnly: true },
    // Traitors must keep their collected signatures when a crash resets a node's links.
    { faults: { crash: 1, restart: 1 }, resetsLinks: true },
  ];
  it.each(elections.slice(0, runs({ usual: 1, nightly: 2 })))(
    "reach the same states as a brute-force attempt of every message: %o",
    async (scenario) => {
      const instance = instanceOf(election({ ...ELECTION, ...scenario }), {});
      const ofFirst = [...(await found(instance))].filter((state) => state.startsWith("traitor"));
      expect(new Set(ofFirst)).toEqual(tried(instance, 0));
    },
  );

  it("cannot forge a certificate without a quorum of signers", async () => {
    const verdicts = [2, 3].map(async (needed) => {
      const { verdict } = await check(
        election({ nodes: 4, traitors: 2, needed, limits: { Cast: 0 }, properties: never }),
      );
      return verdict;
    });
    expect(await Promise.all(verdicts)).toEqual(["violated", "holds-within-bounds"]);
  });

  it("can send a certificate with no signers, as loyal nodes can", async () => {
    const scenario = { ...ELECTION, limits: { Cast: 0 }, properties: never };
    const [usual, trusting] = [false, true].map((believesNobody) =>
      check(election({ ...scenario, believesNobody })),
    );
    expect([(await usual!).verdict, (await trusting!).verdict]).toEqual([
      "holds-within-bounds",
      "violated",
    ]);
  });

  it("give the same verdict with symmetry reduction", async () => {
    const [all, some] = await Promise.all(
      [{}, { symmetric: true as const }].map((scenario) =>
        check(election({ ...ELECTION, ...scenario, properties: never })),
      ),
    );
    expect([all!.verdict, some!.verdict]).toEqual(["holds-within-bounds", "holds-within-bounds"]);
    expect(some!.states).toBeLessThan(all!.states / 4);
  });
});

describe("a loyal node", () => {
  it("cannot sign for another node", async () => {
    const { verdict, problem } = await check(
      election({ ...ELECTION, named: (voters, self) => new Set([...voters, self]), limits: {} }),
    );
    expect(verdict).toBe("holds-within-bounds");
    expect(problem).toBeNull();
    const forged = await check(
      election({ ...ELECTION, named: () => new Set(["voter1", "voter2"] as NodeId[]) }),
    );
    expect(forged.verdict).toBe("invalid-model");
    expect(forged.problem?.message).toMatch(
      /^voter\d forges a signature: it has no signature of voter\d on {value: \d, by: voter\d}/,
    );
  });
});

describe("signed values", () => {
  it.each([2, 1, 3])(
    "give the same results when a quorum of %d is counted in one step",
    async (needed) => {
      const [counted, delivered] = await Promise.all(
        [{ countsVotes: true as const }, {}].map(async (counting) => {
          const scenario = { ...ELECTION, limits: { Cast: 2 }, needed, ...counting };
          const { properties } = await check(election({ ...scenario, properties: outcomes }), {
            goOn: true,
          });
          return properties.map(({ name, status }) => [name, status]);
        }),
      );
      expect(counted).toEqual(delivered);
    },
  );

  it("are rejected in a certificate whose schema is not declared with signed()", () => {
    const plain = certificate(S.Struct({ value: int(0, 1), by: NodeId }) as never);
    expect(() => shapeOf(plain, {})).toThrow(
      "a certificate of a schema not built with signed(...)",
    );
  });

  it("need a distinct signer for each content of a mixed certificate", () => {
    const Choice = signed({ value: int(0, 2) });
    const shape = shapeOf(mixedCertificate(Choice, 3), {});
    const signatures = new Signatures([shape], ["liar", "one", "other"]);
    const canMake = (...values: readonly number[]): boolean => {
      const value = new Set(values.map((item) => ({ value: item })));
      const [certificate] = signatures.within(shape, value);
      const loyal = ["one", "other"].flatMap((by) =>
        signatures.within(shapeOf(Choice, {}), { value: 2, by }),
      );
      const has = new Set(loyal.map(signatures.keyOf));
      return signatures.canMake(
        certificate!,
        (id) => id === "liar",
        (key) => has.has(key),
      );
    };
    expect([canMake(2), canMake(1, 2), canMake(0, 1, 2), canMake(1)]).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });

  it("may be stored by all participants of the joint step that signs them", async () => {
    const { verdict, states } = await check(seals);
    expect([verdict, states]).toEqual(["holds-within-bounds", 4]);
  });
});

describe("traitors in synchronous rounds", () => {
  it("reach every state that random validly signed messages reach", async () => {
    const instance = instanceOf(signedMessages, {});
    const ends = await found(instance);
    const random = prngOf(1, 1);
    const { shape } = instance.nodes[1]!.receives[0]!;
    const payloads = domainOf(shape, instance.setting.everyone) as readonly object[];
    let runs = 0;
    for (let n = 0; n < 3_000; n++) {
      const from = random.below(3);
      const links = [1, 2].flatMap((round) => [1, 2].map((to) => ({ round, from, to, tag: 0 })));
      const said = random
        .some(links, 0.5)
        .map((link) => ({ ...link, payload: random.pick(payloads) }));
      const outcomes = initialOutcomes(instance).map((some) => random.pick(some));
      const run = new RoundRun(instance, { traitors: [from], outcomes, said });
      try {
        run.run(20);
      } catch (error) {
        if (error instanceof CannotHappen) continue;
        throw error;
      }
      const states = run.states.map((state, node) => (node === from ? "traitor" : print(state)));
      expect(ends).toContain(states.join());
      runs++;
    }
    expect(runs).toBeGreaterThan(500);
  });

  it("cannot send a forged signature in a replayed trace", async () => {
    const report = await check(signedMessages, { bug: "believes-whoever-signs" });
    const text = JSON.stringify(recordedOf(report, ["ic2"]));
    const forged = text.replace(/"by":\["lieutenant\d"\]/, '"by":["commander"]');
    expect(forged).not.toBe(text);
    expect(replayTrace(signedMessages, JSON.parse(text) as Trace).outcome).toBe("violates");
    expect(() => replayTrace(signedMessages, JSON.parse(forged) as Trace)).toThrow(
      "no traitor has the signature of commander",
    );
  });
});
