import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  become,
  int,
  Schema as S,
  temporal,
  vocabulary,
} from "../../../models/language/protocol.ts";

const [HUB, ROAD, BAD, END] = [0, 9, 13, 14];

const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    walker: { state: S.Struct({ place: int(HUB, END) }), requests: { Go: { to: int(HUB, END) } } },
    idle: { state: S.Struct({}) },
  },
});
const places = observe({ walker: ({ place }) => place });
const at =
  (place: number) =>
  ({ walker }: { walker: readonly number[] }) =>
    walker[0] === place;

/** Spokes lead from the hub and back to it. The last spoke begins a one-way road. */
const isEdge = (from: number, to: number): boolean =>
  from === HUB ? to > HUB && to <= ROAD : to === (from < ROAD ? HUB : from + 1);

/** A tour of four spokes violates the formula after 7 steps, and the road after 5. */
const walk = (onRoad: () => void) =>
  model({
    name: "walk",
    source: "a test",
    population: () => ({ walker: 1, idle: 2 }),
    initial: { walker: () => [become({ place: HUB })], idle: () => [become({})] },
    rules: {
      walker: {
        Go: ({ place }, { to }) => {
          if (place > ROAD) onRoad();
          return isEdge(place, to) ? become({ place: to }) : null;
        },
      },
      idle: {},
    },
    properties: {
      stays: temporal(places, "!(<>a && <>b && <>c && <>d) && []!bad", {
        a: at(1),
        b: at(2),
        c: at(3),
        d: at(4),
        bad: at(BAD),
      }),
    },
    scenarios: { only: { parameters: {}, symmetric: true } },
  });

it("finds a shortest trace if the search without symmetry completes after an interrupt", async () => {
  const interrupt = new AbortController();
  const interrupted = walk(() => {
    if (interrupt.signal.aborted) return;
    interrupt.abort();
    // The search reads the signal only when its time slice ends.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  });
  const { counterexample } = await check(interrupted, { signal: interrupt.signal });
  expect(counterexample).toMatchObject({ length: 5, minimal: true });
});
