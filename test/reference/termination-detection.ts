/**
 * Termination detection in a ring of three nodes, to compare temporal formulas with TLC.
 *
 * Source    Dijkstra, Feijen & van Gasteren, EWD840 (1983), as in TLA+ Examples,
 *           specifications/ewd840. Its manifest has the 302 states; EWD840.tla says that
 *           `FalseLiveness` fails, and SyncTerminationDetection.tla has `Quiescence`.
 * Network   none: the ring is one node, and a message wakes its receiver at once.
 * Left out  Other sizes.
 */
import {
  become,
  int,
  list,
  Schema as S,
  temporal,
  vocabulary,
} from "../../models/language/protocol.ts";

const Place = int(0, 2);
const Ring = S.Struct({
  active: list(S.Boolean, 3),
  black: list(S.Boolean, 3),
  token: Place,
  isTokenBlack: S.Boolean,
});
type Ring = typeof Ring.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    ring: {
      state: Ring,
      timers: { PassToken: {} },
      requests: { Wake: { by: Place, whom: Place }, Rest: { who: Place } },
    },
  },
});

const ring = rules.ring({
  PassToken: ({ active, black, token, isTokenBlack }) => {
    const isStained = isTokenBlack || black[token]!;
    const passed = { active, black: black.with(token, false) };
    if (token === 0) return isStained ? become({ ...passed, token: 2, isTokenBlack: false }) : null;
    return isStained || !active[token]
      ? become({ ...passed, token: token - 1, isTokenBlack: isStained })
      : null;
  },
  Wake: (node, { by, whom }) =>
    node.active[by] && by !== whom
      ? become({
          ...node,
          active: node.active.with(whom, true),
          black: node.black.with(by, node.black[by]! || whom > by),
        })
      : null,
  Rest: (node, { who }) =>
    node.active[who] ? become({ ...node, active: node.active.with(who, false) }) : null,
});

const whole = observe({ ring: (node) => node });
const test =
  (holds: (node: Ring) => boolean) =>
  (seen: { readonly ring: readonly Ring[] }): boolean =>
    seen.ring.every(holds);
const idle = (at: number) => test(({ active }) => !active[at]);
const terminated = test(({ active }) => !active.includes(true));
const detected = test(
  ({ active, black, token, isTokenBlack }) =>
    token === 0 && !isTokenBlack && !black[0] && !active[0],
);

const FLAGS = Array.from({ length: 8 }, (_, bits) => [1, 2, 4].map((bit) => (bits & bit) !== 0));

export default model({
  name: "termination-detection",
  source: "EWD840",
  population: () => ({ ring: 1 }),
  initial: {
    ring: () =>
      FLAGS.flatMap((active) =>
        FLAGS.flatMap((black) =>
          [0, 1, 2].map((token) => become({ active, black, token, isTokenBlack: true })),
        ),
      ),
  },
  rules: { ring },
  properties: {
    liveness: temporal(whole, "terminated ~> detected", { terminated, detected }),
    quiescence: temporal(whole, "[](terminated => []terminated)", { terminated }),
    "false-liveness": temporal(whole, "[]<>idle0 && []<>idle1 && []<>idle2 ~> detected", {
      idle0: idle(0),
      idle1: idle(1),
      idle2: idle(2),
      detected,
    }),
  },
  scenarios: {
    three: {
      parameters: {},
      unfair: ["Wake", "Rest"],
      expect: { verdict: "violated", property: "false-liveness" },
    },
  },
});
