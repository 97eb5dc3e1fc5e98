/**
 * The playback state of a trace: the current step, which a timer advances after Play is pressed.
 */
import { useLayoutEffect, useState } from "preact/hooks";
import type { TraceView } from "../../reports/trace/page-data.ts";
import type { StepUpdate } from "../parts/keys.ts";

/** How long playback shows a step. A step in which nothing happens is shown more briefly. */
const STEP_MS = 1800;
const IDLE_STEP_MS = 400;

export const usePlayback = ({ trace: { loop }, steps, faultyStep }: TraceView) => {
  const last = steps.length;
  const repeats = loop !== undefined && loop < last;
  // A trace opens at its faulty step, or else at its last, which shows the violation.
  const [{ step, lap, isPlaying }, setPlayback] = useState({
    step: faultyStep?.step ?? last,
    lap: 1,
    isPlaying: false,
  });

  const advance = (): void =>
    setPlayback((playback) => {
      // A liveness counterexample that ends in a cycle repeats the cycle until the reader pauses.
      if (playback.step === last && repeats)
        return { step: loop + 1, lap: playback.lap + 1, isPlaying: true };
      const next = playback.step === last ? 0 : playback.step + 1;
      return { ...playback, step: next, isPlaying: next < last || repeats };
    });

  useLayoutEffect(() => {
    if (!isPlaying) return undefined;
    const timer = setTimeout(advance, steps[step - 1]?.sentence === null ? IDLE_STEP_MS : STEP_MS);
    return () => clearTimeout(timer);
  }, [step, lap, isPlaying]);

  return {
    step,
    /** The current repetition of the trace's final cycle, counted from 1. */
    lap,
    isPlaying,
    toggle: (): void =>
      isPlaying ? setPlayback((playback) => ({ ...playback, isPlaying: false })) : advance(),
    /** Selects a step, and stops playing. */
    go: (next: StepUpdate): void =>
      setPlayback((playback) => ({
        step: typeof next === "number" ? next : next(playback.step),
        lap: 1,
        isPlaying: false,
      })),
  };
};
