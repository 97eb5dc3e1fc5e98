/** One node: the process that runs it at present, its pipes, and a watchdog against hangs. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { MAX_LINE, megabytes } from "./limits.ts";
import { Lines } from "./lines.ts";
import { excerptOf } from "./message.ts";
import { NodeLog, type NodeLogOptions } from "./node-log.ts";
import { startGroup, type ProcessGroup } from "./process-group.ts";

export interface NodeOptions extends NodeLogOptions {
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
  readonly log: NodeLog;
  /** `starting` lasts until the node has answered `init` and the workload's setup. */
  state: "down" | "starting" | "up" | "paused" = "down";
  /** When the node last crashed: what was sent to it before is lost. */
  crashedAt = -1;
  /** The number of lines on standard output, through all restarts. */
  lines = 0;
  readonly #options: NodeOptions;
  readonly #folder: string;
  #group: ProcessGroup | null = null;
  #output: Lines | null = null;
  #ended: Promise<unknown> = Promise.resolve();
  /** The request after which the node has shown no sign of life. */
  #awaited: { readonly type: string; ticks: number } | null = null;
  #blockedTicks = 0;

  constructor(name: string, options: NodeOptions) {
    this.name = name;
    this.#options = options;
    this.#folder = join(options.folder, "nodes", name);
    for (const folder of [this.#folder, join(options.folder, "node-logs")])
      mkdirSync(folder, { recursive: true });
    this.log = new NodeLog(name, options);
  }

  /** Whether the process runs, and its pipe has taken all earlier writes. */
  get takesInput(): boolean {
    return this.state !== "paused" && this.#group?.stdin.writableLength === 0;
  }

  /** Whether it runs, but has printed nothing since a call. */
  get isSilent(): boolean {
    return this.state === "up" && this.#awaited !== null;
  }

  /** Resolves once the process runs, or has failed to. Waits for the end of the previous one. */
  async start(): Promise<void> {
    this.state = "starting";
    const started = this.#ended.then(() => startGroup(this.#options.command, this.#folder));
    this.#ended = started.then(
      (group) => this.#run(group),
      (error: Error) => this.#options.onProblem(this, `cannot start: ${error.message}`),
    );
    await started.catch(() => {});
  }

  /** Kills the whole process group. What the node printed but the harness has not read is lost. */
  async kill(): Promise<void> {
    this.#group?.signal("SIGKILL");
    [this.state, this.#group] = ["down", null];
    this.crashedAt = this.#options.now();
    await this.#ended;
  }

  /** Lets all messages through, after the setup or a pause. */
  serve(): void {
    if (this.state === "starting") this.#awaited = null;
    this.state = "up";
    this.#options.onDrain();
  }

  pause(): void {
    if (this.state !== "up") return;
    this.#group!.signal("SIGSTOP");
    this.state = "paused";
  }

  resume(): void {
    if (this.state !== "paused") return;
    this.#group!.signal("SIGCONT");
    this.serve();
  }

  write(text: string): void {
    this.#blockedTicks = 0;
    this.#group?.stdin.write(text, this.#options.onDrain);
  }

  /** Starts the watchdog for a request. Any line stops it, but a starting node must respond. */
  expect(type: string): void {
    if (this.state === "starting" || this.#awaited === null) this.#awaited = { type, ticks: 0 };
  }

  async #run(group: ProcessGroup): Promise<void> {
    const { now, patience, onLine, onProblem } = this.#options;
    if (this.state === "down") group.signal("SIGKILL");
    else this.#group = group;
    let at = 0;
    const output = (this.#output = new Lines(MAX_LINE, (text, isCut) => {
      if (this.#group !== group) return;
      this.lines++;
      // This also removes a carriage return and a byte order mark.
      const line = text.trim();
      if (isCut) {
        const limit = megabytes(MAX_LINE);
        onProblem(this, `printed a line of more than ${limit}: ${excerptOf(line)}`, this.lines);
      } else if (line !== "") {
        if (this.state !== "starting") this.#awaited = null;
        onLine(this, line, at);
      }
    }));
    group.stdout.on("data", (chunk: Buffer) => {
      at = now();
      if (this.#group === group) output.push(chunk);
    });
    this.log.endLine();
    group.stderr.on("data", (chunk: Buffer) => {
      this.log.write(chunk);
      if (this.log.isFlooded)
        onProblem(this, `floods its standard error: ${megabytes(this.log.size)} so far`);
    });
    const watchdog = setInterval(() => this.#watch(), (patience * 1000) / TICKS);
    const how = await group.ended;
    clearInterval(watchdog);
    if (this.#group !== group) return;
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
