/** One node on pipes: its state, its lines of output, and a watchdog against hangs. */
import type { SupervisedProcess, Supervisor } from "../processes/supervisor.ts";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { MAX_LINE, megabytes } from "../processes/limits.ts";
import { Lines } from "../processes/lines.ts";
import { lineExcerpt } from "./message.ts";

export interface ProgramNodeOptions {
  readonly supervisor: Supervisor;
  /** The run's folder. */
  readonly folder: string;
  readonly command: readonly string[];
  /** Seconds after which a node counts as hung. */
  readonly patience: number;
  readonly now: () => number;
  /** A fault excuses the silence of every node, since one may wait for another. */
  readonly isFaulty: () => boolean;
  readonly onLine: (node: ProgramNode, line: string, at: number) => void;
  /** Called when the node's input can take more. */
  readonly onDrain: () => void;
  readonly onProblem: (node: ProgramNode, message: string, line?: number) => void;
}

/** The watchdog counts ticks instead of time, so that a stall of the harness is not a hang. */
const TICKS = 20;

export class ProgramNode {
  readonly name: string;
  /** `starting` lasts until the node has answered `init` and the workload's setup. */
  state: "down" | "starting" | "up" | "paused" = "down";
  /** When the node last crashed: what was sent to it before is lost. */
  crashedAt = -1;
  /** The number of lines on standard output, through all restarts. */
  lines = 0;
  readonly #options: ProgramNodeOptions;
  readonly #folder: string;
  #process: SupervisedProcess | null = null;
  #output: Lines | null = null;
  /** The request after which the node has shown no sign of life. */
  #awaited: { readonly type: string; ticks: number } | null = null;
  #blockedTicks = 0;

  constructor(name: string, options: ProgramNodeOptions) {
    this.name = name;
    this.#options = options;
    this.#folder = join(options.folder, "nodes", name);
    mkdirSync(this.#folder, { recursive: true });
  }

  /** Whether the process runs, and its pipe has taken all earlier writes. */
  get takesInput(): boolean {
    return this.state !== "paused" && this.#process?.stdin.writableLength === 0;
  }

  /** Whether it runs, but has printed nothing since a call. */
  get isSilent(): boolean {
    return this.state === "up" && this.#awaited !== null;
  }

  /** Resolves once the process runs, or has failed to. */
  async start(): Promise<void> {
    this.state = "starting";
    const { supervisor, command, onProblem } = this.#options;
    await supervisor.start(this.name, command, this.#folder).then(
      (process) => void this.#run(process),
      (error: Error) => onProblem(this, `cannot start: ${error.message}`),
    );
  }

  /** What the node printed but the harness has not read is lost. */
  kill(): Promise<void> {
    [this.state, this.#process] = ["down", null];
    this.crashedAt = this.#options.now();
    return this.#options.supervisor.kill(this.name);
  }

  /** Lets all messages through, after the setup or a pause. */
  serve(): void {
    if (this.state === "starting") this.#awaited = null;
    this.state = "up";
    this.#options.onDrain();
  }

  setPaused(isPaused: boolean): void {
    if (this.state !== (isPaused ? "up" : "paused")) return;
    this.#options.supervisor.setPaused(this.name, isPaused);
    if (isPaused) this.state = "paused";
    else this.serve();
  }

  write(text: string): void {
    this.#blockedTicks = 0;
    this.#process?.stdin.write(text, this.#options.onDrain);
  }

  /** Starts the watchdog for a request. Any line stops it, but a starting node must respond. */
  expect(type: string): void {
    if (this.state === "starting" || this.#awaited === null) this.#awaited = { type, ticks: 0 };
  }

  async #run(process: SupervisedProcess): Promise<void> {
    const { now, patience, onLine, onProblem } = this.#options;
    if (!process.isDoomed) this.#process = process;
    let at = 0;
    const output = (this.#output = new Lines(MAX_LINE, (text, isCut) => {
      if (process.isDoomed) return;
      this.lines++;
      // This also removes a carriage return and a byte order mark.
      const line = text.trim();
      if (isCut) {
        const limit = megabytes(MAX_LINE);
        onProblem(this, `printed a line of more than ${limit}: ${lineExcerpt(line)}`, this.lines);
      } else if (line !== "") {
        if (this.state !== "starting") this.#awaited = null;
        onLine(this, line, at);
      }
    }));
    process.stdout.on("data", (chunk: Buffer) => {
      at = now();
      if (!process.isDoomed) output.push(chunk);
    });
    const watchdog = setInterval(() => this.#watch(), (patience * 1000) / TICKS);
    const how = await process.ended;
    clearInterval(watchdog);
    if (process.isDoomed) return;
    const when = this.state === "starting" ? "while it was starting" : "before the end of the run";
    const after = this.lines === 0 ? "" : `, after line ${this.lines} of its output`;
    onProblem(this, `${how} ${when}${after}`);
  }

  #watch(): void {
    if (this.state === "paused" || this.state === "down") return;
    const { patience, isFaulty, onProblem } = this.#options;
    if (!this.takesInput && ++this.#blockedTicks > TICKS)
      onProblem(this, `has not read its standard input for ${patience} s`);
    if (this.state === "up" && isFaulty()) return;
    if (this.#awaited === null || ++this.#awaited.ticks <= TICKS) return;
    const { type } = this.#awaited;
    const what =
      this.state === "starting"
        ? `did not answer ${type} within ${patience} s`
        : `hangs: it got the request ${type}, and has printed nothing for ${patience} s since line ${this.lines}`;
    if (this.#output!.isInLine)
      onProblem(this, `${what}; its last line lacks a newline`, this.lines + 1);
    else onProblem(this, `${what}; does it flush standard output after each line?`);
  }
}
