/**
 * Finds what a proof for all sizes still bounds, so that its verdict can say "for 4 views and 2
 * values". What the model's `proof` does not declare is recognised by its usual name. Nothing here
 * influences whether a property is proved.
 */
import { isCompound } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import { shapesIn, structFields } from "../../model/schema/shape.ts";
import type { FamilyReport, FaultSize } from "../../results/prove-report.ts";
import type { ProofAbstraction } from "./abstraction.ts";
import type { ActiveStep, StepMessage } from "./activity/possible-steps.ts";
import type { Family } from "./family.ts";

export const ROUND_NAMES = ["round", "view", "ballot", "term", "epoch"];
const ROUND_PARAMETER = new RegExp(
  `^(max|num|last)?_?(${ROUND_NAMES.join("|")})(s|_?count)?$`,
  "i",
);
const VALUE_NAMES = ["value", "request", "block", "digest", "command"];
/** A vote for no value, such as Tendermint's nil or PBFT's null request. */
const NO_VALUE = /^"?(null|nil|none|bottom|⊥|\?)"?$/;

type AnyAutomaton = ProofAbstraction["automaton"];
type Extent = Pick<FamilyReport, "rounds" | "values" | "anyLeaders">;

/**
 * @param prover is null if a limit has stopped the extraction of its automaton.
 * @param steps has every step that some run takes, if that is known.
 */
export const extentOf = (
  family: Family,
  prover: {
    readonly abstraction: ProofAbstraction;
    readonly searchedSizes: readonly FaultSize[];
  } | null,
  steps: readonly ActiveStep[] | null,
): Extent => {
  const automaton = prover?.abstraction.automaton;
  const rounds = roundParametersOf(family) ?? (automaton && roundsIn(automaton));
  if (automaton === undefined || rounds === undefined) return { ...(rounds && { rounds }) };

  const sent = steps ? [...new Set(steps.flatMap(({ sends }) => sends))] : sentIn(automaton);
  const values = valueCountOf(family, sent);
  const mayRotate =
    prover!.searchedSizes.length > 0 || ("steps" in automaton && automaton.rotatesLeaders);
  return {
    rounds,
    ...(values > 0 && { values }),
    ...(ledRoundCountOf(automaton) > 0 && !mayRotate && { anyLeaders: true }),
  };
};

/** Whether a model's declarations show that it has rounds. */
export const hasRounds = (family: Family): boolean =>
  roundParametersOf(family) !== undefined || roundFieldOf(family) !== undefined;

const roundFieldOf = ({ roles }: Family): string | undefined => {
  const fields = roles
    .flatMap(({ node }) => [node, ...node.receives, ...node.inputs])
    .flatMap(({ shape }) => [...shapesIn(shape)].flatMap((inner) => structFields(inner)));
  return ROUND_NAMES.find((name) => fields.some((field) => field.name === name));
};

export const roundParametersOf = ({ model, constants }: Family): Extent["rounds"] => {
  const declared = model.proof?.rounds;
  const entries = Object.entries(constants).filter(
    (entry): entry is [string, number] =>
      typeof entry[1] === "number" &&
      (declared ? Object.hasOwn(declared, entry[0]) : ROUND_PARAMETER.test(entry[0])),
  );
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
};

/** Counts the rounds of a model that has no parameter for them. */
const roundsIn = (automaton: AnyAutomaton): Extent["rounds"] => {
  if (automaton.family.instance.inRounds) return undefined;
  for (const name of ROUND_NAMES) {
    const counts = valueCountsIn(sentIn(automaton), name);
    if (counts.length > 0) return { [`${name}s`]: Math.max(...counts) };
  }

  const name = roundFieldOf(automaton.family);
  const count = ledRoundCountOf(automaton) || unrolledCountOf(automaton, name !== undefined);
  return count > 0 ? { [`${name ?? "round"}s`]: count } : undefined;
};

/**
 * Counts the rounds of an unrolled model by its numbered messages: `Vote0`, `Vote1` and so on. A
 * single such series may as well number values or phases, so it needs another sign of rounds.
 */
const unrolledCountOf = (automaton: AnyAutomaton, mentionsRounds: boolean): number => {
  const tags = new Set(sentIn(automaton).map(({ type }) => type.tag));
  const numbered = [...tags].filter((tag) => /\d$/.test(tag));
  const series = [...Map.groupBy(numbered, (tag) => tag.replace(/\d+$/, "")).values()];
  return series.length > 1 || mentionsRounds
    ? Math.max(0, ...series.map(({ length }) => length))
    : 0;
};

const ledRoundCountOf = (automaton: AnyAutomaton): number => {
  const lookups = "steps" in automaton ? automaton.steps.flatMap(({ leaders }) => leaders) : [];
  return new Set(lookups.map(({ round }) => round)).size;
};

/**
 * Counts the values between which nodes choose; 0 if no field is known to hold them. Some messages
 * pair a value with a round, so the message with the fewest alternatives decides.
 */
const valueCountOf = ({ model }: Family, sent: readonly StepMessage[]): number => {
  const declared = model.proof?.valueField;
  const names = declared === undefined ? VALUE_NAMES : [declared];
  const counts = names.flatMap((name) => valueCountsIn(sent, name));
  const choices = counts.filter((count) => count > 1);
  return choices.length > 0 ? Math.min(...choices) : Math.min(1, counts.length);
};

/** For each type of message with the field, counts the values that loyal nodes send in it. */
const valueCountsIn = (sent: readonly StepMessage[], field: string): readonly number[] => {
  const textsByTag = new Map<string, Set<string>>();
  for (const { type, payload } of sent)
    for (const text of valuesAt(field, payload).map((value) => print(value)))
      if (!NO_VALUE.test(text)) textsByTag.getOrInsertComputed(type.tag, () => new Set()).add(text);
  return Array.from(textsByTag.values(), ({ size }) => size);
};

/** Finds the outermost fields of a name within nested records. */
export const valuesAt = (field: string, record: unknown): readonly unknown[] => {
  if (!isCompound(record)) return [];
  if (Object.hasOwn(record, field)) return [Reflect.get(record, field)];
  return Object.values(record).flatMap((part) => valuesAt(field, part));
};

const sentIn = (automaton: AnyAutomaton) =>
  "steps" in automaton
    ? [...new Set(automaton.steps.flatMap(({ sends }) => sends.map(({ message }) => message)))]
    : [...new Set(automaton.locations.flatMap(({ sent }) => sent))];
