/** Feature coverage of random synchronous models, to show that a fuzz run exercised everything. */
import { sharesOf } from "../confinement.ts";
import { cheapestIn, verdictOf } from "./compare.ts";
import type { Recipe, SendRecipe } from "./recipe.ts";
import type { ReferenceResult } from "./reference.ts";

const liesIn = (recipe: Recipe, result: ReferenceResult): number | null =>
  cheapestIn(recipe, result)?.lies ?? null;

const TABLE: Readonly<Record<string, (recipe: Recipe, result: ReferenceResult) => boolean>> = {
  "no traitor": ({ traitors }) => traitors === 0,
  "one traitor": ({ traitors }) => traitors === 1,
  "traitors confined to roles": (recipe) => sharesOf(recipe).length > 0,
  "two traitors": ({ traitors }) => traitors === 2,
  "fewer than two loyal nodes": (_, { loyal }) => loyal < 2,
  "two traitors and two roles": ({ traitors, roles }) => traitors > 1 && roles.length > 1,
  "two rounds or more": (_, { rounds }) => rounds > 1,
  "four rounds": (_, { rounds }) => rounds > 3,
  "no rule fires in the first round": (_, { rounds }) => rounds === 1,
  "several initial states": ({ roles }) => roles.some(({ initial }) => initial.length > 1),
  "initial sends": ({ roles }) =>
    roles.some(({ initial }) => initial.some(({ sends }) => sends.length > 0)),
  "self-sends": (recipe) => sendsOf(recipe).some(({ role, to }) => SELF.has(to) || to === role),
  "identical messages": (recipe) => sendsOf(recipe).some(({ to }) => to === "twice"),
  relays: (recipe) => sendsOf(recipe).some(({ tag }) => tag !== "Round"),
  positions: ({ roles }) => roles.some(({ positions }) => positions.length > 0),
  "two message types": ({ fields }) => Object.keys(fields).length > 1,
  "state depends on delivery order": ({ roles }) =>
    roles.some(({ memory }) => memory.includes("log")),
  always: (recipe) => hasKind(recipe, "always"),
  sometimes: (recipe) => hasKind(recipe, "sometimes"),
  atQuiescence: (recipe) => hasKind(recipe, "atQuiescence"),
  within: ({ within }) => within !== null,
  "states outside the bounds": (_, { outside }) => outside.size > 0,
  "witnesses declared unreachable": ({ outOfReach }) => outOfReach.length > 0,
  "a subset of properties checked": ({ checked }) => checked !== null,
  "a traitor omits a message": (_, { seen }) => seen.has("silence"),
  "a traitor alters a message": (_, { seen }) => seen.has("change"),
  "a traitor adds a message": (_, { seen }) => seen.has("addition"),
  "a traitor sends conflicting messages to one node": (_, { seen }) => seen.has("pair"),
  "a traitor repeats a message": (_, { seen }) => seen.has("repetition"),
  "a traitor sends messages out of order": (_, { seen }) => seen.has("disorder"),
  "a traitor multiplies a forwarded message": (_, { isCut }) => isCut,
  "a traitor sends a correct message": (_, { seen }) => seen.has("truth"),
  violated: (recipe, result) => verdictOf(recipe, result) === "violated",
  vacuous: (recipe, result) => result.loyal > 1 && verdictOf(recipe, result) === "vacuous",
  holds: (recipe, result) => verdictOf(recipe, result) === "holds-within-bounds",
  "violated by traitors without a lie": (recipe, result) =>
    recipe.traitors > 0 && liesIn(recipe, result) === 0,
  "one lie": (recipe, result) => liesIn(recipe, result) === 1,
  "two lies or more": (recipe, result) => (liesIn(recipe, result) ?? 0) > 1,
  "three messages or more": (recipe, result) => (cheapestIn(recipe, result)?.length ?? 0) > 2,
  "100 states or more": (_, { reached }) => reached.size >= 100,
};

export const FEATURES: readonly string[] = Object.keys(TABLE);

export const featuresOf = (recipe: Recipe, result: ReferenceResult): readonly string[] =>
  FEATURES.filter((name) => TABLE[name]!(recipe, result));

const SELF: ReadonlySet<string> = new Set(["self", "everyone"]);

const hasKind = ({ properties }: Recipe, kind: Recipe["properties"][number]["kind"]): boolean =>
  properties.some((property) => property.kind === kind);

/** Lists all sends of a model, each with the sending role and the event type of its rule. */
const sendsOf = ({ roles }: Recipe): readonly (SendRecipe & { readonly role: string })[] =>
  roles.flatMap(({ name, rules }) =>
    Object.entries(rules).flatMap(([tag, byPhase]) =>
      byPhase.flat().flatMap(({ sends }) => sends.map((send) => ({ ...send, tag, role: name }))),
    ),
  );
