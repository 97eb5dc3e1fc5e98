/** Type-level tests of strong fairness, `forEach` and premises: expected compile errors. */
import {
  alwaysPossible,
  become,
  eventuallyAlways,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const { forEach, model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { lamp: { state: S.Struct({ on: S.Boolean }), timers: { Flip: {} } } },
});
const lit = observe({ lamp: ({ on }) => on });
const stays = eventuallyAlways(lit, ({ lamp: [own] }) => own === true);

model({
  name: "lamps",
  source: "Nobody 2001",
  population: () => ({ lamp: 2 }),
  initial: { lamp: () => [become({ on: false })] },
  rules: { lamp: rules.lamp({ Flip: ({ on }) => become({ on: !on }) }) },
  properties: {
    stays: forEach("lamp", stays),
    // @ts-expect-error: there is no such role
    misspelt: forEach("lump", stays),
    possible: alwaysPossible(
      lit,
      ({ lamp }) => lamp.includes(false),
      // @ts-expect-error: the goal sees the same observation
      ({ lump }) => lump.includes(true),
    ),
  },
  scenarios: {
    right: { parameters: {}, stronglyFair: ["Flip"] },
  },
});
