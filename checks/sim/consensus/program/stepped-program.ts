/**
 * The one process that runs all nodes in all runs of a search.
 *
 * A token is replayed in a new process, so the program's answers may depend only on the lines of
 * the current run. Repeating a run in the same process cannot show that: its hash seed stays, and
 * so does a flag that the first run has set. Therefore the lines of some runs are also given to a
 * new process, the *control*, which must answer the same.
 */
import { assertPlatformRuns } from "../../../base/host/platform-support.ts";
import { stepLimit } from "../../guards/watchdog.ts";
import { within } from "../../kernel/context.ts";
import type { Run, RunProblem } from "../../kernel/interfaces.ts";
import { stopWithServers } from "../../servers/running.ts";
import {
  type BlockingProcess,
  ProgramError,
  ProgramExit,
  ProgramTimeout,
} from "./blocking-process.ts";
import type { Executable } from "./executable.ts";
import {
  decodeCompact,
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
/**
 * The exit statuses for which no node is to blame: the program rejects the test (64), or it gets
 * SIGHUP, SIGINT, SIGKILL or SIGTERM.
 */
const OUTSIDE_STATUSES = new Set([64, 129, 130, 137, 143]);

/** Go's runtime stops if a node with goroutines uses a channel or a timer that another has made. */
const SHARED_BETWEEN_NODES = /^fatal error: .*synctest.*bubble/m;
const SHARING_MISTAKE =
  "has nodes that share a channel, a timer or a context: give each node its own, and not a global variable";

interface Exchange {
  readonly id: number;
  readonly input: ProgramInput;
}

export class SteppedProgram {
  static readonly #bySearch = new WeakMap<object, SteppedProgram>();
  /** Whether this process has run any program. */
  static wasUsed = false;

  readonly #executable: Executable;
  /** How the process has died or hung in a step of the current run; null if it still serves. */
  #death: ProgramError | null = null;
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
  static join(run: Run, executable: Executable, isShown: boolean): SteppedProgram {
    const program = this.#bySearch.getOrInsertComputed(run.search, () => {
      const created = new SteppedProgram(executable);
      stopWithServers(run.search, created);
      return created;
    });
    this.wasUsed = true;
    run.outside.push(() => program.#beginRun(run, isShown));
    run.onEnd.push(() => program.#compareWithControl(run));
    return program;
  }

  private constructor(executable: Executable) {
    this.#executable = executable;
  }

  /** Gives the program a line, and returns its answer. A failure ends the run, and returns none. */
  exchange(run: Run, input: ProgramInput): readonly ProgramOutput[] {
    // Unless `revive` has been called, the run cannot go on without the process.
    if (this.#death !== null && run.uncaught === null) this.reject(run, this.#death.message);
    if (this.#failure !== null || this.#death !== null) return [];
    const id = this.#transcript.length;
    const exchange = { id, input };

    return within(null, () => {
      const { lines, outputs } = this.#ask(run, this.#process!, exchange);
      if (this.#death === null)
        this.#transcript.push(this.#control === null ? exchange : { ...exchange, lines });
      // The id in `done` also counts the lines of stalls that never happen, which a replay lacks.
      for (const line of lines.slice(0, -1)) run.mixData(line);
      run.log?.print(input.dest, run.now, this.#process!.takeStderr());
      return outputs;
    });
  }

  /**
   * Lets a run go on after a node has taken the process down. A new process gets all earlier lines of
   * the run, and so has the same state, since the program is deterministic.
   */
  revive(run: Run): void {
    run.outside.push(async () => {
      await this.#process!.stop();
      this.#process = null;
      this.#process = await this.#executable.start(run);
      this.#death = null;
      for (const exchange of this.#transcript) this.#ask(run, this.#process, exchange);
      this.#process.takeStderr();
    });
  }

  /** Ends the search because of the latest answer. */
  reject(run: Run, mistake: string): void {
    within(null, () => this.#fail(run, this.#process!, this.#transcript.at(-1)!, mistake));
  }

  async stop(): Promise<void> {
    await Promise.all([this.#process?.stop(), this.#control?.stop()]);
    this.#executable.dispose();
  }

  async #beginRun(run: Run, isShown: boolean): Promise<void> {
    this.#transcript = [];
    const isRetried = this.#failure !== null && this.#isDeterministic && isShown;
    if (isRetried) this.#failure = null;
    if (isRetried || this.#death !== null) {
      await this.#process?.stop();
      this.#process = null;
      this.#death = null;
    }
    if (this.#failure === null) await this.#startProcesses(run);
    run.problem ??= this.#failure;
    if (run.problem === null) this.#reset(run);
  }

  #reset(run: Run): void {
    const body = { type: "reset", version: STEPPED_VERSION, latest_version: STEPPED_VERSION };
    const outputs = this.exchange(run, { src: SIMULATOR, dest: SIMULATOR, time: 0, body });
    const [answer] = outputs;
    if (outputs.length !== 2 || answer?.type !== "reset_ok")
      return this.reject(run, 'must print only "reset_ok" and "done"');
    if (answer.version === STEPPED_VERSION) return;

    const message =
      `${this.#executable.name} speaks version ${answer.version} of the stepped protocol: ` +
      `make it answer "reset" with version ${STEPPED_VERSION}, or copy the current helper ` +
      "from `strategos init --consensus`";
    this.#failure = { message, host: null, stack: null };
    run.problem = this.#failure;
  }

  async #startProcesses(run: Run): Promise<void> {
    const isSampled = ++this.#runs === this.#nextControlledRun;
    if (isSampled) this.#nextControlledRun *= CONTROLLED_RUNS.factor;
    this.#process?.takeStderr();
    await this.#control?.stop();
    this.#control = null;

    assertPlatformRuns("the test of a program");
    try {
      this.#process ??= await this.#executable.start(run);
      if (isSampled || run.log !== null) this.#control = await this.#executable.start(run);
    } catch (error) {
      const message = `${this.#executable.name} cannot be started: ${(error as Error).message}`;
      this.#failure = { message, host: null, stack: null };
    }
  }

  #ask(run: Run, process: BlockingProcess, exchange: Exchange) {
    const { id, input } = exchange;
    const lines: string[] = [];
    const outputs: ProgramOutput[] = [];
    try {
      process.writeLine(encodeInput(id, input), stepLimit());
      while (outputs.at(-1)?.type !== "done") {
        const line = process.readLine();
        const compact = decodeCompact(line, id, input.dest);
        if (compact === null && line.trim() === "") continue;
        lines.push(line);
        outputs.push(compact ?? decodeOutput(line, id, input.dest));
      }
      return { lines, outputs };
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      if (error instanceof ProgramExit && SHARED_BETWEEN_NODES.test(process.stderr)) {
        this.#fail(run, process, exchange, SHARING_MISTAKE);
        return { lines: [], outputs: [] };
      }
      if (error instanceof ProgramExit && blamesNode(error, exchange)) {
        this.#death = error;
        const text = `an error with which the program ${error.message}${lastWordsIn(process.stderr)}`;
        return { lines: [error.message], outputs: [{ type: "death", text } as const] };
      }
      const isEndlessStep = error instanceof ProgramTimeout;
      if (isEndlessStep && run.blamesEndlessStep(input.dest)) {
        this.#death = error;
        if (process === this.#process)
          run.log?.print(
            input.dest,
            run.now,
            process.takeStderr() + this.#executable.stacksOfLoop(process),
          );
        return { lines: [], outputs: [{ type: "death", text: "", isEndlessStep } as const] };
      }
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
      return this.#fail(run, control, exchange, mistake, {
        advice: this.#executable.determinismAdvice,
      });
    }
  }

  #fail(
    run: Run,
    process: BlockingProcess,
    { id, input }: Exchange,
    mistake: string,
    { advice = "", isEndlessStep = false } = {},
  ): void {
    const stderr = process.takeStderr().trim();
    const excerpt = stderr.length > MAX_STDERR ? `…${stderr.slice(-MAX_STDERR)}` : stderr;
    const message = [
      `${this.#executable.name} ${mistake}`,
      `Its last input was ${quoteLine(encodeInput(id, input))}`,
      advice,
      excerpt && `Its stderr: ${excerpt.replaceAll(/\s*\n\s*/g, " | ")}`,
    ]
      .filter(Boolean)
      .join(". ");

    this.#failure ??= { message, host: null, stack: null, isEndlessStep };
    run.problem ??= this.#failure;
  }
}

/** Whether a death of the process is blamed on the node whose request it was handling, as an exception. */
const blamesNode = ({ status }: ProgramExit, { input }: Exchange): boolean =>
  input.dest !== SIMULATOR && !OUTSIDE_STATUSES.has(status);

/**
 * Quotes the line in which a runtime explains its death, such as `fatal error: stack overflow`, or else
 * the last line. A log's time stamp is left out, since a replay has another.
 */
const lastWordsIn = (stderr: string): string => {
  const lines =
    stderr.match(/^(?:fatal error: |panic: |.*Assertion | +\w+\.go:\d+: ).*/gm) ??
    stderr.match(/\S.*/g);
  return lines === null
    ? ""
    : `: ${lines
        .at(-1)!
        .replace(/^\d{4}[-/][-\d/:.TZ ]+/, "")
        .trim()}`;
};

/** Quotes two different lines, from shortly before their first difference. */
const quoteDifference = (first: string, second: string): readonly string[] => {
  let at = 0;
  while (first[at] === second[at]) at++;
  return [first, second].map((line) => quoteLine(at > 150 ? `…${line.slice(at - 100)}` : line));
};
