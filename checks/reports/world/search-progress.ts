/** Shows that a search of a world is alive, even while its first run compiles and migrates. */
import timers from "node:timers";
import { counted } from "../../base/text.ts";
import { secondsText } from "../render/numbers.ts";

/** The real functions, saved before the simulator's patches or fake timers replace them. */
const { setInterval, clearInterval } = timers;
const now = performance.now.bind(performance);

/** Calls `show` every `interval` ms until the search ends, with a text like `12 runs, 30 s`. */
export const withSearchProgress = <Result>(
  interval: number,
  show: (text: string, seconds: number) => void,
  search: (countRuns: (done: number) => void) => Promise<Result>,
): Promise<Result> => {
  const start = now();
  let runs = 0;
  const timer = setInterval(() => {
    const seconds = (now() - start) / 1000;
    show(`${runs === 0 ? "starting" : counted(runs, "run")}, ${secondsText(seconds)}`, seconds);
  }, interval).unref();

  // The reported count drops when this process abandons a job that a worker has finished first.
  return search((done) => (runs = Math.max(runs, done))).finally(() => clearInterval(timer));
};
