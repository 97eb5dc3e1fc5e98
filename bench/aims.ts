/** Performance targets. They are reported but never fail a run, since machines differ. */
import type { Case } from "./case.ts";
import { CEILING, LARGE, PAXOS, PLAIN, SMALL, SPIN_LARGE } from "./cases.ts";
import {
  BYZANTINE,
  CRASH_TOLERANT,
  FIVE_SERVERS,
  MULTI_PAXOS,
  RAFT,
  REDUCED_RAFT,
  STALE_MESSAGES,
  SYMMETRIC,
  TWELVE_MANAGERS,
  type Pair,
} from "./protocol-cases.ts";
import type { Result } from "./result.ts";
import { STRESS } from "./stress-cases.ts";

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

/** A figure of one case, or its ratio between two cases. */
interface Target extends Omit<Aim, "measured" | "met"> {
  readonly figure: (result: Result) => number | null | undefined;
  readonly of: Case;
  readonly dividedBy?: Case;
}

const seconds = (result: Result): number => result.seconds;

const rivalOf = ({ explorer, name }: Case): string =>
  explorer === "engine" ? "the unreduced search" : name.split(",")[0]!;

/** A target on how many times smaller a figure of a pair's own case is than that of the other. */
const gain =
  (what: string, figure: Target["figure"]) =>
  (required: number, { own, other }: Pair): Target => ({
    kind: "aim",
    name: `times ${what}: ${own.name} against ${rivalOf(other)}`,
    is: "at least",
    required,
    figure,
    of: other,
    dividedBy: own,
  });

const faster = gain("as fast", seconds);
const fewerStates = gain("fewer states", ({ states }) => states);
const lessMemory = gain("less memory", ({ peakBytes }) => peakBytes);

const atMost = (required: number, unit: string, of: Case, figure: Target["figure"]): Target => ({
  kind: "aim",
  name: `${unit}: ${of.name}`,
  is: "at most",
  required,
  figure,
  of,
});

const TARGETS: readonly Target[] = [
  { ...faster(20, { own: SMALL, other: PLAIN }), kind: "floor" },
  faster(0.5, { own: LARGE, other: CEILING }),
  faster(3, { own: LARGE, other: SPIN_LARGE }),
  faster(1.5, RAFT),
  faster(1, MULTI_PAXOS),
  ...CRASH_TOLERANT.map((pair) => faster(1.5, pair)),
  ...BYZANTINE.map((pair) => faster(2, pair)),
  faster(3, FIVE_SERVERS),
  lessMemory(3, FIVE_SERVERS),
  atMost(2, "CPU seconds", TWELVE_MANAGERS, seconds),
  ...SYMMETRIC.map((pair) => faster(1, pair)),
  fewerStates(25, REDUCED_RAFT),
  faster(8, REDUCED_RAFT),
  fewerStates(50, STALE_MESSAGES),
  atMost(24, "bytes per state held in arrays", LARGE, (of) => of.arrayBytesPerState?.held),
  atMost(32, "bytes per state of the whole process", LARGE, (of) => of.bytesPerState),
  atMost(1, "CPU seconds", PAXOS, seconds),
  // Compare each stress model with two others: one of similar size, and one large enough for the
  // search to reach full speed.
  ...[SMALL, LARGE].flatMap((than) =>
    STRESS.map((of) => ({
      ...atMost(5, `times slower than ${than.name}`, of, (one) => 1 / one.transitionsPerSecond),
      dividedBy: than,
    })),
  ),
];

/** Whether some target needs a measurement of this case. */
export const isAimedAt = (one: Case): boolean =>
  TARGETS.some(({ of, dividedBy }) => of === one || dividedBy === one);

export const aimsOf = (results: readonly Result[]): readonly Aim[] =>
  TARGETS.map(({ figure, of, dividedBy, ...aim }) => {
    const valueOf = (one: Case): number => {
      const result = resultFor(one, results);
      return (result && figure(result)) ?? NaN;
    };
    const measured = valueOf(of) / (dividedBy === undefined ? 1 : valueOf(dividedBy));
    if (Number.isNaN(measured)) return { ...aim, measured: null, met: null };
    const met = aim.is === "at least" ? measured >= aim.required : measured <= aim.required;
    return { ...aim, measured, met };
  });

/** The result of a case, unless its counts are wrong. For SPIN: its fastest depth-first search. */
const resultFor = (of: Case, results: readonly Result[]): Result | undefined =>
  results
    .filter(({ name, isDepthFirst }) =>
      isDepthFirst === null ? name === of.name : isDepthFirst && name.startsWith(of.name),
    )
    .filter(({ explorer, correct }) => correct && explorer === of.explorer)
    .toSorted((a, b) => a.seconds - b.seconds)[0];

export const aimText = ({ kind, name, is, required, measured, met }: Aim): string => {
  const outcome = measured === null ? "not measured" : `${shown(measured)}, ${verdict(met)}`;
  return `${kind} ${is} ${required} ${name}: ${outcome}`;
};

const shown = (measured: number): string => measured.toFixed(measured < 10 ? 2 : 1);
const verdict = (met: boolean | null): string => (met === true ? "met" : "NOT met");
