/** Metamorphic laws of the modelling language: equivalent formulations get the same verdict. */
import { strict as assert } from "node:assert";
import * as language from "../../models/language/protocol.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  type Model,
  put,
  Schema as S,
} from "../../models/language/protocol.ts";
import { law } from "./law.ts";
import { checked, expectSameStatuses, reference, varied } from "./outcome.ts";
import type { Any } from "./table-models.ts";

/** Builds a model with one scenario. `partsOf` receives the builders for its declared roles. */
const modelWith = (declared: object, partsOf: (words: Any) => object): Model => {
  const words: Any = language.vocabulary({ parameters: S.Struct({}), ...declared } as Any);
  const scenarios = { one: { parameters: {} } };
  return words.model({ name: "law", source: "generated", scenarios, ...partsOf(words) });
};

const CODINGS = {
  number: { schema: int(0, 2), of: (id: number): unknown => id },
  record: { schema: S.Struct({ id: int(0, 2) }), of: (id: number) => ({ id }) },
  tuple: { schema: S.Tuple(int(0, 2)), of: (id: number) => [id] },
  set: { schema: S.ReadonlySet(int(0, 2)), of: (id: number) => new Set([id]) },
};

/** Ways to test whether a node has seen a key. `key` returns a fresh, equal value at each call. */
const LOOKUPS: Readonly<Record<string, (node: Any, key: () => unknown) => boolean>> = {
  has: ({ seen }, key) => seen.has(key()),
  "has of a copy": ({ seen }, key) => new Set(seen).has(key()),
  "has after add": (_, key) => add(empty, key()).has(key()),
  size: ({ seen }, key) => new Set([...seen, key()]).size === seen.size,
  delete: ({ seen }, key) => new Set(seen).delete(key()),
  get: ({ counts }, key) => counts.get(key()) !== undefined,
  "has of a map": ({ counts }, key) => counts.has(key()),
  put: ({ counts }, key) => put(counts, key(), 0).size === counts.size,
  set: ({ counts }, key) => new Map(counts).set(key(), 0).size === counts.size,
  "compare-and-set": ({ last }, key) =>
    language.register(last).apply(last, { do: "compare-and-set", from: key(), to: key() })!
      .answer === true,
};

const values = law({
  name: "values",
  statement: "records, tuples and sets are compared as numbers are",
  draw: (prng) => ({
    coding: prng.pick(["record", "tuple", "set"] as const),
    lookup: prng.pick(Object.keys(LOOKUPS)),
    ids: prng.some([0, 1, 2], 0.6),
    wanted: prng.below(3),
    caller: prng.pick(["rule", "observation", "predicate"]),
  }),
  test: async ({ coding, lookup, ids, wanted, caller }) => {
    const modelOf = ({ schema, of }: Any): Model => {
      const finds = (node: Any): boolean => LOOKUPS[lookup]!(node, () => of(wanted));
      const counts = S.ReadonlyMap({ key: schema, value: int(0, 1) });
      const state = S.Struct({
        seen: S.ReadonlySet(schema),
        counts,
        last: schema,
        found: S.Boolean,
      });
      const roles = { node: { state, requests: { Put: { id: int(0, 2) } } } };
      const Put = (node: Any, { id }: Any) => {
        const next = {
          seen: add(node.seen, of(id)),
          counts: put(node.counts, of(id), 1),
          last: of(id),
        };
        return ids.includes(id) ? become({ ...next, found: finds(node) }) : null;
      };
      const look = {
        rule: ({ found }: Any) => found,
        observation: finds,
        predicate: (node: Any) => node,
      };
      return modelWith({ roles }, ({ observe }) => ({
        population: () => ({ node: 1 }),
        initial: {
          node: () => [become({ seen: empty, counts: new Map(), last: of(0), found: false })],
        },
        rules: { node: { Put } },
        properties: {
          unseen: always(
            observe({ node: (look as Any)[caller] }),
            ({ node: [one] }: Any) => !(caller === "predicate" ? finds(one) : one),
          ),
        },
      }));
    };
    const [coded, plain] = [
      await checked(modelOf(CODINGS[coding])),
      await checked(modelOf(CODINGS.number)),
    ];
    assert.equal(coded.states, plain.states);
    return expectSameStatuses(coded, plain);
  },
  covers: ["violated", "holds-within-bounds"],
  quickModels: 100,
});

const certificates = law({
  name: "certificates",
  statement:
    "a certificate that names nobody equals one that does, or the verdict names the assumption",
  draw: (prng) => ({
    voters: prng.pick([2, 3]),
    made: 1 + prng.below(3),
    shown: 1 + prng.below(4),
    abstains: prng.chance(0.5),
  }),
  test: async ({ voters, made, shown, abstains }) => {
    const modelOf = (isNamed: boolean): Model => {
      const Vote = language.signed({});
      const proof = (size: string) => ({
        proof: isNamed ? language.certificate(Vote) : language.certificate(Vote, size),
      });
      const roles = {
        leader: {
          state: S.Struct({ votes: S.ReadonlySet(Vote) }),
          receives: { Vote: { vote: Vote } },
        },
        node: {
          state: S.Struct({ skipped: S.Boolean }),
          receives: { Commit: proof("made"), Skip: proof("shown") },
        },
      };
      const parameters = S.Struct({ traitors: int(1, 1), made: int(1, 4), shown: int(1, 4) });
      return modelWith({ roles, parameters }, ({ observe, to }) => ({
        traitors: "traitors",
        population: () => ({ leader: 1, node: voters }),
        initial: {
          leader: () => [become({ votes: empty })],
          node: ({ self, nodes }: Any) => [
            become(
              { skipped: false },
              ...(abstains && self === nodes.node[0]
                ? []
                : [to(nodes.leader, "Vote", { vote: { by: self } })]),
            ),
          ],
        },
        rules: {
          leader: {
            Vote: (node: Any, { vote }: Any, { nodes }: Any) => {
              const votes = add(node.votes, vote);
              const by = new Set([...votes].map((one: Any) => one.by));
              if (node.votes.size >= made) return null;
              return become(
                { votes },
                ...(by.size < made
                  ? []
                  : [to(nodes.node, "Commit", { proof: isNamed ? { by } : {} })]),
              );
            },
          },
          node: {
            Commit: () => null,
            Skip: (_: Any, { proof }: Any) =>
              isNamed && proof.by.size < shown ? null : become({ skipped: true }),
          },
        },
        properties: {
          "no-skip": always(
            observe({ leader: () => true, node: ({ skipped }: Any) => skipped }),
            ({ leader, node }: Any) => leader.length === 0 || !node.includes(true),
          ),
        },
        scenarios: { one: { parameters: { traitors: 1, made, shown } } },
      }));
    };
    const limits = { goOn: false, maxStates: Infinity };
    const [named, anonymous] = [
      await checked(modelOf(true), limits),
      await checked(modelOf(false), limits),
    ];
    if (anonymous.assumptions === undefined) return expectSameStatuses(anonymous, named);
    assert.ok(shown > made, "a smaller certificate needs no assumption");
    return ["assumed"];
  },
  covers: ["violated", "assumed"],
  quickModels: 20,
});

const clocks = law({
  name: "clocks",
  statement: "a bystander that is down, cut off or a traitor does not stop time into a plain pass",
  draw: (prng) => ({
    lease: 1 + prng.below(3),
    partners: prng.pick(["all", 2]),
    afterCrash: prng.chance(0.3),
    more: prng.pick([{ down: ["other2"] }, { apart: ["other2"] }, { parameters: { traitors: 1 } }]),
  }),
  test: async ({ lease, partners, afterCrash, more }) => {
    const roles = {
      server: { state: S.Struct({ age: int(0, 3) }) },
      other: { state: S.Struct({}) },
    };
    const parameters = S.Struct({ traitors: int(0, 1) });
    const rule = ({ age }: Any, others: Any[]) =>
      age < 3
        ? { node: become({ age: age + 1 }), partners: others.map((peer) => become(peer)) }
        : null;
    const model = modelWith({ roles, parameters }, ({ observe }) => ({
      traitors: "traitors",
      population: () => ({ server: 1, other: 2 }),
      initial: { server: () => [become({ age: 0 })], other: () => [become({})] },
      rules: { server: {}, other: {} },
      joint: {
        Tick: { role: "server", with: "other", partners: afterCrash ? "all" : partners, rule },
      },
      properties: {
        young: always(observe({ server: ({ age }: Any) => age }), ({ server }: Any) =>
          server.every((age: number) => age < lease),
        ),
      },
      scenarios: { one: { parameters: { traitors: 0 } } },
    }));
    assert.equal((await checked(model)).verdict, "violated");
    // The limit on the number of Ticks keeps the lease from expiring, so a passing verdict must
    // list the assumption that a crash stops the clock.
    const scenario = afterCrash
      ? { faults: { crash: 1 }, limits: { Tick: lease - 1 }, unused: [] }
      : more;
    const { verdict, assumptions = [] } = await checked(varied(model, scenario));
    if (verdict === "holds-within-bounds") assert.match(assumptions.join(), /Tick/);
    return [verdict];
  },
  covers: ["vacuous", "holds-within-bounds"],
  quickModels: 30,
});

const purity = law({
  name: "purity",
  statement: "a rule with hidden state is refused at whichever input it shows",
  draw: (prng) => ({
    at: prng.chance(0.02) ? 4_097 + prng.below(2_000) : prng.below(200),
    isJoint: prng.chance(0.5),
  }),
  test: async ({ at, isJoint }) => {
    let calls = 0;
    const up = ({ x }: Any) => (x > at ? null : become({ x: x === at && calls++ > 0 ? 0 : x + 1 }));
    const rule = (own: Any, [other]: Any) => {
      const node = up(own);
      return node && { node, partners: [become(other)] };
    };
    const roles = {
      node: { state: S.Struct({ x: int(0, 7_000) }), requests: { Up: {} } },
      other: { state: S.Struct({}) },
    };
    const model = modelWith({ roles }, ({ observe }) => ({
      population: () => ({ node: 1, other: 1 }),
      initial: { node: () => [become({ x: 0 })], other: () => [become({})] },
      rules: { node: { Up: isJoint ? () => null : up }, other: {} },
      ...(isJoint && { joint: { Step: { role: "node", with: "other", partners: 1, rule } } }),
      properties: { any: always(observe({ other: () => true }), () => true) },
    }));
    assert.equal(await reference(model, { maxStates: Infinity }), null);
    return [at > 4_096 ? "late" : "early"];
  },
  covers: ["early", "late"],
  quickModels: 100,
});

export const OF_LANGUAGE = [values, certificates, clocks, purity];
