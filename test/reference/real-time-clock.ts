/**
 * An hour clock with an explicit real time, to compare a violated temporal formula with TLC.
 *
 * Source    Lamport, "Specifying Systems" (2002), chapter 9, as in TLA+ Examples,
 *           SpecifyingSystems/RealTime/MCRealTimeHourClock.tla. Its manifest has a liveness
 *           failure, and no count of states.
 * Network   none.
 * Left out  Other constants: an hour has 2 seconds, give or take 1, and time ends at 5.
 */
import { become, int, Schema as S, temporal, vocabulary } from "../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    clock: {
      state: S.Struct({ hour: int(1, 12), now: int(0, 5), since: int(0, 3) }),
      requests: { Tick: {}, Wait: { until: int(0, 5) } },
    },
  },
});

const clock = rules.clock({
  Tick: (node) =>
    node.since >= 1 ? become({ ...node, hour: (node.hour % 12) + 1, since: 0 }) : null,
  Wait: ({ hour, now, since }, { until }) =>
    until > now && since + until - now <= 3
      ? become({ hour, now: until, since: since + until - now })
      : null,
});

const time = observe({ clock: ({ now }) => now });

export default model({
  name: "real-time-clock",
  source: "Lamport 2002",
  population: () => ({ clock: 1 }),
  initial: {
    clock: () =>
      Array.from({ length: 12 * 6 }, (_, at) =>
        become({ hour: 1 + Math.floor(at / 6), now: at % 6, since: 0 }),
      ),
  },
  rules: { clock },
  properties: {
    "error-temporal": temporal(time, "[](!four => <>[]!four)", {
      four: (seen) => seen.clock[0] === 4,
    }),
  },
  scenarios: {
    unfair: {
      parameters: {},
      unfair: ["Tick", "Wait"],
      expect: { verdict: "violated", property: "error-temporal" },
    },
  },
});
