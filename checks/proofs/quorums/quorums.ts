/**
 * `prove --quorums`: proves for all sizes that a model's quorums intersect, and can be formed
 * despite t faults. It reads no rule, so the result is a lemma about the sizes, not a proof of the
 * protocol.
 *
 * A solver variable counts the nodes in each region of the quorums' Venn diagram, which turns a
 * question about sets into linear arithmetic. For example, two majorities intersect because no four
 * region counts add up to n, give each quorum more than n / 2, and leave the overlap empty.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import { Deadline } from "../../base/deadline.ts";
import { plus } from "../../base/linear.ts";
import { cancellationAt } from "../../base/pacer.ts";
import type { QuorumClaim, QuorumFailure, QuorumsReport } from "../../results/quorums-report.ts";
import { refusalsOf } from "../../results/caveats.ts";
import { caveatsOfFindings } from "../../results/model-findings.ts";
import {
  narrowedText,
  type Narrowing,
  findDomainNarrowing,
  refuseExceeded,
} from "../solver/domain.ts";
import { and, eq, type Formula, ge, gt, or } from "../solver/formula.ts";
import { findMinimalSolution } from "../solver/least.ts";
import {
  type Ambiguity,
  decideReadings,
  findAmbiguity,
  type ReadingResult,
} from "../solver/readings.ts";
import { Solver, type SolverOptions, Undecided } from "../solver/solver.ts";
import { type ClaimHead, type QuorumSizes, quorumSizesOf, withThresholds } from "./quorum-sizes.ts";

export interface QuorumsOptions extends SolverOptions {
  /** A condition on n, t and the quorum sizes, which replaces the model's `quorums.assume`. */
  readonly assume?: string | undefined;
  /** Replaces some of the model's `thresholds`. */
  readonly thresholds?: Readonly<Record<string, string>>;
}

/** @throws UsageError if the model declares no quorums, or the solver is not installed. */
export const proveQuorums = async (
  given: Model,
  options: QuorumsOptions = {},
): Promise<QuorumsReport> => {
  const deadline = new Deadline(options.timeout);
  const model = withThresholds(given, options.thresholds ?? {});
  const setting = quorumSizesOf(model, options.assume);
  const solver = await Solver.open({
    cancellation: cancellationAt(deadline, options.signal),
    ...options,
  });
  // Auxiliary queries go to a second solver, so that `onQuery` records only the proof itself.
  const inspector = await Solver.open({ cancellation: solver.cancellation });

  const place = options.assume === undefined ? `${model.name}: quorums.assume` : "--assume";
  const { ambiguity, ...result } = await decideLemma(solver, inspector, setting, place);
  const readings = await decideReadings(
    ambiguity,
    readingResultOf(result),
    async ({ thresholds, condition }) => {
      const integer = quorumSizesOf(withThresholds(model, thresholds), condition ?? options.assume);
      return readingResultOf(await decideLemma(inspector, inspector, integer, place));
    },
  );

  const { least, hasFaults, sizes } = setting;
  const report: QuorumsReport = {
    version: 1,
    model: model.name,
    least,
    hasFaults,
    sizes,
    ...result,
    seconds: deadline.elapsedSeconds,
    ...readings,
  };
  return { ...report, ...refusalsOf(caveatsOfFindings(report)) };
};

type LemmaResult = Pick<QuorumsReport, "condition" | "verdict" | "reason" | "claims">;

/**
 * Proves or refutes each claim about the quorums, with `/` in formulas as exact division.
 * @param inspector the solver for auxiliary queries, which are not recorded as part of the proof.
 * @param place where the condition was written, for error messages.
 */
const decideLemma = async (
  solver: Solver,
  inspector: Solver,
  setting: QuorumSizes,
  place: string,
): Promise<LemmaResult & { readonly ambiguity: Ambiguity | null }> => {
  const claims = setting.claims.map((head): QuorumClaim => ({
    ...head,
    status: "unknown",
    failure: null,
  }));
  const isViolated = (): boolean => claims.some(({ failure }) => failure !== null);
  let ambiguity: Ambiguity | null = null;
  const resultOf = (verdict: LemmaResult["verdict"], reason: string | null = null) => ({
    condition: setting.condition,
    verdict: isViolated() ? "violated" : verdict,
    reason,
    claims,
    ambiguity,
  });

  try {
    if ((await solver.solve(setting.formula, "sizes that satisfy the condition")) === null)
      return resultOf("vacuous");
    ambiguity = await findAmbiguity(inspector, setting.written);

    for (const [index, head] of setting.claims.entries()) {
      const failure = await findSmallestFailure(solver, setting, head);
      claims[index] = { ...head, status: failure === null ? "holds" : "violated", failure };
    }
    if (isViolated()) return resultOf("violated");

    const narrowing = await findNarrowing(inspector, setting);
    refuseExceeded(`${place}: "${setting.condition}"`, narrowing);
    return { ...resultOf("lemma-holds"), condition: narrowedText(setting.condition, narrowing) };
  } catch (error) {
    if (error instanceof Undecided) return resultOf("unknown", error.message);
    throw error;
  }
};

/**
 * The prover assumes some constraints that the user has not written, such as `t < n`. Finds those
 * without which a claim such as "two quorums intersect" would fail, so that the verdict can state
 * them.
 */
const findNarrowing = (solver: Solver, setting: QuorumSizes): Promise<Narrowing> => {
  const { claims, variables, comparisons, definitions, domain } = setting;
  const violations = claims.map(({ kind, quorums }) =>
    violationOf(
      kind,
      quorums.map((name) => variables.get(name)!),
    ),
  );
  return findDomainNarrowing(
    solver,
    domain,
    comparisons,
    and(comparisons, definitions, or(violations)),
  );
};

const readingResultOf = ({ verdict, claims, reason }: LemmaResult): ReadingResult => ({
  verdict,
  violations: claims.flatMap(({ kind, quorums, failure }) =>
    failure === null
      ? []
      : [{ name: `${kind}: ${quorums.join(", ")}`, n: failure.n, t: failure.t }],
  ),
  bound: null,
  reason,
});

/**
 * Builds the condition that quorums of the given sizes violate a claim. A variable counts the nodes
 * in each region of their Venn diagram; bit i of a region's number says whether it is in quorum i.
 */
const violationOf = (kind: ClaimHead["kind"], sizes: readonly string[]): Formula => {
  if (kind === "available") return gt(plus(sizes[0]!, "t"), "n");
  const regions = range(2 ** sizes.length).map((set) => `region${set}`);
  return and(
    eq(plus(...regions), "n"),
    sizes.map((size, index) => eq(plus(...regions.filter((_, set) => (set >> index) & 1)), size)),
    ge(kind === "loyal" ? "t" : 0, regions.at(-1)!),
  );
};

const findSmallestFailure = async (
  solver: Solver,
  { formula, variables }: QuorumSizes,
  { kind, quorums }: ClaimHead,
): Promise<QuorumFailure | null> => {
  const sizes = quorums.map((name) => variables.get(name)!);
  const title = `a violation of ${kind}: ${quorums.join(", ")}`;
  const query = and(formula, violationOf(kind, sizes));
  const best = await findMinimalSolution(solver, query, ["n", "t", ...sizes], title);
  if (best === null) return null;

  const n = best("n");
  const t = best("t");
  const values = sizes.map(best);
  return {
    n,
    t,
    sizes: Object.fromEntries(quorums.map((name, index) => [name, values[index]!])),
    ...(kind === "available"
      ? { members: [], faulty: between(1, t) }
      : minimalOverlapOf(n, values)),
  };
};

const between = (first: number, last: number) => (first > last ? [] : [{ first, last }]);

/**
 * Builds example quorums of the given sizes among nodes 1 to n, with as few common nodes as
 * possible. For n = 4 and sizes 3 and 3, the first quorum omits node 4, and the second omits
 * node 3. The common nodes, here 1 and 2, are returned as `faulty`: if they are traitors, the
 * quorums share no loyal node.
 */
const minimalOverlapOf = (n: number, sizes: readonly number[]) => {
  let shared = n;
  const members = sizes.map((size) => {
    shared = Math.max(0, shared - (n - size));
    return [...between(1, shared), ...between(shared + n - size + 1, n)];
  });
  return { members, faulty: between(1, shared) };
};
