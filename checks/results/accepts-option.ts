/** The option `accepts` of histories, logs and tests of real systems, which is also `--accepts`. */
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import {
  acceptsLine,
  type Caveat,
  type CaveatKind,
  type RefusedCaveat,
  refusalsOf,
} from "./caveats.ts";

/** The field `refused` of a report, given the kinds of caveat that its option `accepts` lists. */
export const refusalsUnlessAccepted = (
  caveats: readonly Caveat[],
  accepts: readonly string[] = [],
): ReturnType<typeof refusalsOf> =>
  refusalsOf(caveats, {
    accepts,
    edit: (kinds) => `add --accepts ${kinds.join(",")} (in code, ${acceptsLine(kinds)})`,
  });

/**
 * Joins the refusals of several checks that share one option `accepts`. Each check offers a line
 * that accepts only its own caveats, and this replaces those by one line that accepts them all.
 */
export const joinRefusals = (
  refusals: readonly RefusedCaveat[],
  accepts: readonly string[] | undefined,
): ReturnType<typeof refusalsOf> =>
  refusalsUnlessAccepted(
    refusals.map(({ kind, text, remedy, conclusion = "incomplete" }) => ({
      kind,
      text,
      class: CLASSES[conclusion],
      remedy: remedy.replace(/(?:^|; )to accept it, .*$/, ""),
    })),
    accepts,
  );

const CLASSES = {
  incomplete: "open",
  vacuous: "vacuous",
  failed: "refuted",
  invalid: "mistake",
} as const;

/** The kinds of a table of caveats that refuse a pass until they are accepted. */
export const acceptableKindsOf = (
  table: Readonly<Record<string, CaveatKind<unknown>>>,
): readonly string[] =>
  Object.entries(table).flatMap(([kind, { class: name }]) =>
    refusalsOf([{ kind, class: name, text: kind }]).refused ? [kind] : [],
  );

/** @throws UsageError unless `accepts` is absent, or a list of `known` kinds. */
export const validateAccepts = (
  accepts: unknown,
  known: readonly string[],
  option = "accepts",
): void => {
  if (accepts === undefined) return;
  if (!Array.isArray(accepts))
    throw new UsageError(`${option}: expected a list, as in ${acceptsLine(known.slice(0, 1))}`);
  for (const kind of accepts)
    if (!known.includes(kind))
      throw new UsageError(`${option}: ${unknownName("caveat", String(kind), known)}`);
};
