/** Runs the `conform` command on an implementation with a planted defect, as a user would. */
import { strategosHere } from "../../cli/strategos.ts";
import { copyOf, type Defect, type Shows } from "./defect.ts";

interface ReportedEvent {
  readonly tag: string;
  readonly from: string | null;
  readonly round: number;
}

interface ConformResult {
  readonly verdict: string;
  readonly difference: {
    readonly node: string;
    readonly event: ReportedEvent;
    readonly fields: readonly string[];
    readonly path: readonly unknown[];
  } | null;
}

interface Outcome {
  readonly status: number | null;
  readonly verdict: string;
  readonly shows: Shows | null;
}

export const conform = async (model: string, ...args: readonly string[]): Promise<Outcome> => {
  const { status, out } = await strategosHere(["conform", model, ...args, "--json"]);
  const { results } = JSON.parse(out) as { readonly results: readonly [ConformResult] };
  const { verdict } = results[0];
  return { status, verdict, shows: shownBy(results[0]) };
};

/** `conform` explores all states before it compares any, but most planted bugs lie in the first. */
const STATE_LIMITS = [3_000, 40_000];

/** Runs a conformance check with growing state limits, and unbounded only if all are exceeded. */
export const conformQuickly = async (
  model: string,
  { isDeep }: Defect,
  ...args: readonly string[]
): Promise<Outcome> => {
  for (const limit of STATE_LIMITS.slice(isDeep ? 1 : 0)) {
    const outcome = await conform(model, ...args, "--max-states", String(limit));
    if (outcome.verdict !== "budget-exceeded") return outcome;
  }
  return conform(model, ...args);
};

/**
 * Plants a defect in a fresh copy of the implementations, and returns the `conform` arguments. The
 * copy replaces the last one, since the module loader caches by path what it has compiled.
 */
export const argumentsFor = (
  folder: string,
  model: string,
  defect: Defect,
  scenario: string = defect.scenario,
): readonly string[] => {
  return ["--impl", copyOf(folder, model, defect, "planted"), "--scenario", scenario];
};

/** Converts a reported mismatch of model and implementation to the format that the tests expect. */
const shownBy = ({ difference }: ConformResult): Shows | null => {
  if (difference === null) return null;
  const { node, event, fields, path } = difference;
  return { node, event: formatEvent(event), after: path.length, differs: fields };
};

const formatEvent = ({ tag, from, round }: ReportedEvent): string => {
  if (from === null) return round === 0 ? tag : `${tag} ${round}`;
  return `${tag} from ${from}${round === 0 ? "" : ` in ${round}`}`;
};
