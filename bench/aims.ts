/** Performance targets. They are reported but never fail a run, since machines differ. */
import { CEILING, LARGE, PAXOS, PBFT, PLAIN, RAFT, SMALL } from "./cases.ts";
import type { Case } from "./case.ts";
import { STRESS } from "./stress-cases.ts";
import type { Result } from "./result.ts";

export interface Aim {
  /** A `floor` is a performance target that must stay met; an `aim` may not be met yet. */
  readonly kind: "floor" | "aim";
  readonly name: string;
  readonly is: "at least" | "at most";
  readonly required: number;
  /** The value measured for a performance target; null if a benchmark it needs was skipped. */
  readonly measured: number | null;
  readonly met: boolean | null;
}

export const aimsOf = (results: readonly Result[]): readonly Aim[] => {
  const named = ({ name }: Case) => results.find((result) => result.name === name);
  const rate = (of: Case) => named(of)?.transitionsPerSecond;
  const large = named(LARGE);
  const spin = results
    .filter(({ isDepthFirst, model }) => isDepthFirst === true && model === LARGE.model)
    .map(({ transitionsPerSecond }) => transitionsPerSecond);
  const times = (a: number | undefined, b: number | undefined) => a && b && a / b;
  return [
    atLeast(
      "floor",
      20,
      `times the naive BFS's rate, ${SMALL.name}`,
      times(rate(SMALL), rate(PLAIN)),
    ),
    atLeast(
      "aim",
      0.5,
      `of the hand-written BFS's rate (ceiling), ${LARGE.name}`,
      times(rate(LARGE), rate(CEILING)),
    ),
    atLeast(
      "aim",
      2.5,
      `times SPIN's best depth-first rate, ${LARGE.name}`,
      times(rate(LARGE), spin.length === 0 ? undefined : Math.max(...spin)),
    ),
    atMost(24, `bytes per state held in arrays, ${LARGE.name}`, large?.arrayBytesPerState?.held),
    atMost(32, `bytes per state of the whole process, ${LARGE.name}`, large?.bytesPerState),
    atLeast("aim", 4, `million transitions per second, ${RAFT.name}`, times(rate(RAFT), 1e6)),
    atLeast("aim", 2, `million transitions per second, ${PBFT.name}`, times(rate(PBFT), 1e6)),
    atMost(1, `seconds, ${PAXOS.name}`, named(PAXOS)?.seconds),
    // Compare each stress model with two baselines: one of similar size, and one large enough for
    // the search to reach full speed.
    ...[SMALL, LARGE].flatMap((than) =>
      STRESS.map((of) =>
        atMost(5, `times slower than ${than.name}, ${of.name}`, times(rate(than), rate(of))),
      ),
    ),
  ];
};

type Measured = number | null | undefined;

const atLeast = (kind: Aim["kind"], required: number, name: string, value: Measured): Aim => {
  const measured = value ?? null;
  const met = measured === null ? null : measured >= required;
  return { kind, name, is: "at least", required, measured, met };
};

const atMost = (required: number, name: string, value: Measured): Aim => {
  const measured = value ?? null;
  const met = measured === null ? null : measured <= required;
  return { kind: "aim", name, is: "at most", required, measured, met };
};

export const aimText = ({ kind, name, is, required, measured, met }: Aim): string => {
  const outcome = measured === null ? "not measured" : `${shown(measured)}, ${verdict(met)}`;
  return `${kind} ${is} ${required} ${name}: ${outcome}`;
};

const shown = (measured: number): string => measured.toFixed(measured < 10 ? 2 : 1);
const verdict = (met: boolean | null): string => (met === true ? "met" : "NOT met");
