/**
 * Lemmas on symbolic graphs (`engine/lemmas/symbolic`). Like those graphs, its real runs never list the
 * messages that traitors can forge: they are bulk runs, either random or steered by a candidate.
 *
 * Symbolic graphs forget more than listed ones, so a candidate may well be false. A property with such
 * a candidate stays *in doubt*: it cannot hold, but another coalition may still violate it.
 */
import { increase } from "../../../../base/collections.ts";
import { OutsideLocalGraphs } from "../../../../engine/lemmas/graphs/support.ts";
import { systemOfCoalition } from "../../../../engine/lemmas/symbolic/coalition-system.ts";
import {
  interpretModel,
  type InterpretedModel,
  type SymbolicOptions,
} from "../../../../engine/lemmas/symbolic/symbolic-model.ts";
import { isWitness } from "../../../../model/properties/checked-property.ts";
import { aimOf, type LemmaSession, nextCandidateOf } from "../session.ts";
import { describeDoubt, describeFailure } from "./doubts.ts";
import { notesOfSymbolicPass } from "./notes.ts";
import { BulkRuns } from "./runs.ts";
import { SteeredRun } from "./steered-run.ts";

/** The most candidates that are followed for one property, in one coalition and in all. */
const MAX_CANDIDATES = { ofCoalition: 6, ofAll: 60 };

export class SymbolicLemmaCheck {
  readonly #session: LemmaSession;
  readonly #options: Pick<SymbolicOptions, "keepsOwnVotes" | "isBrief">;
  readonly #runs: BulkRuns;
  /** By a property's name, or null for failures of the model: the number of candidates without a run. */
  readonly #misses = new Map<string | null, number>();
  readonly #doubts = new Map<string | null, string>();
  readonly #fired = new Set<string>();

  constructor(session: LemmaSession, options: Pick<SymbolicOptions, "keepsOwnVotes" | "isBrief">) {
    this.#session = session;
    this.#options = options;
    this.#runs = new BulkRuns(session);
  }

  async run(): Promise<void> {
    const session = this.#session;
    const { task, findings, poll } = session;
    const runs = this.#runs;
    const { instance } = runs.stage;
    session.enter("running the rules on all states at once");
    // An observation of forgotten fields is costly, and one that does not decide matters only to a pass.
    const observed = task.properties.filter(
      (one) => one.decides || this.#options.keepsOwnVotes || session.open.includes(one),
    );
    const observations = [
      ...observed.map(({ definition }) => definition),
      instance.scenario.within,
    ].flatMap((one) => (one ? [one.observation] : []));
    const model = await session.runSteps(
      interpretModel(instance, { ...this.#options, observations, poll }),
    );

    session.enter("taking random runs");
    await session.runSteps(runs.exercise());
    for (const traitors of session.coalitions) {
      if (session.isOver) return;
      await this.#decideFor(model, traitors);
    }

    // Random runs may find what no candidate has led to.
    session.enter("taking random runs");
    await session.runSteps(
      runs.sample(
        () =>
          ![null, ...session.open.map(({ name }) => name)].some((name) => this.#doubts.has(name)),
      ),
    );
    if (session.isOver) return;

    findings.mayGainFromPrecision =
      (this.#doubts.size > 0 && model.mayKeepMore) ||
      (findings.assumptions.length > 0 && observed.length < task.properties.length);
    session.refuseAssumptions();
    const failure = this.#doubts.get(null);
    if (failure !== undefined) throw new OutsideLocalGraphs(failure);
    for (const property of session.open) {
      const doubt = this.#doubts.get(property.name);
      if (doubt === undefined) findings.proved.add(property);
      else
        session.giveUp(
          property,
          `may really be ${isWitness(property) ? "met" : "violated"}: ${doubt}`,
        );
    }

    if (findings.violation === null && ![...findings.reasons.keys()].some(({ decides }) => decides))
      findings.notes = notesOfSymbolicPass(task, model, this.#fired);
    findings.hasEndedProofs = true;
    // The graphs let traitors use every signature singly, which covers the attacks that a search omits.
    findings.confirmations.push(
      { technique: "lemmas", answer: "no-run" },
      { technique: "faults", answer: "no-run" },
    );
  }

  async #decideFor(model: InterpretedModel, traitors: ReadonlySet<number>): Promise<void> {
    const session = this.#session;
    const runs = this.#runs;
    const built = await session.buildGraphs(
      traitors,
      runs.alongside(systemOfCoalition(model, traitors)),
    );
    if (session.isOver) return;
    for (const rule of built.fired) this.#fired.add(rule);
    const { withGoals, system, prover } = await session.prepareProof(
      runs.stage.instance,
      traitors,
      built,
      true,
    );

    const misses = new Map<string | null, number>();
    for (
      let candidate;
      (candidate = await session.runSteps(runs.alongside(nextCandidateOf(prover))));
    ) {
      const name = candidate.goal.property;
      const property = session.open.find((open) => open.name === name) ?? null;
      const isOpen = (): boolean => name === null || session.open.includes(property!);
      const steering = { model, built, withGoals, traitors, candidate };
      if (isOpen() && (this.#misses.get(name) ?? 0) < MAX_CANDIDATES.ofAll) {
        session.enter(`searching for a run that ${aimOf(property)}`, traitors);
        await session.runSteps(
          new SteeredRun(runs, steering).search(() => !isOpen() || session.isOver),
        );
      }
      if (session.isOver) return;

      if (!this.#doubts.has(name))
        this.#doubts.set(name, name === null ? describeFailure(steering) : describeDoubt(steering));
      increase(misses, name);
      increase(this.#misses, name);
      if (
        !isOpen() ||
        misses.get(name) === MAX_CANDIDATES.ofCoalition ||
        this.#misses.get(name)! >= MAX_CANDIDATES.ofAll
      )
        prover.abandon(name);
      session.enter("searching for a proof", traitors);
    }

    if (session.isOver || this.#doubts.has(null)) return;
    await session.checkProof(
      traitors,
      system,
      prover,
      session.open.filter(({ name }) => !this.#doubts.has(name)),
    );
  }
}
