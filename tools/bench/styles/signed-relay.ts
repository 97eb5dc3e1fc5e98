/**
 * A publisher signs each release, and mirrors relay the newest release that they know to each other.
 * A traitor among the mirrors may replay old releases and sign its own.
 * A loyal mirror still serves only what the publisher has released, and never goes back to an older version.
 */
import {
  always,
  alwaysStep,
  become,
  int,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Release = signed({ version: int(1, "versions") });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ mirrors: int(2, 4), traitors: int(0, 1), versions: int(1, 8) }),
  roles: {
    publisher: { state: S.Struct({ version: int(0, "versions") }), requests: { Publish: {} } },
    mirror: {
      state: S.Struct({ release: S.NullOr(Release) }),
      receives: { Offer: { release: Release } },
    },
  },
});

const publisher = rules.publisher({
  Publish: (node, _, { self, nodes, parameters }) => {
    if (node.version === parameters.versions) return null;
    const version = node.version + 1;
    return become({ version }, to(nodes.mirror, "Offer", { release: { version, by: self } }));
  },
});

const mirror = rules.mirror({
  Offer: (node, { release }, { nodes, peers }) => {
    if (release.by !== nodes.publisher[0] || release.version <= (node.release?.version ?? 0))
      return become(node);
    return become({ release }, to(peers, "Offer", { release }));
  },
});

const served = observe({
  publisher: ({ version }) => version,
  mirror: ({ release }) => release?.version ?? 0,
});
const current = observe({
  mirror: ({ release }, { parameters }) => release?.version === parameters.versions,
});

export default model({
  name: "signed-relay",
  population: ({ mirrors }) => ({ publisher: 1, mirror: mirrors }),
  traitors: { mirror: "traitors" },
  initial: { publisher: () => [become({ version: 0 })], mirror: () => [become({ release: null })] },
  rules: { publisher, mirror },
  properties: {
    authentic: always(served, ({ publisher, mirror }) =>
      mirror.every((version) => version <= publisher[0]!),
    ),
    "no-rollback": alwaysStep(served, (before, after) =>
      after.mirror.every((version, index) => version >= before.mirror[index]!),
    ),
    "all-current": sometimes(current, ({ mirror }) => mirror.every(Boolean)),
  },
  scenarios: {
    tiny: { parameters: { mirrors: 3, traitors: 1, versions: 2 } },
    small: { parameters: { mirrors: 3, traitors: 1, versions: 3 } },
    full: { parameters: { mirrors: 3, traitors: 1, versions: 4 } },
  },
});
