/**
 * Liveness test models: nodes walk a given or random graph, moved by timers and client requests.
 */
import {
  alwaysPossible,
  become,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  int,
  leadsTo,
  Schema as S,
  vocabulary,
  within,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";
import type { Prng } from "../prng.ts";
import { SCENARIO } from "../names.ts";

const PLACES = 7;
const TIMERS = ["Walk", "Run", "Rest"] as const;
type Timer = (typeof TIMERS)[number];

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    walker: {
      state: S.Struct({ at: int(0, PLACES - 1) }),
      timers: { Walk: {}, Run: {}, Rest: {} },
      requests: { Call: { to: int(0, PLACES - 1) } },
      durable: ["at"],
    },
  },
});
/** The graph vertex at which each node currently is, or -1 if the node has crashed. */
export const seen = observe({ walker: ({ at }, { up }) => (up ? at : -1) });

export const isIn =
  (...places: readonly number[]) =>
  ({ walker }: { readonly walker: readonly number[] }): boolean =>
    walker.every((at) => places.includes(at));

interface Walk {
  /** For each timer, the graph edges along which it moves a node; absent or null where disabled. */
  readonly edges: { readonly [T in Timer]?: Readonly<Record<number, number | null>> };
  /** The graph vertices to which a client request can move a node, by its current vertex. */
  readonly calls?: Readonly<Record<number, readonly number[]>>;
  readonly walkers?: number;
  readonly properties: Model["properties"];
  readonly scenario?: Partial<Scenario>;
}

/** Builds a model whose nodes move along the edges of a graph, starting at vertex 0. */
export const walkOn = ({ edges, calls = {}, walkers = 1, properties, scenario }: Walk): Model => {
  const expire = (timer: Timer) => (state: { readonly at: number }) => {
    const to = edges[timer]?.[state.at] ?? null;
    return to === null ? null : become({ at: to });
  };
  const walk: Model = model({
    name: "walk",
    source: "a drawing",
    population: () => ({ walker: walkers }),
    initial: { walker: () => [become({ at: 0 })] },
    rules: {
      walker: rules.walker({
        Walk: expire("Walk"),
        Run: expire("Run"),
        Rest: expire("Rest"),
        Call: ({ at }, { to }) => (calls[at]?.includes(to) ? become({ at: to }) : null),
      }),
    },
    properties,
    scenarios: {},
    bugs: {},
  });
  return { ...walk, scenarios: { [SCENARIO]: { parameters: {}, ...scenario } } };
};

export const randomGraph = (prng: Prng): Model => {
  const places = Array.from({ length: PLACES }, (_, at) => at);
  const edge = (): number | null => (prng.chance(0.45) ? prng.below(PLACES) : null);
  const [goal, start] = [prng.some(places, 0.3), prng.some(places, 0.3)];
  const inside = prng.some(places, 0.85);
  const isInside = ({ walker }: { readonly walker: readonly number[] }): boolean =>
    walker.every((at) => at < 0 || inside.includes(at));
  const stops = { crash: prng.pick([1, Infinity]), restart: prng.pick([0, 1, Infinity]) };
  const unfair = prng.some([...TIMERS, "Call", "restart"], 0.15);
  const strong = prng.some([...TIMERS, "Call"], prng.pick([0, 0.6]));
  return walkOn({
    edges: Object.fromEntries(TIMERS.map((timer) => [timer, places.map(edge)])),
    calls: places.map(() => prng.some(places, 0.08)),
    walkers: prng.chance(0.8) ? 1 : 2,
    properties: {
      possible: alwaysPossible(seen, isIn(...goal)),
      kept: eventually(seen, isIn(...goal)),
      "kept-again": infinitelyOften(seen, isIn(...goal)),
      stays: eventuallyAlways(seen, (now) => !isIn(...goal)(now)),
      "possible-from": alwaysPossible(seen, isIn(...start), isIn(...goal)),
      answered: leadsTo(seen, isIn(...start), isIn(...goal)),
    },
    scenario: {
      unfair,
      stronglyFair: strong.filter((tag) => !unfair.includes(tag)),
      ...(prng.chance(0.2) && { limits: { [prng.pick(TIMERS)]: prng.below(3) } }),
      ...(prng.chance(0.2) && { within: within(seen, isInside) }),
      ...(prng.chance(0.2) && { faults: stops }),
    },
  });
};
