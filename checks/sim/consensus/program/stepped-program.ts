/**
 * The one process that runs all nodes in all runs of a search.
 *
 * A token is replayed in a new process, so the program's answers may depend only on the lines of
 * the current run. Repeating a run in the same process cannot show that: its hash seed stays, and
 * so does a flag that the first run has set. Therefore the lines of some runs are also given to a
 * new process, the *control*, which must answer the same.
 */
import { getOrCreate } from "../../../base/collections.ts";
import { assertPlatformRuns } from "../../../base/host/platform-support.ts";
import { quoted } from "../../../base/text.ts";
import { stepLimit } from "../../guards/watchdog.ts";
import { within } from "../../kernel/context.ts";
import type { Run, RunProblem } from "../../kernel/interfaces.ts";
import { stopWithServers } from "../../servers/running.ts";
import { BlockingProcess, ProgramError, ProgramTimeout } from "./blocking-process.ts";
import {
  decodeOutput,
  encodeInput,
  type ProgramInput,
  type ProgramOutput,
  quoteLine,
  SIMULATOR,
  STEPPED_VERSION,
} from "./protocol.ts";

/** Each traced run has a control, and so have runs 2, 8, 32 and so on, since a start is slow. */
const CONTROLLED_RUNS = { first: 2, factor: 4 };
/** A message quotes this many characters of standard error. */
const MAX_STDERR = 1_500;

const TIMEOUT_ADVICE =
  "End each line with a newline, and flush stdout after it. If the program is only slow, raise `stepTimeout`";
const DETERMINISM_ADVICE =
  "Look for a real clock, unseeded random numbers, the order of a hash table, threads, " +
  'or state that survives "reset"';

interface Exchange {
  readonly id: number;
  readonly host: string;
  readonly input: string;
}

export class SteppedProgram {
  static readonly #bySearch = new WeakMap<object, SteppedProgram>();
  /** Whether this process has run any program. */
  static wasUsed = false;

  readonly #command: readonly string[];
  readonly #folder: string;
  #process: BlockingProcess | null = null;
  #control: BlockingProcess | null = null;
  /**
   * After a failure the process is in an unknown state, so later runs fail at once. Only the run that
   * a report shows gets a new process, since the program may have hung or died during shrinking.
   */
  #failure: RunProblem | null = null;
  #isDeterministic = true;
  #runs = 0;
  #nextControlledRun = CONTROLLED_RUNS.first;
  /** The exchanges of the current run, with their answers if the run has a control. */
  #transcript: (Exchange & { lines?: readonly string[] })[] = [];

  /** Returns the program of a run's search, and has it reset before the run's first step. */
  static join(
    run: Run,
    command: readonly string[],
    folder: string,
    isShown: boolean,
  ): SteppedProgram {
    const program = getOrCreate(this.#bySearch, run.search, () => {
      const created = new SteppedProgram(command, folder);
      stopWithServers(run.search, created);
      return created;
    });
    this.wasUsed = true;
    run.outside.push(() => program.#beginRun(run, isShown));
    run.onEnd.push(() => program.#compareWithControl(run));
    return program;
  }

  private constructor(command: readonly string[], folder: string) {
    this.#command = command;
    this.#folder = folder;
  }

  /** Gives the program a line, and returns its answer. A failure ends the run, and returns none. */
  exchange(run: Run, input: ProgramInput): readonly ProgramOutput[] {
    if (this.#failure !== null) return [];
    const id = this.#transcript.length;
    const exchange = { id, host: input.dest, input: encodeInput(id, input) };

    return within(null, () => {
      const { lines, outputs } = this.#ask(run, this.#process!, exchange);
      this.#transcript.push(this.#control === null ? exchange : { ...exchange, lines });
      for (const line of lines) run.mixData(line);
      run.log?.print(input.dest, run.now, this.#process!.takeStderr());
      return outputs;
    });
  }

  /** Ends the search because of the latest answer. */
  reject(run: Run, mistake: string): void {
    within(null, () => this.#fail(run, this.#process!, this.#transcript.at(-1)!, mistake));
  }

  async stop(): Promise<void> {
    await Promise.all([this.#process?.stop(), this.#control?.stop()]);
  }

  async #beginRun(run: Run, isShown: boolean): Promise<void> {
    this.#transcript = [];
    if (this.#failure !== null && this.#isDeterministic && isShown) {
      await this.#process?.stop();
      this.#process = null;
      this.#failure = null;
    }
    if (this.#failure === null) await this.#startProcesses(run);
    run.problem ??= this.#failure;
    if (run.problem !== null) return;

    const body = { type: "reset", version: STEPPED_VERSION };
    const outputs = this.exchange(run, { src: SIMULATOR, dest: SIMULATOR, time: 0, body });
    if (outputs.length !== 2 || outputs[0]!.type !== "reset_ok")
      this.reject(run, 'must print only "reset_ok" and "done"');
  }

  async #startProcesses(run: Run): Promise<void> {
    const isSampled = ++this.#runs === this.#nextControlledRun;
    if (isSampled) this.#nextControlledRun *= CONTROLLED_RUNS.factor;
    this.#process?.takeStderr();
    await this.#control?.stop();
    this.#control = null;

    assertPlatformRuns("the test of a program");
    const start = () => BlockingProcess.start(this.#command, this.#folder);
    try {
      this.#process ??= await start();
      if (isSampled || run.log !== null) this.#control = await start();
    } catch (error) {
      const message = `${this.#name} cannot be started: ${(error as Error).message}`;
      this.#failure = { message, host: null, stack: null };
    }
  }

  #ask(run: Run, process: BlockingProcess, exchange: Exchange) {
    const lines: string[] = [];
    const outputs: ProgramOutput[] = [];
    try {
      process.writeLine(exchange.input, stepLimit());
      while (outputs.at(-1)?.type !== "done") {
        const line = process.readLine();
        if (line.trim() === "") continue;
        lines.push(line);
        outputs.push(decodeOutput(line, exchange.id, exchange.host));
      }
      return { lines, outputs };
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      const isEndlessStep = error instanceof ProgramTimeout;
      this.#fail(
        run,
        process,
        exchange,
        error.message,
        isEndlessStep ? { isEndlessStep, advice: TIMEOUT_ADVICE } : {},
      );
      return { lines: [], outputs: [] };
    }
  }

  #compareWithControl(run: Run): void {
    const control = this.#control;
    if (control === null || run.problem !== null) return;

    for (const { lines = [], ...exchange } of this.#transcript) {
      const repeated = this.#ask(run, control, exchange).lines;
      if (this.#failure !== null) return;
      const at = lines.findIndex((line, index) => line !== repeated[index]);
      if (at < 0) continue;

      this.#isDeterministic = false;
      const [first, second] = quoteDifference(lines[at]!, repeated[at]!);
      const mistake = `is not deterministic: it printed ${first}, but a new process printed ${second}`;
      return this.#fail(run, control, exchange, mistake, { advice: DETERMINISM_ADVICE });
    }
  }

  #fail(
    run: Run,
    process: BlockingProcess,
    { input }: Exchange,
    mistake: string,
    { advice = "", isEndlessStep = false } = {},
  ): void {
    const stderr = process.takeStderr().trim();
    const excerpt = stderr.length > MAX_STDERR ? `…${stderr.slice(-MAX_STDERR)}` : stderr;
    const message = [
      `${this.#name} ${mistake}`,
      `Its last input was ${quoteLine(input)}`,
      advice,
      excerpt && `Its stderr: ${excerpt.replaceAll(/\s*\n\s*/g, " | ")}`,
    ]
      .filter(Boolean)
      .join(". ");

    this.#failure ??= { message, host: null, stack: null, isEndlessStep };
    run.problem ??= this.#failure;
  }

  get #name(): string {
    return `the program \`${this.#command.map(quoted).join(" ")}\``;
  }
}

/** Quotes two different lines, from shortly before their first difference. */
const quoteDifference = (first: string, second: string): readonly string[] => {
  let at = 0;
  while (first[at] === second[at]) at++;
  return [first, second].map((line) => quoteLine(at > 150 ? `…${line.slice(at - 100)}` : line));
};
