/**
 * Extracts the automaton of `../automaton.ts`, by running each rule in every location for every
 * message that a loyal node sends in some step, or that a traitor could send.
 *
 * Two guesses keep the automaton small, and the extraction starts again when a step refutes one:
 * - No loyal node gives a signature of a certain kind, so that no certificate of that kind exists.
 *   PBFT's checkpoints are an example, in a scenario that ends before the first.
 * - No rule looks for the node's own vote in a certain set, so that locations can forget that vote.
 */
import { hasFiles } from "../../../../model/faults/restarts.ts";
import { and, type Formula } from "../../../solver/formula.ts";
import type { Solver } from "../../../solver/solver.ts";
import type { Family } from "../../family.ts";
import { OutsideFragment } from "../../fragment.ts";
import { verifyPopulation } from "../../symbolic/population.ts";
import type { Sources } from "../../../../model/functions/syntax/sources.ts";
import {
  type FlowAutomaton,
  type FlowLocation,
  type FlowStep,
  type Party,
  thresholdText,
} from "../automaton.ts";
import { meetsThreshold, partiesOf } from "../parties.ts";
import { Alphabet, contentKey } from "./alphabet.ts";
import type { ThresholdClaim } from "./evidence.ts";
import { analyseHoldings } from "./holdings.ts";
import { createImplicationTest } from "./implied-thresholds.ts";
import { OfferedEvents } from "./offered-events.ts";
import type { DraftStep } from "./outcomes.ts";
import { handlerOf, interpretOrRefuse, type RuleEvent, FlowStepFinder } from "./step-finder.ts";

const MAX_LOCATIONS = 5_000;
const MAX_STEPS = 400_000;

export interface ExtractionTools {
  readonly sources: Sources;
  readonly solver: Solver;
  /** Is awaited between locations, and may throw to stop. */
  readonly pause: () => Promise<void>;
}

/** The facts that have refuted the guesses of earlier attempts at an extraction. */
interface Findings {
  /** The kinds of signature that loyal nodes give, or whose certificates a bug lets anyone fill. */
  readonly signedKinds: Set<symbol>;
  /** The state fields in which rules look for their node's own vote. */
  readonly ownVoteFields: Set<string>;
}

/**
 * @param scope the sizes for which the automaton must be valid.
 * @throws OutsideFragment
 */
export const extractFlowAutomaton = async (
  family: Family,
  scope: Formula,
  tools: ExtractionTools,
) => {
  const { sources, solver, pause } = tools;
  interpretOrRefuse({ name: "population", rule: family.model.population }, () =>
    verifyPopulation(sources, family),
  );
  for (const { name } of family.roles)
    if (hasFiles(family.model.vocabulary.roles[name]!))
      throw new OutsideFragment(
        { name: `role ${name}` },
        "it has files, so a crash can interrupt its rules",
      );
  const parties = partiesOf(family);
  const beyondTraitors = await thresholdsBeyondTraitors(family, scope, solver);

  const forgeableKinds = family.instance.signatures.flaws
    .filter(({ relabel }) => relabel === null)
    .map(({ to }) => to.signed);
  const findings: Findings = { signedKinds: new Set(forgeableKinds), ownVoteFields: new Set() };
  // Each further attempt has one finding more, and a model has finitely many.
  for (;;) {
    let needsScope = false;
    const alphabet = new Alphabet(family, findings.signedKinds, (kind, { name, shift }) => {
      const isUnobtainable =
        !findings.signedKinds.has(kind) && beyondTraitors.has(name) && shift >= 0;
      needsScope ||= isUnobtainable;
      return isUnobtainable;
    });
    const finder = new FlowStepFinder(family, parties, alphabet, sources);
    const exploration = new Exploration(parties, alphabet, finder, findings);
    if (!(await exploration.run(pause))) continue;

    const holdings = analyseHoldings(exploration.steps, alphabet.outputOf);
    const automaton: FlowAutomaton = {
      family,
      scope: needsScope ? scope : family.domain,
      parties,
      rotatesLeaders: finder.rotatesLeaders,
      outputOf: alphabet.outputOf,
      ...holdings,
    };
    await refuseForgeries(automaton, exploration.claims, solver);
    return { automaton, finder, alphabet };
  }
};

/** Returns the names of the thresholds that the traitors alone reach at no size. */
const thresholdsBeyondTraitors = async (family: Family, scope: Formula, solver: Solver) => {
  const names = new Set<string | null>();
  for (const name of family.instance.signatures.isEmpty ? [] : family.thresholds.keys()) {
    const isReached = and(scope, meetsThreshold(family, "f", { name, shift: 0 }));
    if ((await solver.solve(isReached, `a size with f >= ${name}`)) === null) names.add(name);
  }
  return names;
};

/** Rejects a model in which a rule may build a certificate from too few signers. */
const refuseForgeries = async (
  { family, scope, steps, areExclusive, sourcesAt }: FlowAutomaton,
  claims: ReadonlyMap<FlowStep, readonly ThresholdClaim[]>,
  solver: Solver,
): Promise<void> => {
  const implies = createImplicationTest(family, scope, solver);
  for (const step of steps) {
    const { event, certifying } = step;
    const part = event.kind === "start" ? { name: "initial" } : handlerOf(event);
    const hasRepeatedSigner = certifying.some(
      ({ values, known }) =>
        !areExclusive(values) || new Set(known.map(({ by }) => by)).size < known.length,
    );
    if (hasRepeatedSigner)
      throw new OutsideFragment(
        part,
        "its certificate may count a signer twice; test hasVoted before add",
      );

    for (const { met: tests, needed, subject } of claims.get(step)!) {
      // A set in the state may hold only this round's votes, but an arriving certificate holds any.
      const met = tests
        .filter(({ test, strays }) =>
          strays.every((value) => !test.set!.needed && sourcesAt(step.from!, value).length === 0),
        )
        .map(({ test }) => test.threshold);
      if (!(await implies(met, needed)))
        throw new OutsideFragment(
          part,
          `it may forge the certificate ${subject}; first test atLeast(${thresholdText(needed)}, ...) ` +
            "on exactly the votes that it certifies",
        );
    }
  }
};

/** One attempt to find all locations and steps. */
class Exploration {
  readonly steps: FlowStep[] = [];
  readonly claims = new Map<FlowStep, readonly ThresholdClaim[]>();
  readonly #parties: readonly Party[];
  readonly #finder: FlowStepFinder;
  readonly #findings: Findings;
  readonly #locations = new Map<string, FlowLocation>();
  readonly #events: OfferedEvents;

  constructor(
    parties: readonly Party[],
    alphabet: Alphabet,
    finder: FlowStepFinder,
    findings: Findings,
  ) {
    this.#parties = parties;
    this.#finder = finder;
    this.#findings = findings;
    this.#events = new OfferedEvents(parties, alphabet, ({ node }) => node.inputs);
  }

  /** Returns false as soon as there is a new finding, which invalidates the steps so far. */
  async run(pause: () => Promise<void>): Promise<boolean> {
    const { signedKinds, ownVoteFields } = this.#findings;
    const findings = signedKinds.size + ownVoteFields.size;
    const isValid = (): boolean => signedKinds.size + ownVoteFields.size === findings;
    try {
      await this.#explore(pause, isValid);
    } catch (error) {
      // The alphabet lacks the certificates of a new kind of signature, which then look forged.
      if (!(error instanceof OutsideFragment) || isValid()) throw error;
    }
    return isValid();
  }

  async #explore(pause: () => Promise<void>, isValid: () => boolean): Promise<void> {
    for (const party of this.#parties) {
      for (const start of this.#finder.startsOf(party)) this.#record(party, start);
      this.#events.offerLies(party);
    }

    // A step can add locations and events, so sweep until each location has seen each event.
    const seen = new Map<FlowLocation, number>();
    for (let before = -1; before < this.steps.length;) {
      before = this.steps.length;
      for (const location of this.#locations.values()) {
        await pause();
        const events = this.#events.of(location.party);
        for (let at = seen.get(location) ?? 0; at < events.length; at++) {
          if (!isValid()) return;
          this.#expand(location, events[at]!);
        }
        seen.set(location, events.length);
      }
    }
  }

  #expand(location: FlowLocation, event: RuleEvent): void {
    for (const draft of this.#finder.stepsFrom(location, event))
      this.#record(location.party, draft);
    if (this.#locations.size > MAX_LOCATIONS || this.steps.length > MAX_STEPS)
      throw new OutsideFragment(
        handlerOf(event),
        `nodes have more than ${MAX_LOCATIONS} local states or ${MAX_STEPS} steps, not counting votes`,
      );
  }

  #record(party: Party, { state, ownVotes, evidence, ...draft }: DraftStep): void {
    const { ownVoteFields } = this.#findings;
    // A test for a repeated voter also looks up the node's own vote, if the node gets its own
    // message. That alone is no reason to track its own votes.
    const { event } = draft;
    const isOwnMessage =
      event.kind === "message" && [event.from.node, event.by?.node].includes("self");
    for (const { by, set } of isOwnMessage ? [] : draft.lookups)
      if (by === "self") ownVoteFields.add(set.field);

    const step = { ...draft, to: this.#locate(party, state, ownVotes) };
    this.steps.push(step);
    this.claims.set(step, evidence.claims);
    this.#events.offerSends(party, step.sends);
  }

  #locate(party: Party, state: object, known: FlowLocation["ownVotes"]): FlowLocation {
    const ownVotes = new Map(
      [...known].filter(([{ field }]) => this.#findings.ownVoteFields.has(field)),
    );
    const own = [...ownVotes.values()].map(
      (values) => new Set(values.map(({ contents }) => contents)),
    );
    const key = `${party.name} ${party.node.state.encode(state).join()} ${contentKey(own)}`;
    return this.#locations.getOrInsertComputed(key, () => ({
      index: this.#locations.size,
      party,
      state,
      ownVotes,
    }));
  }
}
