/**
 * Extends a proof of agreement from a fixed number of rounds to any number, by induction.
 *
 * Let a be decided in round D. A *lemma* forbids some steps from D on, such as seeing a quorum of
 * votes for b. Suppose that a run has such a step, and that the first is about round B. In Tendermint,
 * the quorums of D and B then share a loyal validator, which has locked on a and later voted for b.
 * To unlock, it needed a quorum for b from D on. That was an earlier forbidden step: a contradiction.
 *
 *     fold all rounds into five classes around D and B      rounds/
 *     run the rules on opaque rounds of those classes       extraction/
 *     find the conflicting decisions, and a lemma for each  induction/
 *     confirm each premise of the claim                     evidence.ts
 *
 * `docs/decisions/34-all-rounds.md` has the argument for soundness.
 */
import type { Confirmation } from "../../../analyses/check/evidence/ledger.ts";
import type { AbstractionTools, BoundedExtraction } from "../abstraction.ts";
import { roundParametersOf } from "../extent.ts";
import { Alphabet } from "../flows/extraction/alphabet.ts";
import { interpretOrRefuse } from "../flows/extraction/step-finder.ts";
import { OutsideFragment } from "../fragment.ts";
import { verifyPopulation } from "../symbolic/population.ts";
import { exploreFolded } from "./extraction/explore.ts";
import { FoldedCalls } from "./extraction/folded-calls.ts";
import { withHoldings } from "./extraction/folded-holdings.ts";
import { refuseLateForgeries } from "./extraction/forgeries.ts";
import type { FoldedAutomaton } from "./folded-automaton.ts";
import { Decisions } from "./induction/decisions.ts";
import { findRoundLemma } from "./induction/find-lemma.ts";
import { roundLemmaText } from "./induction/lemma-text.ts";
import { labelledGraphOf } from "./induction/labelled-graph.ts";
import { valueChangesOf } from "./induction/value-changes.ts";
import { LabelKinds, labelSubjectText } from "./labels.ts";
import { type Distance, DISTANCES, ROUND_CLASSES, roundsWithin } from "./rounds/classes.ts";
import { fixedLimitsOf, RoundFields } from "./rounds/round-fields.ts";
import { ROUND_BOUND, RoundVariables } from "./rounds/round-path.ts";

export type AllRoundsResult =
  /** The solver has proved lemmas. They count only as far as `evidence.ts` allows. */
  | {
      readonly status: "proved";
      readonly lemmas: readonly string[];
      /** The other parameters that limit rounds or other integer fields, with their values. */
      readonly fixed: Readonly<Record<string, number>>;
      readonly confirmations: readonly Confirmation[];
    }
  /** The method does not apply to the model or to the property. */
  | { readonly status: "unsupported"; readonly reason: string }
  /**
   * No lemma holds. `countedRounds` is a constant against which a rule tests rounds, such as the 8
   * of `round < 8`, or 0 if there is none.
   */
  | { readonly status: "failed"; readonly reason: string; readonly countedRounds: number };

interface Folding {
  readonly automaton: FoldedAutomaton;
  readonly calls: FoldedCalls;
  readonly noForgery: Confirmation;
}

export class AllRoundsProver {
  readonly #bounded: BoundedExtraction;
  readonly #tools: AbstractionTools;
  readonly #labels = new LabelKinds();
  readonly #foldings: Partial<Record<Distance, Promise<Folding>>> = {};

  /** @param tools must cover only system sizes for which `bounded` is valid. */
  constructor(bounded: BoundedExtraction, tools: AbstractionTools) {
    this.#bounded = bounded;
    this.#tools = tools;
  }

  /**
   * @param name an invariant that the bounded proof supports.
   * @throws Undecided
   */
  async prove(name: string): Promise<AllRoundsResult> {
    try {
      return await this.#induct(name);
    } catch (error) {
      if (!(error instanceof OutsideFragment)) throw error;
      return { status: "unsupported", reason: error.message };
    }
  }

  async #induct(name: string): Promise<AllRoundsResult> {
    const readings = [];
    for (const distance of DISTANCES) {
      const { automaton, calls, noForgery } = await (this.#foldings[distance] ??=
        this.#fold(distance));
      const decisions = new Decisions(automaton, calls, name);
      readings.push({
        automaton,
        calls,
        noForgery,
        decisions,
        conflicts: await decisions.findConflicts(this.#tools),
      });
    }

    const kinds = new Set(readings.flatMap(({ conflicts }) => conflicts.flat()));
    const announcements = readings[0]!.decisions.findAnnouncements(kinds);
    const changesOf = valueChangesOf(this.#labels, kinds);
    const cases = readings.map(({ automaton, decisions, conflicts }) => ({
      graph: labelledGraphOf(automaton, (edge, round) => [
        ...decisions.labelsOf(edge, round, announcements),
        ...(round ? changesOf(edge).map((kind) => ({ kind, round: round.round })) : []),
      ]),
      conflicts,
    }));
    const { automaton, decisions, calls } = readings[0]!;
    const lemmas = [];
    for (const decided of kinds) {
      const lemma = await findRoundLemma(cases, decided, decisions, this.#tools);
      if (lemma === null) {
        const { refusal, constant = 0 } = calls.countedRounds ?? {};
        const reason =
          refusal?.message ??
          `no lemma excludes a conflict after a decision for ${labelSubjectText(decided)}; to cover more, raise --param ${automaton.variables.fields.parameter}`;
        return { status: "failed", reason, countedRounds: constant };
      }
      lemmas.push(roundLemmaText(automaton, lemma));
    }

    // A confirmation counts only if both cases of the induction have it.
    const [same, later] = readings.map((reading) => [
      reading.noForgery,
      ...reading.calls.native.confirmations,
    ]);
    return {
      status: "proved",
      lemmas: [...new Set(lemmas)],
      fixed: fixedLimitsOf(automaton.family, automaton.variables.fields.parameter),
      confirmations: same!.filter((confirmation) =>
        later!.some((other) => other.technique === confirmation.technique),
      ),
    };
  }

  async #fold(distance: Distance): Promise<Folding> {
    const {
      sources,
      automaton: bounded,
      alphabet: { signedKinds, isUnobtainable },
    } = this.#bounded;
    const { family, parties } = bounded;
    const { solver, scope, pause } = this.#tools;
    const fields = this.#roundFields();
    const classes = ROUND_CLASSES[distance];
    const alphabet = new Alphabet(family, signedKinds, isUnobtainable, (shape) =>
      fields.foldShape(shape, classes),
    );

    const messages = parties.flatMap((party) => [...alphabet.messagesTo(party).values()]);
    const firsts = messages
      .flatMap(({ payload }) => roundsWithin(payload).slice(0, 1))
      .map(({ field }) => fields.minimumOf(field));
    if (firsts.length === 0)
      throw new OutsideFragment({ name: "vocabulary" }, "no message has a round");
    const variables = new RoundVariables(fields, classes, Math.min(...firsts));

    const model = { family, parties, sources, labels: this.#labels, distance, variables, alphabet };
    const calls = new FoldedCalls(model);
    const automaton = withHoldings(model, await exploreFolded(model, calls, bounded, pause));
    return { automaton, calls, noForgery: await refuseLateForgeries(automaton, scope, solver) };
  }

  #roundFields(): RoundFields {
    const {
      sources,
      automaton: { family },
    } = this.#bounded;
    const [parameter, another] = Object.keys(roundParametersOf(family) ?? {});
    if (parameter === undefined || another !== undefined)
      throw new OutsideFragment(
        { name: "proof.rounds" },
        "it must name one parameter that bounds the rounds",
      );
    if (family.countsStake)
      throw new OutsideFragment({ name: "stake" }, "the induction counts only nodes");

    interpretOrRefuse({ name: "population", rule: family.model.population }, () =>
      verifyPopulation(sources, family, { ...family.constants, [parameter]: ROUND_BOUND }),
    );
    return new RoundFields(family, parameter);
  }
}
