/** The checker's own work around a rule, such as a restart, is no use of a version. */
import { expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import {
  always,
  become,
  Schema as S,
  signed,
  StoreVersion,
  vocabulary,
} from "../../../models/language/protocol.ts";

const state = S.Struct({ last: StoreVersion, isFine: S.Boolean });
type Writer = typeof state.Type;

const { model, observe, stores, to } = vocabulary({
  parameters: S.Struct({}),
  stores: { store: { key: S.Literal("k"), value: S.Literal(1) } },
  roles: {
    writer: {
      state,
      durable: ["last"],
      receives: { Claim: { claim: signed({ version: StoreVersion }) } },
    },
  },
});
const write = () => stores.store.write("k", 1);

/** A node writes forever, and passes each version to itself in a signed message. */
const writer = (restart?: (node: Writer) => Writer) =>
  model({
    name: "writer",
    source: "a test",
    population: () => ({ writer: 1 }),
    initial: { store: () => [], writer: () => [become({ last: 0, isFine: true }, write())] },
    rules: {
      writer: {
        Written: (node, { version }, { self }) =>
          become(node, to(self, "Claim", { claim: { version, by: self } })),
        Claim: (node, { claim }) => become({ ...node, last: claim.version }, write()),
        ...(restart && { Restart: (node: Writer) => become(restart(node), write()) }),
      },
    },
    properties: {
      fine: always(observe({ writer: (node) => node.isFine }), (seen) => seen.writer[0]!),
    },
    scenarios: { one: { parameters: {}, faults: { crash: 1, restart: 1 } } },
  });

const OPTIONS = { maxStates: 300 };

it.for([undefined, (node: Writer) => node])(
  "normalises a version that is durable and signed (%#)",
  async (restart) => {
    const report = await check(writer(restart), OPTIONS);
    expect(report).toMatchObject({ verdict: "holds-within-bounds", normalisedVersions: true });
    expect(report.assumptions).toBeUndefined();
  },
);

it("does not normalise a version with which a restart computes", async () => {
  const report = await check(
    writer((node) => ({ ...node, isFine: node.last !== 4321 })),
    OPTIONS,
  );
  expect(report.verdict).toBe("budget-exceeded");
  expect(report.fallbacks?.[0]?.reason).toMatch(/^writer\.Restart depends on the number/);
});
