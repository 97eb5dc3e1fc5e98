/** Generated models whose nodes walk through a small graph, and an oracle for their facts. */
import { range } from "../../../checks/base/collections.ts";
import { Random } from "../../../checks/base/random.ts";
import {
  become,
  consistent,
  facts,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

export interface Walk {
  /** For each place, where a request leads, and where a message leads; null if it is declined. */
  readonly onGo: readonly (number | null)[];
  readonly onPush: readonly (number | null)[];
  /** The facts of each place. */
  readonly held: readonly (readonly number[])[];
  readonly holders: number;
  readonly rule: "conflict" | "unique" | "never";
  readonly restarts: number;
  readonly traitors: number;
}

const NODES = 3;
const REQUESTS = 2;

export const walkOf = (seed: number): Walk => {
  const random = new Random(seed);
  const targets = () => range(4).map(() => (random.below(3) === 0 ? null : random.below(4)));
  return {
    onGo: [1, ...targets().slice(1)],
    onPush: targets(),
    held: range(4).map((at) => range(3).filter(() => random.below(at === 0 ? 6 : 2) === 0)),
    holders: 1 + random.below(3),
    rule: (["conflict", "unique", "never"] as const)[seed % 3]!,
    restarts: random.below(2),
    traitors: Number(random.below(4) === 0),
  };
};

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 9), traitors: int(0, 1), needed: int(1, 3) }),
  roles: {
    walker: {
      state: S.Struct({ at: int(0, 3) }),
      durable: [],
      requests: { Go: {} },
      receives: { Push: {} },
    },
  },
});
export { observe };

const RULES = {
  conflict: { conflict: (one: number, other: number) => one === other + 1 },
  unique: { unique: (fact: number) => fact > 0 },
  never: { never: (fact: number) => fact === 2 },
};

export const modelOf = ({ onGo, onPush, held, holders, rule, restarts, traitors }: Walk): Model => {
  const visited = facts(int(0, 2), observe({ walker: ({ at }) => held[at]! }), {
    holders: "needed",
  });
  const plain = {
    parameters: { nodes: NODES, traitors, needed: holders },
    network: "set",
    limits: { Go: REQUESTS },
    faults: { crash: restarts, restart: restarts },
  } as const;
  const { limits: _, ...unlimited } = plain;
  return model({
    name: "walkers",
    source: "generated",
    population: ({ nodes }) => ({ walker: nodes }),
    traitors: "traitors",
    initial: { walker: () => [become({ at: 0 })] },
    rules: {
      walker: rules.walker({
        Go: ({ at }, _, { peers }) =>
          onGo[at] === null ? null : become({ at: onGo[at]! }, to(peers, "Push")),
        Push: ({ at }) => (onPush[at] === null ? null : become({ at: onPush[at]! })),
      }),
    },
    properties: { fits: consistent(visited, RULES[rule]) },
    scenarios: { plain, symmetric: { ...plain, symmetric: true }, unlimited },
  });
};

interface Walker {
  readonly at: number;
  readonly isUp: boolean;
  readonly isPushed: boolean;
  /** A bit for each place that the node has visited. */
  readonly visited: number;
}
interface World {
  readonly walkers: readonly Walker[];
  readonly requests: number;
  readonly crashes: number;
}

const isBroken = ({ held, holders, rule }: Walk, { walkers }: World): boolean => {
  const has = (fact: number, least = holders): boolean =>
    walkers.filter(({ visited }) =>
      held.some((some, at) => (visited >> at) & 1 && some.includes(fact)),
    ).length >= least;
  if (rule === "conflict") return has(1) && (has(0) || has(2));
  return rule === "never" ? has(2) : [1, 2].some((fact) => has(fact) && has(fact, 2));
};

const successorsOf = ({ onGo, onPush }: Walk, world: World): readonly World[] =>
  world.walkers.flatMap((self, index) => {
    const { walkers, requests, crashes } = world;
    const moved = (at: number, all = walkers): World => ({
      ...world,
      walkers: all.with(index, { ...self, at, isUp: true, visited: self.visited | (1 << at) }),
    });
    if (!self.isUp) return [moved(0)];

    const [go, push] = [onGo[self.at] ?? null, onPush[self.at] ?? null];
    const pushed = walkers.map((walker) => ({ ...walker, isPushed: true }));
    const down = walkers.with(index, { ...self, isUp: false });
    return [
      ...(go !== null && requests > 0 ? [{ ...moved(go, pushed), requests: requests - 1 }] : []),
      ...(push !== null && self.isPushed ? [moved(push)] : []),
      ...(crashes > 0 ? [{ ...world, walkers: down, crashes: crashes - 1 }] : []),
    ];
  });

/** The length of a shortest violating run, or null. It shares no code with the checker. */
export const shortestViolation = (walk: Walk): number | null => {
  const start = { at: 0, isUp: true, isPushed: walk.traitors > 0, visited: 1 };
  const walkers = range(NODES - walk.traitors).map(() => start);
  const seen = new Set<string>();
  let level: readonly World[] = [{ walkers, requests: REQUESTS, crashes: walk.restarts }];
  for (let length = 0; level.length > 0; length++) {
    if (level.some((world) => isBroken(walk, world))) return length;
    level = level
      .flatMap((world) => successorsOf(walk, world))
      .filter((world) => seen.size < seen.add(JSON.stringify(world)).size);
  }
  return null;
};
