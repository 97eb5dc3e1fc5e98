/** The clock of one command. All its phases share one time limit. */
import { host } from "./host/host.ts";

export class Deadline {
  readonly #start = host.now();
  #timeoutSeconds: number;
  #secondsBeforeResume = 0;

  constructor(timeoutSeconds = Infinity) {
    this.#timeoutSeconds = timeoutSeconds;
  }

  /** The seconds until the time limit; negative once it has passed. */
  get remainingSeconds(): number {
    return this.#timeoutSeconds - (host.now() - this.#start);
  }

  get isPast(): boolean {
    return this.remainingSeconds <= 0;
  }

  /** The duration of the work so far, including earlier runs whose checkpoints it has resumed. */
  get elapsedSeconds(): number {
    return this.#secondsBeforeResume + host.now() - this.#start;
  }

  /**
   * Adds the seconds that a check had run before the checkpoint from which it resumes. They count
   * towards the reported duration, but not towards the time limit.
   */
  addResumedSeconds(seconds: number): void {
    this.#secondsBeforeResume += seconds;
  }

  /**
   * Runs `work`, and then postpones the deadline by its duration. The work must still end by the
   * current deadline, but takes no time away from the phases after it.
   */
  async runUncharged<Result>(work: () => Promise<Result>): Promise<Result> {
    const since = host.now();
    const result = await work();
    this.#timeoutSeconds += host.now() - since;
    return result;
  }
}
