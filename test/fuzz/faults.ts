/** Generates a random model's fault budgets, failure detectors and bounds on messages. */
import type { Faults } from "../../models/language/protocol.ts";
import type { Prng } from "./prng.ts";
import { nodesOf } from "./names.ts";
import type { Recipe } from "./recipe.ts";

type Part = Pick<Recipe, "faults" | "resetsLinks" | "perfect" | "silence" | "caps" | "unused">;
interface Plan extends Pick<Recipe, "roles" | "fields" | "network" | "limits"> {
  /** The message types that at least one role receives. */
  readonly heard: readonly string[];
  readonly faults: readonly Fault[];
}

export const faultsPart = (prng: Prng, plan: Plan): Part => {
  const { roles, fields, limits } = plan;
  const timers = new Set(roles.flatMap(({ timers }) => timers));
  const nameable = [...timers].filter((tag) => fields[tag] === "node");
  const perfect = prng.some(nameable, 0.5);
  const suspect = perfect.length > 0 && prng.chance(0.7) ? (["suspect"] as const) : [];
  const kinds = [...plan.faults.filter((kind) => isPossible(kind, plan)), ...suspect];
  const drawn = kinds.map((kind) => [kind, budgetOf(prng, plan, kind, perfect)] as const);
  return {
    faults: Object.fromEntries(drawn),
    resetsLinks: prng.chance(kinds.some((kind) => STOPS.has(kind)) ? 0.25 : 0.02),
    perfect,
    silence: prng.some(perfect, 0.5),
    caps: {
      ...(prng.chance(0.06) && { inFlight: prng.below(4) }),
      ...(prng.chance(0.05) && { copies: 1 + prng.below(2) }),
    },
    // Exempt unlimited fault budgets from the vacuity check for faults that never occur: the
    // reference explorer sees a fault only when its budget decreases.
    unused: [
      ...kinds.filter((_, at) => isUnlimited(drawn[at]![1])),
      ...(prng.chance(0.5) ? prng.some([...kinds, ...Object.keys(limits)], 0.7) : []),
    ],
  };
};

type Fault = keyof Faults;
const COMMON = ["drop", "duplicate", "crash", "crash", "crashMidStep", "powerLoss"] as const;
/** Faults that may occur any number of times. Others could produce infinitely many messages. */
const CAN_BE_UNLIMITED: ReadonlySet<Fault> = new Set(["drop", "crash", "restart"]);
const PARTITIONS = ["partition", "oneWay"] as const;
const STOPS: ReadonlySet<Fault> = new Set(["crash", "crashMidStep", "powerLoss"]);
/** Fault pairs that enable a restart: a node must go down first. */
const RESTART_PAIRS = [
  ["crash", "restart"],
  ["crashMidStep", "restart"],
  ["powerLoss", "restart"],
  ["powerLoss", "restart"],
] as const;

/** Picks the fault types of a random model, except false suspicions, which depend on its timers. */
export const kindsOf = (prng: Prng, mayRestart: boolean): readonly Fault[] => {
  const count = prng.pick([0, 0, 0, 1, 1, 1, 2, 2, 3]);
  const some = Array.from({ length: count }, () => prng.pick([...COMMON, ...PARTITIONS]));
  return [
    ...new Set([
      ...(mayRestart ? prng.pick(RESTART_PAIRS) : []),
      ...some.slice(mayRestart ? 2 : 0),
    ]),
  ];
};

const budgetOf = (
  prng: Prng,
  plan: Plan,
  kind: Fault,
  perfect: readonly string[],
): Faults[Fault] => {
  const unlimited = CAN_BE_UNLIMITED.has(kind) ? [Infinity] : [1];
  const amount = (): number => prng.pick([0, 1, 1, 1, 1, 2, ...unlimited]);
  if (kind === "partition" || kind === "oneWay")
    return prng.chance(0.6) ? 1 : partitionBudgetOf(prng, plan.roles);
  if (prng.chance(0.6)) return amount();
  const names = kind === "suspect" ? perfect : namesOf(kind, plan);
  return Object.fromEntries(prng.some(names, 0.7).map((name) => [name, amount()]));
};

const isUnlimited = (budget: Faults[Fault]): boolean =>
  Object.values(typeof budget === "object" ? budget : { budget }).includes(Infinity);

/** Lists the message types or roles that can each have their own budget for a fault. */
const namesOf = (
  kind: Fault,
  { roles, heard, network }: Pick<Plan, "roles" | "heard" | "network">,
): readonly string[] => {
  if (kind === "drop") return heard;
  if (kind === "duplicate") return heard.filter((tag) => hasCopies(network, tag));
  const able = roles.filter(
    ({ durable, isUnsynced }) =>
      (kind !== "restart" || durable !== null) && (kind !== "powerLoss" || isUnsynced),
  );
  return able.map(({ name }) => name);
};

/** Whether the model can suffer this fault. The engine rejects a budget for an impossible one. */
const isPossible = (kind: Fault, plan: Plan): boolean =>
  kind === "partition" || kind === "oneWay" || namesOf(kind, plan).length > 0;

const hasCopies = (network: Recipe["network"], tag: string): boolean => {
  const kind = typeof network === "object" ? network?.[tag] : network;
  return kind !== "set" && kind !== "latest";
};

/** Generates a budget of network partitions, each cutting off one or two listed nodes. */
const partitionBudgetOf = (
  prng: Prng,
  roles: Recipe["roles"],
): NonNullable<Faults["partition"]> => {
  const nodes = nodesOf(roles);
  const sides = prng.some(nodes, 0.5).map((node, at) => (at === 1 ? [node, nodes[0]!] : [node]));
  return { times: prng.pick([1, 1, 2]), sides: sides.map((side) => [...new Set(side)]) };
};
