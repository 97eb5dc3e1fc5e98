/**
 * The last phase of `prove`: tries to extend each proved invariant to any number of rounds. Where the
 * induction fails, it looks briefly for a violation in more rounds than were asked for.
 *
 * Invariant: only a replayed violation changes the verdict, and nothing that stops the phase does.
 * Only the ledger of `all-rounds/evidence.ts` grants the claim.
 */
import type { Confirmation } from "../../analyses/check/evidence/ledger.ts";
import { Deadline } from "../../base/deadline.ts";
import { Interrupted, InvalidModel, isUsageError, OutOfMemory } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { cancellationAt, Pacer } from "../../base/pacer.ts";
import { Stuck, unlessStuck } from "../../model/stuck.ts";
import type { AllRoundsProof, PropertyProof, ProveReport } from "../../results/prove-report.ts";
import { Solver, Undecided } from "../solver/solver.ts";
import type { AbstractionTools } from "./abstraction.ts";
import type { AllRoundsResult } from "./all-rounds/all-rounds.ts";
import { provesAllRounds } from "./all-rounds/evidence.ts";
import { findLateViolation, simulateMoreRounds } from "./late-violation.ts";
import { withProofDeadline } from "./proof-session.ts";
import type { Prover, ProverOptions } from "./prover.ts";
import { type AssumedSizes, bySystemSize } from "./sizes.ts";

/** Without a `timeout`, the phase gets the longer of `seconds` and `factor` times the time so far. */
const DEFAULT_SHARE = { seconds: 90, factor: 10 };
/** The part of the phase's time that the search for violations may take. */
const SEARCH_SHARE = 1 / 3;

interface Unfinished {
  readonly status: "stopped" | "unsupported" | "internal-error";
  readonly reason: string;
}

type Failed = Extract<AllRoundsResult, { status: "failed" }>;
type Attempt = Extract<AllRoundsProof, { status: "proved" | "violated" }> | Failed | Unfinished;

/**
 * @param report a passing report of `prover`, on a model with rounds.
 * @param timeShare the part of the remaining time that the phase may take.
 */
export const extendToAllRounds = async (
  report: ProveReport,
  prover: Prover,
  sizes: AssumedSizes,
  options: ProverOptions,
  timeShare: number,
): Promise<ProveReport> => {
  const phase = new MoreRounds(prover, sizes, options, timeShare);
  const premises = [confirmInterpreted(report), confirmReachedRounds(report)];
  const confirmations = premises.filter((premise) => typeof premise !== "string");
  // Without one of these, the ledger would refuse the claim, so the induction is not even tried.
  const reason =
    premises.find((premise) => typeof premise === "string") ??
    (prover.abstraction.extraction ? null : NEEDS_FLOWS);

  const results = new Map<string, Attempt>();
  for (const { name } of report.properties.filter(({ kind }) => kind === "always"))
    results.set(
      name,
      reason ? { status: "unsupported", reason } : await phase.induct(name, confirmations),
    );

  const properties: PropertyProof[] = [];
  for (const property of report.properties) {
    const result = results.get(property.name);
    const allRounds =
      result?.status === "failed" ? await phase.refute(property.name, result) : result;
    properties.push(allRounds ? withAllRounds(property, allRounds) : property);
  }

  const [first] = properties
    .flatMap(({ allRounds }) => (allRounds?.status === "violated" ? [allRounds] : []))
    .toSorted(bySystemSize);
  return {
    ...report,
    properties,
    ...(first && { verdict: "violated", violation: first.violation }),
    queries: report.queries + phase.queries,
  };
};

const NEEDS_FLOWS =
  "the induction needs a proof by flows, which decide only invariants and witnesses";
const REPORT_BUG = "please report this bug in strategos";

/** Returns the confirmation that no function was only sampled, or else the reason against it. */
const confirmInterpreted = ({ sampled }: ProveReport): Confirmation | string =>
  sampled ? "part of the model was only sampled" : { technique: "sampledSizes", answer: "no-run" };

/** The induction would hold vacuously for a model that never leaves its first round. */
const confirmReachedRounds = ({
  unreachedRounds,
  rounds = {},
}: ProveReport): Confirmation | string => {
  if (unreachedRounds) return "some rounds are never reached";
  return Object.values(rounds).some((count) => count < 2)
    ? "the induction needs a proof for at least 2 rounds"
    : { technique: "boundedProof", answer: "no-run" };
};

const withAllRounds = (property: PropertyProof, allRounds: AllRoundsProof): PropertyProof =>
  allRounds.status === "violated"
    ? {
        ...property,
        status: "violated",
        sizes: [allRounds.size],
        reason: allRounds.reason,
        allRounds,
      }
    : { ...property, allRounds };

class MoreRounds {
  readonly deadline: Deadline;
  queries = 0;
  readonly #seconds: number;
  readonly #bounded: Prover;
  readonly #sizes: AssumedSizes;
  readonly #options: ProverOptions;
  #tools: AbstractionTools | null = null;
  #searchDeadline: Deadline | null = null;

  constructor(bounded: Prover, sizes: AssumedSizes, options: ProverOptions, timeShare: number) {
    this.#bounded = bounded;
    this.#sizes = sizes;
    this.#options = options;

    const { remainingSeconds, elapsedSeconds } = withProofDeadline(options).deadline;
    const share = Math.max(DEFAULT_SHARE.seconds, DEFAULT_SHARE.factor * elapsedSeconds);
    this.#seconds = Math.max(0, Math.min(timeShare * remainingSeconds, options.timeout ?? share));
    this.deadline = new Deadline(this.#seconds);
  }

  /** @param confirmations what the bounded proof contributes to the claim. */
  async induct(name: string, confirmations: readonly Confirmation[]): Promise<Attempt> {
    this.#options.onStage?.(`${name}: any number of rounds`);
    try {
      const tools = (this.#tools ??= await this.#openTools());
      const result = await unlessStuck(Math.max(0.001, this.deadline.remainingSeconds), () =>
        this.#bounded.induct(name, tools),
      );
      if (result.status !== "proved") return result;

      const simulated = await simulateMoreRounds(this.#searchFor(name, this.deadline));
      if ("violation" in simulated)
        return {
          status: "violated",
          reason: `${REPORT_BUG}: the induction has missed a run`,
          ...simulated,
        };
      if (!provesAllRounds(name, result, [...confirmations, simulated]))
        return { status: "internal-error", reason: `${REPORT_BUG}: the induction is unconfirmed` };

      const { lemmas, fixed } = result;
      return { status: "proved", lemmas, ...(Object.keys(fixed).length > 0 && { fixed }) };
    } catch (error) {
      // Work that the watchdog has terminated never settles, so no other property may wait for it.
      this.#tools = null;
      return this.#resultAfter(error);
    }
  }

  /** Looks for a replayed run with more rounds that violates a property whose induction has failed. */
  async refute(name: string, { reason, countedRounds }: Failed): Promise<AllRoundsProof> {
    const deadline = (this.#searchDeadline ??= new Deadline(
      Math.min(this.deadline.remainingSeconds, SEARCH_SHARE * this.#seconds),
    ));
    try {
      const found = await findLateViolation(this.#searchFor(name, deadline), countedRounds);
      return found ? { status: "violated", reason, ...found } : { status: "failed", reason };
    } catch (error) {
      return this.#resultAfter(error);
    }
  }

  #searchFor(name: string, deadline: Deadline) {
    const { family } = this.#bounded;
    return { family, name, sizes: this.#sizes, options: { ...this.#options, deadline } };
  }

  async #openTools(): Promise<AbstractionTools> {
    const { signal, onQuery, onStage } = this.#options;
    const cancellation = cancellationAt(this.deadline, signal);
    const solver = await Solver.open({
      cancellation,
      onQuery: (query) => {
        this.queries++;
        onQuery?.(query);
        onStage?.(`any number of rounds: query ${this.queries + 1}`);
      },
    });

    const pacer = new Pacer(host, { timeout: Infinity });
    const pause = async (): Promise<void> => {
      if (pacer.shouldYield && (await pacer.pause()) === "heap")
        throw new OutOfMemory("memory ran out");
      if (cancellation() !== null) throw new Undecided(cancellation(), "");
    };
    return { solver, scope: this.#sizes.formula, pause, deadline: this.deadline };
  }

  /** Tells limits and the model's errors from bugs in Strategos. None may discard the bounded proof. */
  #resultAfter(error: unknown): Unfinished {
    if ((error instanceof Undecided || error instanceof Stuck) && error.stopped === "time") {
      const reason = `the induction has used its ${Math.round(this.#seconds)} s; --timeout gives it more, and --bounded skips it`;
      return { status: "stopped", reason };
    }
    if (error instanceof Interrupted || error instanceof Stuck || error instanceof OutOfMemory)
      return { status: "stopped", reason: error.message };
    if (error instanceof InvalidModel)
      return { status: "unsupported", reason: `${error.rule}: ${error.message}` };
    if (isUsageError(error)) return { status: "unsupported", reason: error.message };

    return { status: "internal-error", reason: `${REPORT_BUG}: ${String(error)}` };
  }
}
