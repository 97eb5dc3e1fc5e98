/** The faults of a cluster. Each makes all its choices with the `random` that it is given. */
import type { Fault } from "../run/nemesis.ts";
import type { Cluster } from "./cluster.ts";
import type { FaultOf } from "../../results/faults.ts";
import type { LinkFault } from "./network.ts";
import type { ProgramNode } from "./node.ts";

type Random = Parameters<Fault>[0];
type Injected = { readonly description: string; readonly heal: () => unknown };
type Disturbance = LinkFault & { readonly description: string };

export const pick = <T>(items: readonly T[], random: Random): T =>
  items[random.below(items.length)]!;

export const shuffled = <T>(items: readonly T[], random: Random): readonly T[] => {
  const rest = [...items];
  return items.map(() => rest.splice(random.below(rest.length), 1)[0]!);
};

export const listOf = (names: readonly string[]): string =>
  names.toSorted((one, other) => one.length - other.length || (one < other ? -1 : 1)).join(" ");

/** Cuts one node, or the smaller half, from the rest. */
const split = (names: readonly string[], size: number): Disturbance => {
  const [side, rest] = [names.slice(0, size), names.slice(size)];
  return {
    description: `${listOf(side)} | ${listOf(rest)}`,
    drops: (from, to) => side.includes(from) !== side.includes(to),
  };
};

/** Two sides that only the first node connects. */
const bridge = ([middle, ...others]: readonly string[]): Disturbance => {
  const { description, drops } = split(others, others.length >> 1);
  return {
    description: `${description}, bridged by ${middle}`,
    drops: (from, to) => from !== middle && to !== middle && drops!(from, to),
  };
};

/** Each node reaches a majority, its neighbours in a ring, but no two reach the same one. */
const ring = (names: readonly string[]): Disturbance => {
  const reach = Math.ceil((names.length >> 1) / 2);
  return {
    description: `ring ${names.join(" ")}`,
    drops: (from, to) => {
      const distance = Math.abs(names.indexOf(from) - names.indexOf(to));
      return Math.min(distance, names.length - distance) > reach;
    },
  };
};

const PERCENTAGES = [10, 25, 50];
/** The ms by which a duplicate may follow its original. */
const MAX_REPEAT_DELAY = 200;

/** The faults of links, for two or more nodes in random order. */
export const LINK_FAULTS = {
  partition: (names, random) => {
    const shapes = [split(names, 1), split(names, names.length >> 1)];
    if (names.length >= 3) shapes.push(bridge(names));
    if (names.length >= 4) shapes.push(ring(names));
    return pick(shapes, random);
  },
  "one-way": (names, random) => {
    const size = pick([1, names.length >> 1, names.length - 1], random);
    const [senders, receivers] = [names.slice(0, size), names.slice(size)];
    return {
      description: `from ${listOf(senders)} to ${listOf(receivers)}`,
      drops: (from, to) => senders.includes(from) && receivers.includes(to),
    };
  },
  duplicate: (_, random) => {
    const percent = pick(PERCENTAGES, random);
    return {
      description: `${percent}% of messages`,
      repeats: () => (random.below(100) < percent ? random.below(MAX_REPEAT_DELAY) : null),
    };
  },
  drop: (_, random) => {
    const percent = pick(PERCENTAGES, random);
    return { description: `${percent}% of messages`, drops: () => random.below(100) < percent };
  },
} satisfies Record<string, (names: readonly string[], random: Random) => Disturbance>;

export const isLinkFault = (name: FaultOf<"harness">): name is keyof typeof LINK_FAULTS =>
  name in LINK_FAULTS;

const namesOf = (nodes: readonly ProgramNode[]): readonly string[] => nodes.map(({ name }) => name);

const inject = async (
  cluster: Cluster,
  name: FaultOf<"harness">,
  random: Random,
): Promise<Injected> => {
  const nodes = shuffled(cluster.nodes, random);
  if (isLinkFault(name)) {
    const fault = LINK_FAULTS[name](namesOf(nodes), random);
    cluster.network.fault = fault;
    return { description: fault.description, heal: () => (cluster.network.fault = null) };
  }
  const minority = Math.max(1, (nodes.length - 1) >> 1);
  const sizes = name === "pause" ? [1, minority] : [1, minority, nodes.length];
  const victims = nodes.slice(0, pick(sizes, random));
  const description = listOf(namesOf(victims));
  if (name === "pause") {
    for (const node of victims) node.pause();
    return { description, heal: () => victims.forEach((node) => node.resume()) };
  }
  await cluster.crash(victims);
  return { description, heal: () => cluster.start(victims) };
};

export const faultOf =
  (cluster: Cluster, name: FaultOf<"harness">): Fault =>
  async (random) => {
    cluster.setFaulty(true);
    const { description, heal } = await inject(cluster, name, random);
    return {
      description,
      heal: async () => {
        await heal();
        cluster.setFaulty(false);
      },
    };
  };
