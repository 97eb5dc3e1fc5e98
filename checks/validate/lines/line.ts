/**
 * The types of log lines after their translation to steps of the model, and the queue of each
 * node's lines.
 */
import type { Node } from "../../model/instance.ts";
import type { LineStamp } from "../../results/log.ts";
import { FieldUse } from "./field-use.ts";
import type { LogHandler } from "./handlers.ts";
import type { LogFields } from "./values.ts";

export interface Line {
  /** The line's position among the lines of its node, from 0. */
  readonly index: number;
  readonly file: string;
  readonly number: number;
  /** The line's text, or its value if it was given as an object. */
  readonly logged: unknown;
  readonly steps: readonly LineStep[];
  /**
   * The line's timestamp on its node's clock, in the model's time units. Null if it is unknown, or
   * the model has no time.
   */
  readonly time: number | null;
  /** The line's `at`, or else its logger's time, if the model has no time. It only suggests an order of the lines. */
  readonly timestamp: number | undefined;
  /** The line's position among the lines of all nodes; null if that order is unknown. */
  readonly order: number | null;
  /**
   * True if `time` cannot be compared with the previous line's time, for example because a restart
   * has reset the node's clock.
   */
  readonly resetsClock: boolean;
  /**
   * The line's position among the lines of all hosts, and each host's clock when the line was
   * printed. Only logs from the simulator have these.
   */
  readonly stamp: LineStamp | undefined;
  readonly clocks: LogicalClocks | null;
  /**
   * A line that names no node, or describes a step of several nodes, is copied into several nodes'
   * logs. This lists the indices of those nodes; null for an ordinary line. The search lets one of
   * them execute the line, and the others skip it.
   */
  readonly sharers: readonly number[] | null;
  /**
   * A line with a step of several nodes is copied into the logs of all nodes. True in the copies of
   * the nodes that cannot have written the line. Such a node may take part in the step, but cannot
   * initiate it.
   */
  readonly isPassive: boolean;
}

export interface LogicalClocks {
  readonly seq: number | undefined;
  readonly lamport: number | undefined;
  /** The vector clock, by node index. */
  readonly vector: readonly (number | undefined)[] | undefined;
  /** The entry in `vector` of the node that wrote the line. */
  readonly writerEntry: number | undefined;
}

/** One step of the model as a log line describes it: the event, and the results to compare. */
export interface LineStep {
  /** The handler of the logged event; null if the step has no event and only compares the state. */
  readonly handler: LogHandler | null;
  /** The index of a message's sender; null if the log omits it. */
  readonly from: number | null;
  readonly fields: LogFields;
  /** The hash of a message's tag and fields. */
  readonly hash: number;
  /**
   * All events that the logged step may stand for, since a log may omit fields. For a message whose
   * sender or fields are omitted, this is null until the search has identified the message.
   */
  events: readonly object[] | null;
  readonly sends: readonly ExpectedSend[];
  readonly state: LogFields | undefined;
  readonly isSynced: boolean;
  /** The label of the rule's outcome; undefined if the log omits it. */
  readonly outcome: string | undefined;
  /**
   * The sequence number, Lamport clock and vector clock on the step's log line; null if it has
   * none. Also null if the log marks the received message as `discarded`: a program that drops a
   * message may not have merged the message's clock into its own.
   */
  readonly clocks: LogicalClocks | null;
  /** The indices of the partners in a joint step, ascending; null if the log omits them. */
  readonly partners: readonly number[] | null;
}

export interface ExpectedSend {
  readonly to: number;
  readonly tag: string;
  readonly fields: LogFields;
}

export const isReceive = (step: LineStep): boolean => step.handler?.kind === "message";

export const isRestart = (line: Line): boolean => line.steps[0]?.handler?.kind === "restart";

export const isJoint = ({ steps }: Line): boolean =>
  steps.some(({ handler }) => handler?.kind === "joint");

/**
 * Whether the time of a logged step is irrelevant, because the step runs no rule and logs no state
 * to compare. An example is a line that only says that the node crashed.
 */
export const isTimeless = ({ handler, state }: LineStep): boolean =>
  (handler === null || handler.kind === "crash") && state === undefined;

export const isStart = (line: Line): boolean => line.steps[0]?.handler?.kind === "start";

/** The lines of one node that have been read, and that the search may still need. */
export class NodeLines {
  readonly node: Node;
  /** Whether no more lines will follow. */
  isEnded = false;
  /** Whether a line gives the state in which the node starts. */
  isStartGiven = false;
  /**
   * Whether any line has a sequence number or vector clock, by which a missing line would be
   * noticed.
   */
  hasSeq = false;
  /** Whether any line has a `timestamp`. */
  hasTimestamps = false;
  /** Whether any line has a `stamp` of the simulator. */
  hasStamps = false;
  /**
   * How many of this node's lines were also assigned to other nodes, because they name no node or
   * describe a step of several nodes.
   */
  shared = 0;
  /**
   * The number of this node's shared lines (see `shared`) that are also in the log of a node with a
   * lower index. Totals over all nodes subtract this number, so that each line counts once.
   */
  repeated = 0;
  /** The number of lines with a timestamp. */
  timed = 0;
  /** The number of lines before which an unknown amount of time has passed. */
  untimed = 0;
  /**
   * The number of lines that the user's log mapping translates to no step, and that are therefore
   * unchecked.
   */
  unmapped = 0;
  /** The fields of the logged states. */
  readonly stateFields = new FieldUse();
  /** The other parts of the logged steps, such as `sends`, and the fields of events, such as `Ack.term`. */
  readonly stepFields = new FieldUse();
  /** The index of the last line that restarts the node; -1 if there is none. */
  lastRestart = -1;
  readonly #lines: Line[] = [];
  #dropped = 0;

  constructor(node: Node) {
    this.node = node;
  }

  get length(): number {
    return this.#dropped + this.#lines.length;
  }

  at(index: number): Line | undefined {
    return index < this.length ? this.#lines[index - this.#dropped] : undefined;
  }

  add(line: Line): void {
    this.#lines.push(line);
    if (line.sharers !== null) this.shared++;
    if ((line.sharers?.[0] ?? Infinity) < this.node.index) this.repeated++;
    else if (line.steps.length === 0) this.unmapped++;
    this.hasSeq ||= (line.clocks?.seq ?? line.clocks?.writerEntry) !== undefined;
    this.hasTimestamps ||= line.timestamp !== undefined;
    this.hasStamps ||= line.stamp !== undefined;
    if (isRestart(line)) this.lastRestart = line.index;
  }

  /** Removes and returns the lines before an index. */
  dropBefore(index: number): readonly Line[] {
    const lines = this.#lines.splice(0, index - this.#dropped);
    this.#dropped = index;
    return lines;
  }
}
