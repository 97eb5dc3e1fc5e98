/**
 * Keeps certificates from justifying themselves. Each has a variable for the time at which enough
 * nodes had signed it, or 0 for never. Those signers can have relied only on earlier certificates.
 */
import { getOrCreate, groupedBy } from "../../../../base/collections.ts";
import { plus, type Term, variablesOf } from "../../../../base/linear.ts";
import {
  and,
  FALSE,
  foldFormula,
  type Formula,
  ge,
  gt,
  or,
  TRUE,
} from "../../../solver/formula.ts";
import type { FlowEdge } from "./graph.ts";

interface TimedCertificate {
  readonly time: string;
  /** The counters of the certificate's loyal signers. */
  readonly signers: Term;
  readonly isEnough: (signers: Term) => Formula;
}

export class CertificateOrder {
  readonly #byCondition = new Map<string, Formula>();
  readonly #certificates = new Map<Formula, TimedCertificate>();

  /** Returns the condition, for a guard, that a certificate existed before the step. */
  exists(signers: Term, isEnough: TimedCertificate["isEnough"]): Formula {
    if (isEnough(signers) === FALSE || isEnough(0) === TRUE) return isEnough(0);
    return getOrCreate(this.#byCondition, JSON.stringify(isEnough(signers)), () => {
      const time = `certified_${this.#certificates.size}`;
      const condition = ge(time, 1);
      this.#certificates.set(condition, { time, signers, isEnough });
      return condition;
    });
  }

  /**
   * Builds the constraints that give the conditions of `exists` their meaning.
   * @param edgesOf lists the edges that raise a counter.
   */
  constraints(
    edgesOf: (counter: string) => readonly FlowEdge[],
    sumOf: (edges: readonly FlowEdge[]) => Term,
  ): readonly Formula[] {
    return [...this.#certificates.values()].map(({ time, signers, isEnough }) => {
      const signing = variablesOf(plus(signers)).flatMap(edgesOf);
      const groups = groupedBy(signing, (edge) => JSON.stringify(this.#isTakenBy(time, edge)));
      const parts = [...groups.values()].map((edges, at) => {
        const part = `${time}_signers_${at}`;
        return {
          part,
          limit: and(ge(sumOf(edges), part), or(ge(0, part), this.#isTakenBy(time, edges[0]!))),
        };
      });
      return and(
        parts.map(({ limit }) => limit),
        or(ge(0, time), and(isEnough(signers), isEnough(plus(...parts.map(({ part }) => part))))),
      );
    });
  }

  /** Builds the condition that an edge's guard holds with the certificates from before a time. */
  #isTakenBy(time: string, { guards }: FlowEdge): Formula {
    return foldFormula<Formula>(
      or(guards.map((guard) => and(guard))),
      (condition) => {
        const needed = this.#certificates.get(condition);
        return needed === undefined ? condition : and(condition, gt(time, needed.time));
      },
      ({ op }, parts) => (op === "and" ? and(parts) : or(parts)),
    );
  }
}
