/**
 * The record of one run, from which its trace is built. It takes a stack trace for every event,
 * which is slow, so only the first run of a search and the replays of a schedule keep a log.
 */
import type { WorldEvent } from "../../results/constants.ts";
import type { StepDiskCall, StepSession, WorldStep } from "../../results/world-report.ts";
import type { Deviation } from "./choices.ts";
import type { HandledRequest, RequestContext } from "./request-context.ts";

/**
 * The kind of a host's step. `immediate` covers `setImmediate` and every callback of the event loop
 * that has no kind of its own.
 */
export type TaskKind = "start" | "timer" | "immediate" | "message" | "disk";

/** The cause of an event, for the trace: the step and the source code that scheduled it. */
export interface Origin {
  /** The index of the log entry whose step scheduled the event; -1 for the world's setup. */
  readonly cause: number;
  /** Holds the stack trace. Read it only after the run, since formatting may load source maps. */
  stack: Error;
  /**
   * The log entry in which a request reached a real server. It is set for the request itself, for
   * the server's steps that serve it, and for the reply.
   */
  request?: RunLogEntry | undefined;
  /** Set if the event belongs to a connection to a real server. */
  session?: Pick<StepSession, "connection" | "kind">;
  /** Set for a message that opens or closes a TCP connection. */
  segment?: WorldStep["segment"];
  /**
   * For a reply of a real server, a hash of the content that must recur when the run is replayed.
   */
  digest?: number;
  /** For a request to a real server, its text without the abbreviations of its label. */
  fullText?: string;
  /** For a message that was lost, the index of the latest log entry at that moment. */
  lostAfter?: number;
  /** The incoming HTTP request in whose context the event was scheduled. */
  readonly handling: HandledRequest | undefined;
  /** How many of `RequestContext.promises` existed when the event was scheduled. */
  readonly promiseCount: number;
}

/** A message that was sent, whether or not it has arrived. */
export interface LoggedSend {
  readonly from: string;
  readonly to: string;
  readonly label: () => string;
  readonly origin: Origin;
}

/** One item of a run's log: a step of a host, a fault, or the end of a fault. */
export interface RunLogEntry {
  /** Virtual time, in milliseconds. */
  readonly time: number;
  readonly kind: WorldEvent;
  /** The host that runs or is affected; null for the start and the end of a partition. */
  readonly host: string | null;
  /** The sender of a message. */
  readonly from: string | null;
  /** The message, the call or the fault in a few words: `GET /orders`, `mkdir /f.lock`. */
  readonly label: string;
  /** The hosts on one side of a partition. */
  readonly side: readonly string[];
  readonly origin: Origin | null;
  /** What the host printed or noted, and the results of its synchronous disk calls. */
  readonly notes: string[];
  readonly diskCalls: StepDiskCall[];
  /** What makes the step notable, such as a vote (`marks.ts`). */
  readonly marks: {
    readonly host: string;
    readonly kind: string;
    readonly text: string | undefined;
  }[];
  /**
   * The non-default choices (delays, reorderings or faults) that the run made from the start of
   * this log entry to the start of the next.
   */
  readonly deviations: Deviation[];
}

/** Enough frames to get from a simulated built-in through a library to the user's code. */
const FRAMES = 40;

/** An error whose stack trace reaches the user's code. */
export const deepStack = (message?: string): Error => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES;
  const error = new Error(message);
  Error.stackTraceLimit = stackTraceLimit;
  return error;
};

export class RunLog {
  readonly entries: RunLogEntry[] = [];
  /** The non-default choices (delays, reorderings or faults) made before the first log entry. */
  readonly deviations: Deviation[] = [];
  /** Called when the world has reached the state after the latest entry, or its initial state. */
  onState: () => void = () => {};

  /** What the hosts have written to their standard output and standard error, line by line. */
  readonly output: { readonly host: string; readonly time: number; text: string }[] = [];
  /** For each host, its latest line of output, if that still lacks its end. */
  readonly #openLines = new Map<string, { text: string }>();

  readonly sendings: LoggedSend[] = [];
  /**
   * Maps each non-default choice of the run, such as a delay, to the event that it affects, such as
   * a message's arrival. If the choice did not postpone an existing event, this is the first event
   * that was scheduled after the choice.
   */
  readonly affected = new Map<Deviation, Origin>();
  /**
   * `created[i]` and `resumed[i]` list the promises that the step of log entry i created and
   * resumed, each as the stack trace of its creation. When a connection pool sends a query, the
   * user's code may no longer be on the stack, and these traces help to find the user's line. Null
   * unless the world has a real server.
   */
  promises: Record<"created" | "resumed", Error[][]> | null = null;
  /** Null unless the run is recorded as a counterexample, and its world has a real server. */
  context: RequestContext | null = null;
  /** True if stack traces are captured for only a sample of the promises, since each capture is slow. */
  readonly samplesPromises: boolean;
  #unattributed: Deviation | null = null;

  constructor(samplesPromises = false) {
    this.samplesPromises = samplesPromises;
  }

  /** Captures the current step and stack trace, for an event that is being scheduled. */
  origin(): Origin {
    const origin = {
      cause: this.entries.length - 1,
      stack: deepStack(),
      handling: this.context?.current,
      promiseCount: this.context?.promises.length ?? 0,
    };
    this.affect(origin);
    return origin;
  }

  /**
   * Records `origin` as the event that the run's latest non-default choice delays. Does nothing if
   * an event was already recorded for that choice.
   */
  affect(origin: Origin | null): void {
    if (origin !== null && this.#unattributed !== null)
      this.affected.set(this.#unattributed, origin);
    this.#unattributed = null;
  }

  send(from: string, to: string, label: () => string): Origin {
    const origin = this.origin();
    this.sendings.push({ from, to, label, origin });
    return origin;
  }

  /** Records that a message will never arrive. */
  lose(origin: Origin | null): void {
    if (origin !== null) origin.lostAfter = this.entries.length - 1;
  }

  add(entry: Pick<RunLogEntry, "time" | "kind" | "host" | "label"> & Partial<RunLogEntry>): void {
    const lists = { side: [], notes: [], diskCalls: [], marks: [], deviations: [] };
    this.entries.push({ from: null, origin: null, ...lists, ...entry });
  }

  note(text: string): void {
    this.entries.at(-1)?.notes.push(text);
  }

  /** @param note describes a synchronous call. An asynchronous call is a step, and has a label. */
  addDiskCall(call: StepDiskCall, note?: string): void {
    const entry = this.entries.at(-1);
    entry?.diskCalls.push(note === undefined ? call : { ...call, note: entry.notes.length });
    if (note !== undefined) this.note(note);
  }

  print(host: string, time: number, text: string): void {
    for (const piece of text.match(/[^\n]*\n|[^\n]+/g) ?? []) {
      if (!this.#openLines.has(host)) this.output.push({ host, time, text: "" });
      const line = this.#openLines.get(host) ?? this.output.at(-1)!;
      line.text += piece.replace(/\r?\n$/, "");

      if (piece.endsWith("\n")) this.#openLines.delete(host);
      else this.#openLines.set(host, line);
    }
  }

  notePromise(how: "created" | "resumed", stack: Error | undefined): void {
    if (this.promises !== null && stack !== undefined)
      (this.promises[how][this.entries.length - 1] ??= []).push(stack);
  }

  deviate(deviation: Deviation): void {
    (this.entries.at(-1) ?? this).deviations.push(deviation);
    this.#unattributed = deviation;
  }
}
