/** The nemesis: injects faults one after another, on a schedule that a seed determines. */
import { Random } from "../../base/random.ts";
import type { Recorder } from "./recorder.ts";
import { sleep } from "./sleep.ts";

type Heal = () => unknown;
type Injected = Heal | { readonly description: string; readonly heal: Heal };

/**
 * Injects a fault, and returns the function that heals it.
 * @param random for choices such as the victim, so that a seed repeats them.
 */
export type Fault = (random: Pick<Random, "next" | "below">) => Injected | Promise<Injected>;

export interface FaultPeriod {
  readonly name: string;
  /** Such as `n0 n1 | n2 n3 n4`; empty if the fault gave none. */
  readonly description: string;
  /** Milliseconds on the recorder's clock: before the injection, and after the healing. */
  readonly from: number;
  readonly to: number;
}

export interface NemesisOptions {
  readonly faults: Readonly<Record<string, Fault>>;
  readonly seed: number;
  readonly seconds: number;
  /** The mean length, in seconds, of a fault and of the calm before it. */
  readonly interval: number;
}

/** An interval with which every kind of fault occurs in a run, and at most 10 seconds. */
export const defaultInterval = (seconds: number, kinds: number): number =>
  Math.min(10, seconds / (2.5 * kinds + 1.5));

/** Planned periods in ms from the start. Kinds take turns, in a new order in each round. */
export function* scheduleOf(options: NemesisOptions): Generator<Omit<FaultPeriod, "description">> {
  const random = new Random(options.seed, 1);
  const length = (): number => options.interval * 1000 * (0.75 + random.next() / 2);
  const [names, end] = [Object.keys(options.faults).toSorted(), options.seconds * 1000];
  const round: string[] = [];
  for (let from = length(); from < end && names.length > 0;) {
    if (round.length === 0) round.push(...names);
    const to = Math.min(from + length(), end);
    yield { name: round.splice(random.below(round.length), 1)[0]!, from, to };
    from = to + length();
  }
}

/**
 * Runs the schedule, and resolves once the last fault is healed. An abort heals at once.
 * @param onChange receives the name of the active fault, or null.
 */
export const runNemesis = async (
  options: NemesisOptions,
  recorder: Recorder,
  signal: AbortSignal,
  onChange: (fault: string | null) => void,
): Promise<readonly FaultPeriod[]> => {
  const periods: FaultPeriod[] = [];
  const since = recorder.now();
  const until = (time: number): Promise<void> => sleep(since + time - recorder.now(), signal);
  for (const planned of scheduleOf(options)) {
    await until(planned.from);
    // Slow hooks delay the schedule, but do not extend the run.
    if (signal.aborted || recorder.now() - since >= options.seconds * 1000) break;
    const [{ name }, from] = [planned, recorder.now()];
    const injected = await options.faults[name]!(new Random(options.seed, 2 + periods.length));
    const { description, heal } =
      typeof injected === "function" ? { description: "", heal: injected } : injected;
    onChange(name);
    await sleep(planned.to - planned.from, signal);
    await heal();
    onChange(null);
    periods.push({ name, description, from, to: recorder.now() });
  }
  return periods;
};
