/**
 * Checks that a step forges nothing. A proof takes a certificate as evidence that enough nodes have
 * signed, so a rule may only pass on a certificate that it has, or build one from counted votes.
 */
import { equal } from "../../../../../models/language/protocol.ts";
import { print } from "../../../../model/schema/print.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import {
  arrivingSignatureOf,
  type CertifiedStatement,
  type CountTest,
  type FlowEvent,
  type FlowLocation,
  isOneVote,
  type NamedNode,
  type SignedStatement,
  type Threshold,
  type VoteSet,
  type VoteValue,
} from "../automaton.ts";
import type { Alphabet } from "./alphabet.ts";
import type { PathOracle } from "./path-oracle.ts";
import { SymbolicVotes } from "./symbolic-votes.ts";

/**
 * A successful quorum test. It justifies a certificate only if the node has no votes for `strays`.
 */
interface MetThreshold {
  readonly test: CountTest;
  /** The values that the test counts but the certificate does not cover, or the reverse. */
  readonly strays: readonly VoteValue[];
}

/** The claim that reaching all of the `met` thresholds implies reaching the `needed` threshold. */
export interface ThresholdClaim {
  readonly met: readonly MetThreshold[];
  readonly needed: Threshold;
  /** The certificate that is forged if the claim is false. */
  readonly subject: string;
}

interface Inputs {
  readonly from: FlowLocation | null;
  readonly event: FlowEvent;
  readonly alphabet: Alphabet;
  readonly oracle: PathOracle;
}

export class StepEvidence {
  /** The statements that the step signs. */
  readonly signed = new Set<SignedStatement>();
  /** What the solver must confirm for the step's certificates to be genuine. */
  readonly claims: ThresholdClaim[] = [];
  readonly certifying: CountTest[] = [];
  readonly #inputs: Inputs;
  #held: readonly CertifiedStatement[] | undefined;

  constructor(inputs: Inputs) {
    this.#inputs = inputs;
  }

  /** @throws UnsupportedOperation unless the signature has just arrived, or is the node's own. */
  requireSignature(statement: SignedStatement, by: NamedNode): void {
    const { event, alphabet } = this.#inputs;
    const arrived = arrivingSignatureOf(event, by);
    if (arrived && alphabet.lookalikesOf(arrived.statement).includes(statement)) return;
    if (by !== "self") giveUp(`it forges ${statement.name}`);
    for (const signed of alphabet.lookalikesOf(statement)) {
      this.signed.add(signed);
      alphabet.signedKinds.add(signed.kind);
    }
  }

  requireCertificates(certificates: readonly CertifiedStatement[]): void {
    for (const { statement, needed } of certificates) {
      this.#held ??= this.#heldCertificates();
      const held = this.#held.filter((known) => known.statement === statement);
      if (held.some((known) => equal(known.needed, needed))) continue;

      const tests = this.#metTests().filter(
        ({ set, known }) =>
          (set === null || set.kind === statement.kind) &&
          known.every(({ contents }) => equal(contents, statement.contents)),
      );
      const met = tests.map((test) => ({
        test,
        strays: test.values.filter((value) => value.statement !== statement),
      }));
      this.#claim(met, statement.kind, needed, print(statement.contents));
    }
  }

  requireMixedCertificate({ kind, needed, field }: VoteSet, votes: unknown): void {
    if (!(votes instanceof SymbolicVotes) || !votes.isAnonymous)
      return giveUp(`it builds the certificate ${field} without contentsOf`);

    const kept = this.#inputs.oracle.possibleIn(votes.kept);
    const tests = this.#metTests().filter(
      ({ set, values, known, threshold }) =>
        set === votes.set &&
        (values.length === kept.length || !isOneVote(threshold)) &&
        (set === null || set.kind === kind) &&
        values.every((value) => kept.includes(value)) &&
        equal(known, votes.known),
    );
    this.certifying.push(...tests);
    const met = tests.map((test) => ({
      test,
      strays: kept.filter((value) => !test.values.includes(value)),
    }));
    this.#claim(met, kind!, needed!, field);
  }

  #claim(met: readonly MetThreshold[], kind: symbol, needed: Threshold, subject: string): void {
    // No schema says that the members of a set that was built from `empty` are signed.
    for (const { by, contents } of met.flatMap(({ test: { set, known } }) =>
      set === null ? known : [],
    ))
      this.requireSignature(this.#inputs.alphabet.statementOf(kind, contents), by);
    this.claims.push({ met, needed, subject });
  }

  #metTests(): readonly CountTest[] {
    return this.#inputs.oracle.tests.filter(({ isMet }) => isMet);
  }

  /** The certificates in the node's state, in the message, and in the votes that it surely has. */
  #heldCertificates(): readonly CertifiedStatement[] {
    const { from, event, alphabet } = this.#inputs;
    const inVotes = this.#metTests()
      .filter(({ threshold }) => isOneVote(threshold))
      .flatMap(({ values }) =>
        (values[0]?.certificates ?? []).filter(({ statement, needed }) =>
          values.every(({ certificates }) =>
            certificates.some(
              (other) => other.statement === statement && equal(other.needed, needed),
            ),
          ),
        ),
      );
    return [
      ...(from ? alphabet.certificatesIn(alphabet.stateShapeOf(from.party.role), from.state) : []),
      ...[...(from?.ownVotes.values() ?? [])].flat().flatMap(({ certificates }) => certificates),
      ...(event.kind === "message" ? event.message.certificates : []),
      ...inVotes,
    ];
  }
}
