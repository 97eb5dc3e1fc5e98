/** Searches or simulates a model at one small size, within the time limit of a proof. */
import type { Model } from "../../../models/language/protocol.ts";
import { check } from "../../analyses/check/check.ts";
import type { InternalCheckOptions } from "../../analyses/check/options.ts";
import { selectionOf } from "../../analyses/check/identity.ts";
import { simulate } from "../../analyses/simulate/simulate.ts";
import type { Deadline } from "../../base/deadline.ts";
import { InvalidModel, isUsageError } from "../../base/errors.ts";
import type { FaultSize, ProveOptions } from "../../results/prove-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { Undecided } from "../solver/solver.ts";
import type { Family } from "./family.ts";
import { faultSizeText } from "./sizes.ts";

/**
 * The default state limit of the explicit-state searches within a proof. Above four nodes it is
 * scaled down by the square of the number of nodes.
 */
const MAX_STATES = 20_000;
export const MAX_SEARCHED_NODES = 8;
const SIMULATED_RUNS = 300;

export class SizeChecker {
  readonly #family: Family;
  readonly #options: ProveOptions;
  readonly #deadline: Deadline;
  readonly #reports = new Map<string, CheckReport | null>();

  constructor(family: Family, options: ProveOptions, deadline: Deadline) {
    this.#family = family;
    this.#options = options;
    this.#deadline = deadline;
  }

  /**
   * Looks for a violation by guided simulation. Its work is counted, so the result does not depend on
   * the machine. Returns null where `search` does.
   */
  simulate(name: string, size: FaultSize, maxWork: number): Promise<CheckReport | null> {
    return this.search(size, { properties: [name], request: { method: "simulation", maxWork } });
  }

  /** Whether one of some random runs meets a witness. They go deeper than `search` does. */
  async meetsAtRandom(name: string, size: FaultSize): Promise<boolean> {
    if (size.n > MAX_SEARCHED_NODES) return false;

    this.#options.onStage?.(`simulating ${faultSizeText(size)}`);
    const options = {
      ...this.#optionsAt(size),
      properties: [name],
      runs: SIMULATED_RUNS,
      guided: false,
    };
    const report = await simulate(this.#family.model, options).catch(nullIfMisused);
    return (
      report?.coverage.witnesses.some((witness) => witness.property === name && witness.runs > 0) ??
      false
    );
  }

  /**
   * Runs the explicit-state checker at one size, with a state limit. Returns null if the size has
   * too many nodes, or if the model's schema rejects it.
   */
  async search(
    size: FaultSize,
    options: InternalCheckOptions,
    model = this.#family.model,
  ): Promise<CheckReport | null> {
    if (size.n > MAX_SEARCHED_NODES) return null;
    if (model !== this.#family.model) return this.#check(size, options, model);

    const key = JSON.stringify([size, options]);
    if (!this.#reports.has(key)) this.#reports.set(key, await this.#check(size, options, model));
    return this.#reports.get(key)!;
  }

  async #check(size: FaultSize, options: InternalCheckOptions, model: Model) {
    const verb = options.request?.method === "simulation" ? "simulating" : "searching";
    this.#options.onStage?.(`${verb} ${faultSizeText(size)}`);
    const bySearch: InternalCheckOptions = {
      ...this.#optionsAt(size),
      maxStates: Math.round(MAX_STATES * Math.min(1, (4 / size.n) ** 2)),
      ...options,
      implicitMethods: false,
    };
    const report = await check(model, bySearch).catch(nullIfMisused);

    if (report?.stopped === "time" || report?.stopped === "interrupt")
      throw new Undecided(report.stopped, "");
    if (report?.verdict !== "invalid-model") return report;
    throw new InvalidModel(`at ${faultSizeText(size)}: ${report.problem!.message}`, {
      rule: report.problem!.rule,
    });
  }

  #optionsAt(size: FaultSize) {
    const { signal } = this.#options;
    const timeout = Math.max(0.001, this.#deadline.remainingSeconds);
    return {
      ...selectionOf({ ...this.#options, parameters: this.#family.overridesAt(size) }),
      ...(signal && { signal }),
      ...(timeout < Infinity && { timeout }),
    };
  }
}

const nullIfMisused = (error: unknown) => (isUsageError(error) ? null : Promise.reject(error));
