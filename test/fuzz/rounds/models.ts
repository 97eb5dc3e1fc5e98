/** Generates random synchronous models: small enough for brute force, varied for corner cases. */
import { sometimesConfined } from "../confinement.ts";
import type { Prng } from "../prng.ts";
import { propertiesOf } from "./properties.ts";
import type { FieldRecipe, Guard, Memory, Reaction, Reactions, Recipe } from "./recipe.ts";
import type { RoleRecipe, SendRecipe, StartRecipe } from "./recipe.ts";

/** Message types, deliberately not alphabetical. Roles declare them in varying order. */
const MESSAGES = ["Vote", "Echo"];

/** Candidate node counts per role, keyed by the number of roles. A role may have no nodes. */
type Populations = Readonly<Record<number, readonly string[]>>;
const OF_FOUR: Populations = { 1: ["4"], 2: ["2 2", "1 3", "3 1", "2 2"] };
const OF_ANY: Populations = {
  1: ["2", "3", "3", "3", "4"],
  2: ["1 1", "0 3", "2 2", "1 3", "3 1", "1 2", "1 2", "1 2", "1 2", "2 1", "2 1", "2 1"],
};

/** Generator settings shared by all roles of a random model. */
interface Plan {
  readonly prng: Prng;
  readonly names: readonly string[];
  readonly messages: readonly string[];
  readonly fields: Recipe["fields"];
  readonly rounds: number;
}

export const randomRecipe = (prng: Prng): Recipe => {
  // Two Byzantine nodes multiply the possible messages, so keep the rest of such a model small.
  const wanted = prng.pick([0, 0, 1, 1, 1, 1, 1, 2, 2, 2]);
  const isTight = wanted > 1;
  const names = ["a", "b"].slice(0, prng.pick([1, 1, 2, 2, 2]));
  const messages = MESSAGES.slice(0, isTight ? 1 : prng.pick([1, 1, 2]));
  const fields = Object.fromEntries(messages.map((tag) => [tag, fieldsOf(prng, isTight)]));
  const rounds = prng.pick(isTight ? [1, 2, 2] : [1, 2, 2, 3, 3]);
  const populations = prng
    .pick((isTight ? OF_FOUR : OF_ANY)[names.length]!)
    .split(" ")
    .map(Number);
  const nodes = populations.reduce((sum, count) => sum + count, 0);
  // With fewer than two correct nodes every verdict is vacuous, so generate that only rarely.
  const most = Math.max(prng.chance(0.04) ? nodes : nodes - 2, 0);
  const traitors = Math.min(prng.chance(0.04) ? 3 : wanted, most);
  const plan = { prng, names, messages, fields, rounds };
  const roles = names.map((name, at) => roleOf(plan, name, populations[at]!));
  return sometimesConfined(prng, {
    top: prng.pick([1, 1, 2]),
    rounds,
    traitors,
    fields,
    roles,
    ...propertiesOf(prng, roles),
  });
};

const fieldsOf = (prng: Prng, isTight: boolean): readonly FieldRecipe[] => {
  if (isTight) return prng.pick([[], [{ name: "value", kind: prng.pick(["flag", "word"]) }]]);
  const kind = prng.pick(["flag", "flag", "word", "word", "number", "node", "maybe"] as const);
  const at = prng.pick(["flag", "number", "number", "word"] as const);
  const both: FieldRecipe[] = [
    { name: "value", kind },
    { name: "at", kind: at },
  ];
  return prng.pick([[], [both[0]!], [both[0]!], [both[0]!], both, both.toReversed()]);
};

const roleOf = (plan: Plan, name: string, population: number): RoleRecipe => {
  const { prng, messages, fields } = plan;
  const phases = prng.pick([2, 3, 3, 4]);
  const kept = prng.some<Memory>(["count", "seen", "last"], 0.2);
  const memory: readonly Memory[] = prng.chance(0.15 * messages.length + 0.1)
    ? [...kept, "log"]
    : kept;
  const declared = prng.chance(0.5) ? messages : messages.toReversed();
  const receives = prng.chance(0.1) ? [] : declared;
  const positions = receives.flatMap((tag) =>
    prng.some(fields[tag]!, 0.5).map((field) => `${tag}.${field.name}`),
  );
  const reactionsTo = (tag: string): readonly Reactions[] =>
    Array.from({ length: phases }, (_, phase) =>
      reactionsOf(plan, { tag, memory, phases, phase, population }),
    );
  return {
    name,
    population,
    phases,
    memory,
    receives,
    positions,
    initial: startsOf(plan),
    rules: Object.fromEntries([...receives, "Round"].map((tag) => [tag, reactionsTo(tag)])),
  };
};

const startsOf = (plan: Plan): readonly StartRecipe[] => {
  const { prng } = plan;
  const start = (phase: number): StartRecipe => ({
    phase,
    sends: prng.chance(0.25) ? [sendOf(plan, null)] : [],
  });
  const first = start(0);
  if (prng.chance(0.65)) return [first];
  return prng.chance(0.2) ? [first, first] : [first, start(prng.below(2))];
};

interface Place {
  readonly tag: string;
  readonly memory: readonly Memory[];
  readonly phases: number;
  readonly phase: number;
  readonly population: number;
}

/** Generates a rule's guarded commands, biased so that nodes act early and handle messages. */
const reactionsOf = (plan: Plan, place: Place): Reactions => {
  const { prng } = plan;
  const isRound = place.tag === "Round";
  if (isRound && place.phase === 0 && prng.chance(0.6))
    return [{ ...reactionOf(plan, place), guard: { is: "round", at: prng.pick([0, 0, 0, 1]) } }];
  const count = prng.pick(isRound ? [0, 0, 1, 1, 2] : [0, 1, 1, 1, 2]);
  return Array.from({ length: count }, () => reactionOf(plan, place));
};

const reactionOf = (plan: Plan, place: Place): Reaction => {
  const { prng } = plan;
  const { tag, memory, phases, phase } = place;
  const onward = Math.min(phase + 1 + prng.below(2), phases - 1);
  const next = prng.pick([phase, onward, onward, onward, prng.below(phases)]);
  const changed = prng.some(memory, 0.6);
  const count = prng.pick(tag === "Round" ? [0, 1, 1, plan.messages.length] : [0, 0, 0, 1]);
  return {
    guard: guardOf(plan, place),
    phase: next,
    effects: Object.fromEntries(
      changed.map((name) => [name, prng.chance(0.85) ? "grow" : "shrink"] as const),
    ),
    sends: Array.from({ length: count }, () => sendOf(plan, tag)),
  };
};

const guardOf = ({ prng, fields, rounds }: Plan, { tag, memory }: Place): Guard => {
  const at = prng.below(Math.max(rounds, 2));
  const timely = ["none", "none", "round", "late"] as const;
  if (tag === "Round") return { is: prng.pick([...timely, "round", "heard"]), at };
  const known = fields[tag]!.map(({ name }) => (name === "value" ? "value" : "position"));
  const fresh = memory.includes("seen") ? (["fresh", "fresh"] as const) : [];
  return { is: prng.pick([...timely, ...known, ...known, ...fresh, "sender"]), at };
};

const sendOf = ({ prng, names, messages }: Plan, tag: string | null): SendRecipe => ({
  tag: prng.pick(messages),
  to: prng.pick([
    ...(["self", "peers", "peers", "others", "others", "others", "everyone"] as const),
    ...(tag === null || tag === "Round" ? [] : ["sender", "twice"]),
    ...names,
  ]),
  value: prng.pick([0, 1, 2, "copy", "copy", "memory"]),
  at: prng.pick([0, 1, "copy", "round"]),
});
