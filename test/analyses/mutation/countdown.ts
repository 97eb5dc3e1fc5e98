/** A node that needs two ticks but gets only one, so that its liveness property is out of reach. */
import {
  become,
  eventually,
  int,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { clock: { state: S.Struct({ left: int(0, 2) }), timers: { Tick: {} } } },
});

const clock = rules.clock({ Tick: ({ left }) => become({ left: left === 2 ? 1 : 0 }) });
const left = observe({ clock: (node) => node.left });

export default model({
  name: "countdown",
  source: "a test",
  population: () => ({ clock: 1 }),
  initial: { clock: () => [become({ left: 2 })] },
  rules: { clock },
  properties: { ends: eventually(left, (seen) => seen.clock.includes(0)) },
  scenarios: { one: { parameters: {}, limits: { Tick: 1 }, outOfReach: ["ends"] } },
});
