/**
 * Translates a node's parsed log lines to steps of the model. It applies the user's mapping, if
 * there is one, resolves the names of events and nodes, and converts fields and timestamps. A
 * malformed line is a `UsageError` here; whether a well-formed line can happen is left to the
 * search.
 */
import { equal } from "../../../models/language/protocol.ts";
import { unlessThrows, UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { withoutUndefined } from "../../base/values.ts";
import { fieldNamesOf } from "../../model/faults/restarts.ts";
import type { Node } from "../../model/instance.ts";
import { NOTICES } from "../../model/instance/network-kinds.ts";
import { holdsCountdown } from "../../model/schema/countdowns.ts";
import { isPlainObject, type StructShape } from "../../model/schema/shape.ts";
import {
  LOGGER_FIELDS,
  type LogLine,
  type LogSend,
  type LogStep,
  type ParsedLine,
} from "../../results/log.ts";
import type { FieldUse } from "./field-use.ts";
import { type LogHandler, fieldlessHandler } from "./handlers.ts";
import {
  type ExpectedSend,
  isRestart,
  isTimeless,
  type LogicalClocks,
  type Line,
  type NodeLines,
  type LineStep,
} from "./line.ts";
import { migrateLogStep } from "./released-store.ts";
import { callMapping, linePartOf, logNameOf, type LogSetup } from "./setup.ts";
import { loggerTimeOf, millisecondsText, parseTimestamp, timeInUnits } from "./times.ts";
import {
  checkedValueOf,
  countFields,
  type LogFields,
  convertFields,
  hashMessage,
  nodeOf,
  wrongValue,
} from "./values.ts";

/** The field names that mark an object as a step in the standard log format. */
export const STEP_KEYS = [
  "on",
  "from",
  "fields",
  "sends",
  "state",
  "synced",
  "discarded",
  "initial",
];
/**
 * All valid field names of a logged step. Only `STEP_KEYS` are used to tell steps from unrelated
 * output, since names such as `tag` and `kind` are common in other logs too.
 */
const ALL_STEP_KEYS = [...STEP_KEYS, "tag", "kind", "round", "partners", "outcome"];
export const LINE_KEYS = [
  ...ALL_STEP_KEYS,
  "version",
  "node",
  "seq",
  "at",
  "lamport",
  "vector",
  "steps",
];
const NONE: readonly never[] = [];
const UNTIMED = { time: null, resetsClock: false };
const NO_FIELDS: LogFields = Object.freeze({});

export const loggedNode = ({ instance, names }: LogSetup, name: unknown, path: string): Node => {
  const index = instance.indexOf.get(nodeOf(name, names) ?? "");
  if (index !== undefined) return instance.nodes[index]!;
  if (typeof name !== "string" && typeof name !== "number") throw wrongValue(path, "a node", name);
  const unknown = unknownName("node", String(name), [...names.keys()]);
  throw new UsageError(`${unknown}; set the model's parameters, or list the log's names in nodes`);
};

export class UnknownEvent extends UsageError {}

/**
 * Builds the error for an event or message that a node's role does not have. It says which model
 * node the log's name was mapped to, since the `nodes` option may list the names in the wrong
 * order.
 */
const unknownTagError = (
  setup: LogSetup,
  node: Node,
  what: string,
  tag: string,
  known: readonly string[],
) => {
  const name = logNameOf(setup, node);
  const hint = name === undefined ? "" : `; in nodes, ${name} stands for ${node.id}`;
  return new UnknownEvent(unknownName(what, tag, known, { of: node.role }) + hint);
};

const expectObject = (path: string, value: unknown): LogFields => {
  if (!isPlainObject(value)) throw wrongValue(path, "an object", value);
  return value;
};

const expectList = <T>(path: string, value: readonly T[] | null | undefined): readonly T[] => {
  if (value === undefined || value === null) return NONE;
  if (!Array.isArray(value)) throw wrongValue(path, "a list", value);
  return value;
};

export const isLoggerField = (key: string, value: unknown): boolean =>
  LOGGER_FIELDS.includes(key) && (typeof value === "string" || typeof value === "number");

/**
 * Throws a `UsageError` if an object has an unknown key, since a misspelt key would silently check
 * nothing.
 */
const expectKeys = (path: string, value: unknown, known: readonly string[]): void => {
  const fields = expectObject(path, value);
  const isLine = known === LINE_KEYS;
  for (const key in fields) {
    if (
      known.includes(key) ||
      fields[key] === undefined ||
      (isLine && isLoggerField(key, fields[key]))
    )
      continue;
    const remedy = isLine ? "; a log in another format needs a mapping" : "";
    throw new UsageError(unknownName("field", key, known, { of: path }) + remedy);
  }
};

/** Accepts `tag` as an alias of `on`. */
const withOn = (step: LogStep): LogStep =>
  (step.on ?? null) === null && step.tag !== undefined ? { ...step, on: step.tag } : step;

/** Whether a mapping has found no event for a step, as in `{ on: EVENTS[name] }`, and it has no other use. */
const hasLostItsEvent = (step: LogStep): boolean =>
  ("on" in step || "tag" in step) &&
  (step.on ?? step.tag ?? step.initial ?? undefined) === undefined &&
  step.synced !== true &&
  countFields(step.state ?? NO_FIELDS) + countFields(step.sends ?? NONE) === 0;

/** The parts of a step that any event may have, and that are not compared if they are undefined. */
const OPTIONAL_PARTS = ["state", "sends", "outcome"] as const;

/** Translates the lines of one node, in order. */
export class Translator {
  readonly #setup: LogSetup;
  readonly #log: NodeLines;
  readonly #node: Node;
  /**
   * The fields that a logged state may have. Null allows any field, as is needed if the user's log
   * mapping has a `view` function, which gives states another form.
   */
  readonly #stateFields: readonly string[] | null;
  /** The state fields whose schema is a map, in which an undefined value means that there is no entry. */
  readonly #mapFields: readonly string[];
  /** The state fields whose schema is a map that is represented as a plain object. */
  readonly #recordFields: readonly string[];
  /**
   * An object in which the `steps` function of the user's log mapping can keep data from one line
   * of a node to the next.
   */
  readonly #memory = {};
  #previousLine: unknown;
  /** The highest timestamp since the node's clock was last reset, in the model's units. */
  #time = -Infinity;
  /**
   * Whether any line has had its own timestamp, in the field `at`. From then on, the times at which
   * a simulated host printed its lines are ignored.
   */
  #hasLoggedTime = false;
  #isDown: boolean;
  #hasEvents = false;
  /**
   * The simulator lists a process's crashes and restarts separately from its log output. This is
   * the index of the first entry in that list that has not been handled yet.
   */
  #faultCount = 0;

  constructor(setup: LogSetup, log: NodeLines) {
    this.#setup = setup;
    this.#log = log;
    this.#node = log.node;
    this.#isDown = log.node.startsDown;

    const shape = setup.mapping.view === undefined ? log.node.shape : null;
    this.#stateFields = shape && fieldNamesOf(shape);
    const maps = (shape?.kind === "struct" ? shape.fields : []).flatMap(({ name, shape }) =>
      shape.kind === "map" ? [{ name, isRecord: shape.record }] : [],
    );
    this.#mapFields = maps.map(({ name }) => name);
    this.#recordFields = maps.filter(({ isRecord }) => isRecord).map(({ name }) => name);
  }

  /**
   * Translates the node's next line and returns it. Crashes and restarts that precede the line are
   * added to the node's log first.
   * @param faults the crashes and restarts that the line's source has reported so far.
   * @throws UsageError for a malformed line.
   */
  translate(
    file: string,
    { parsed, clocks }: { readonly parsed: ParsedLine; readonly clocks: LogicalClocks | null },
    faults: readonly ParsedLine[],
    onFault: (line: Line) => void,
  ): Line {
    const logged = this.#stepsOf(parsed.value, this.#memory).map(withOn);
    this.#previousLine = parsed.value;

    // The simulator lists a process's crashes and restarts in `faults`, apart from its log. If this
    // line itself logs a restart or the initial state, skip the unhandled entries of `faults`, or
    // the node would restart twice.
    const hasInitial = !this.#hasEvents && (logged[0]?.initial ?? null) !== null;
    if (hasInitial || logged[0]?.on === "Restart") this.#faultCount = faults.length;
    this.addFaults(file, faults, onFault);

    const steps = logged.map((step, at) => this.#translateStep(step, at, clocks));
    const line = this.#buildLine(file, parsed, steps, clocks);
    if (isRestart(line) && steps.some(({ handler }) => handler?.kind === "message"))
      throw new UsageError("a line that restarts its node cannot receive a message");
    if (steps.length > 1 && steps.filter(({ handler }) => handler?.kind === "joint").length > 1)
      throw new UsageError("a line can have only one joint step");
    return line;
  }

  /**
   * Whether a log line records a `Restart`, other than the first start of a node that begins down.
   * Lines arrive here unsorted, and are translated again later. So the `steps` function of the
   * user's mapping gets a throwaway `memory`, and not the object in which it keeps data between
   * lines.
   */
  isRestartLine(value: unknown): boolean {
    if (this.#node.startsDown && this.#log.length === 0) return false;
    return (
      unlessThrows(UsageError, () => this.#stepsOf(value, {}).map(withOn))?.[0]?.on === "Restart"
    );
  }

  /**
   * Appends `Crash` and `Restart` lines to the node's log for the entries of `faults` that are new
   * since the last call. `faults` lists the crashes and restarts that the simulator has reported.
   */
  addFaults(file: string, faults: readonly ParsedLine[], onFault: (line: Line) => void): void {
    while (this.#faultCount < faults.length) {
      const fault = faults[this.#faultCount++]!;
      const value = { on: fault.fault };
      if (value.on === "Crash" && this.#isDown) continue;
      const line = this.#buildLine(
        file,
        { ...fault, value },
        [this.#translateStep(value, 0, null)],
        null,
      );
      onFault(line);
      this.#log.add(line);
    }
  }

  #buildLine(
    file: string,
    parsed: ParsedLine,
    steps: readonly LineStep[],
    clocks: LogicalClocks | null,
  ): Line {
    const { number, value, text, stamp } = parsed;
    const { time, resetsClock } = this.#readTime(file, parsed, steps);
    return {
      index: this.#log.length,
      file,
      number,
      logged: text ?? value,
      steps,
      time,
      resetsClock,
      timestamp: this.#timestampOf(parsed),
      order: this.#setup.isOrdered ? (stamp?.order ?? number) : null,
      stamp,
      clocks,
      sharers: null,
      isPassive: false,
    };
  }

  /** In a model without time, a timestamp only orders the lines, so it may also be a date. */
  #timestampOf({ value, fault }: ParsedLine): number | undefined {
    if (this.#setup.time !== null || fault !== undefined) return undefined;
    const at = linePartOf(this.#setup, "at", value);
    if (this.#setup.mapping.at !== undefined) this.#log.stepFields.see("at", at);
    if (at === undefined) return loggerTimeOf(value);

    const timestamp = parseTimestamp(at);
    if (timestamp === undefined) throw wrongValue("at", "milliseconds or an ISO date", at);
    return timestamp;
  }

  /**
   * Reads a line's timestamp, checks that the node's clock does not go back, and counts the line as
   * timed or untimed. A line without the field `at` gets the time at which the simulator saw it
   * printed, unless an earlier line had `at`: the two clocks may have different origins.
   */
  #readTime(file: string, { value, stamp, fault }: ParsedLine, steps: readonly LineStep[]) {
    const { time } = this.#setup;
    if (time === null) return UNTIMED;

    const loggedTime = fault === undefined ? linePartOf(this.#setup, "at", value) : undefined;
    const isSupplied = time.unit !== null && !this.#hasLoggedTime;
    const at = loggedTime ?? (isSupplied ? stamp?.clocks[file] : undefined);
    const isRestarted = steps[0]?.handler?.kind === "restart";
    if (at === undefined) {
      if (isRestarted) this.#time = -Infinity;
      if (!steps.every(isTimeless)) this.#log.untimed++;
      return UNTIMED;
    }

    const now = timeInUnits(time, at);
    const goesBack = now + time.slack < this.#time;
    const resetsClock =
      (loggedTime !== undefined && !this.#hasLoggedTime) || (isRestarted && goesBack);
    if (goesBack && !resetsClock)
      throw new UsageError(
        `at: the clock of ${this.#node.id} goes back by ${millisecondsText(time, this.#time - now)}: ` +
          "log a monotonic clock, and the lines in order or with seq",
      );

    // This line has its own timestamp, but the previous line was timed by the simulator's clock. So
    // the time between the two lines is unknown.
    if (resetsClock && !isRestarted && this.#log.timed > 0) this.#log.untimed++;
    this.#hasLoggedTime ||= loggedTime !== undefined;
    this.#time = resetsClock ? now : Math.max(this.#time, now);
    this.#log.timed++;
    return { time: now, resetsClock };
  }

  #stepsOf(value: unknown, memory: object): readonly LogStep[] {
    const { mapping } = this.#setup;
    if (mapping.steps !== undefined) {
      const context = { node: this.#node.id, before: this.#previousLine, memory };
      const steps = callMapping("steps", () => mapping.steps!(value, context));
      if (!Array.isArray(steps)) throw wrongValue("the mapping's steps", "a list", steps);
      for (const step of steps) expectKeys("a step", step, ALL_STEP_KEYS);
      if (steps.some(hasLostItsEvent))
        throw new UsageError(
          "the mapping's steps: on is undefined, so the step checks nothing; " +
            "name the line's event, or return no step",
        );
      return steps;
    }

    expectKeys("a line", value, LINE_KEYS);
    const line = value as LogLine;
    if ((line.version ?? 1) !== 1) throw wrongValue("version", "1", line.version);
    const steps = expectList("steps", line.steps);
    for (const step of steps) expectKeys("a step", step, ALL_STEP_KEYS);
    if (
      steps.length > 0 &&
      withOn(line).on === undefined &&
      expectList("sends", line.sends).length > 0
    )
      throw new UsageError("sends: the line has no on; give them in the step that sends them");
    return [...steps, line];
  }

  /**
   * Validates one logged step, and resolves its event, sender, fields and sends against the model.
   * A step need not name an event (`on`). Without an event, `handler` is null, and the step may
   * have neither a sender nor fields.
   */
  #translateStep(logged: LogStep, at: number, clocks: LogicalClocks | null): LineStep {
    const step = migrateLogStep(this.#setup, this.#node, logged);
    const { mapping, names } = this.#setup;
    const handler = this.#resolveHandler(step, at);
    if (handler === null && at === 0 && (step.kind ?? null) !== null)
      throw new UsageError("kind: the step has no on");

    const sender = step.from ?? null;
    const from = sender === null ? null : loggedNode(this.#setup, sender, "from");
    const isMessage = handler?.kind === "message";
    if (from !== null && !isMessage)
      throw new UsageError(`from: ${handler?.tag ?? "a step without on"} is not a message`);

    const given = expectObject("fields", step.fields ?? NO_FIELDS);
    if (handler === null && countFields(given) > 0)
      throw new UsageError("fields: the step has no on");
    const fields =
      handler === null ? NO_FIELDS : this.#fieldsOf(handler, given, this.#log.stepFields);

    if (mapping.steps !== undefined) this.#recordParts(step, handler);

    const state = step.state ?? undefined;
    if (state !== undefined) this.#recordStateFields(expectObject("state", state));
    if (typeof (step.synced ?? false) !== "boolean")
      throw wrongValue("synced", "true or false", step.synced);
    const outcome = step.outcome ?? undefined;
    if (typeof (outcome ?? "") !== "string") throw wrongValue("outcome", "a label", outcome);
    if (outcome !== undefined && handler === null)
      throw new UsageError("outcome: the step has no on");

    return {
      handler,
      from: from?.index ?? null,
      fields,
      hash: isMessage ? hashMessage(handler.tag, fields, mapping.shown && names) : 0,
      events: handler === null ? NONE : this.#eventsOf(handler, fields, from),
      sends: this.#sendsOf(expectList("sends", step.sends)),
      state: state && this.#withPairs(state),
      isSynced: step.synced === true || handler?.kind === "start",
      outcome,
      clocks: step.discarded === true ? null : clocks,
      partners: this.#partnersOf(step, handler),
    };
  }

  #partnersOf({ partners }: LogStep, handler: LogHandler | null): readonly number[] | null {
    if (partners === undefined || partners === null) return null;
    if (handler?.kind !== "joint") throw new UsageError("partners: the step is no joint step");
    const nodes = expectList("partners", partners).map((name) =>
      loggedNode(this.#setup, name, "partners"),
    );
    return nodes.map(({ index }) => index).toSorted((a, b) => a - b);
  }

  /** Records the parts that a mapping has written into a step, even as undefined. */
  #recordParts(step: LogStep, handler: LogHandler | null): void {
    const { stepFields } = this.#log;
    for (const part of OPTIONAL_PARTS) if (part in step) stepFields.see(part, step[part]);
    if (handler === null) return;

    const see = (part: "from" | "fields" | "partners"): void => {
      if (part in step) stepFields.see(handler.tag, true).see(part, step[part]);
    };
    if (handler.kind === "message") see("from");
    if (handler.kind === "joint") see("partners");
    if ((handler.shape as StructShape).fields.length > 0) see("fields");
  }

  #recordStateFields(state: LogFields): void {
    for (const name in state) {
      // Reject a state field that this node's role does not have, unless its value is undefined.
      // The user's log mapping may return `{ term: line.term, votes: line.votes }` for every role
      // alike.
      if (state[name] !== undefined && this.#stateFields?.includes(name) === false)
        expectKeys("state", { [name]: null }, this.#stateFields);
      const field = this.#log.stateFields.see(name, state[name]);
      if (!this.#mapFields.includes(name)) field.seeInside(state[name]);
    }
  }

  /**
   * Rewrites each map in a logged state from `{ a: 1 }` to `[["a", 1]]`, so that it is compared in
   * full. Logged objects may omit fields, so `{ a: 1 }` would also match the model's
   * `{ a: 1, b: 2 }`.
   */
  #withPairs(state: LogFields): LogFields {
    for (const name of this.#recordFields)
      if (isPlainObject(state[name]))
        state = { ...state, [name]: Object.entries(withoutUndefined(state[name])) };
    return state;
  }

  #createStartHandler(given: LogFields): LogHandler {
    if (this.#hasEvents) throw new UsageError("initial must precede the first event of its node");

    const { shape } = this.#node;
    const { names } = this.#setup;
    // A logged initial state may omit fields only if its schema is a struct. The members of a union
    // have different fields, so such a state must be given whole.
    const isPartial = shape.kind === "struct";
    const fields = isPartial
      ? convertFields(shape, given, names, "initial")
      : (checkedValueOf(shape, given, names, "initial") as LogFields);
    const rule = (state: object) => ({
      state: { ...(isPartial && state), ...fields },
      sends: NONE,
    });
    this.#log.isStartGiven = true;
    return fieldlessHandler("start", this.#node, "start", [rule]);
  }

  #resolveHandler({ on, initial, discarded }: LogStep, at: number): LogHandler | null {
    this.#hasEvents ||= on !== undefined && on !== null;
    if (discarded === true && (on ?? null) === null)
      throw new UsageError("discarded: the step has no on");
    if (initial !== undefined && initial !== null)
      return this.#createStartHandler(expectObject("initial", initial));
    if (on === undefined || on === null) return null;
    if (typeof on !== "string") throw wrongValue("on", "text", on);

    const { index, id } = this.#node;
    const { instance } = this.#setup;
    const handlers = this.#setup.handlers[index]!;
    const handler = handlers.get(on);
    if (handler === undefined) {
      if (NOTICES.some((notice) => notice === on))
        throw new UnknownEvent(`${on}: no connection breaks in scenario ${instance.scenarioName}`);
      throw unknownTagError(this.#setup, this.#node, "event", on, [...handlers.keys()]);
    }

    if (handler.kind === "joint" && instance.nodes.some(({ shape }) => holdsCountdown(shape)))
      throw new UsageError(`${on} is a joint step, which logs cannot follow beside countdowns`);
    if (handler.kind === "restart" && at > 0)
      throw new UsageError("Restart must be the first step of its line");
    if (this.#isDown && handler.kind !== "restart")
      throw new UsageError(`${id} is down: expected Restart, actual ${on}`);
    this.#isDown = handler.kind === "crash";

    if (typeof (discarded ?? false) !== "boolean")
      throw wrongValue("discarded", "true or false", discarded);
    if (discarded !== true) return handler;
    if (handler.kind !== "message") throw new UsageError(`discarded: ${on} is not a message`);
    return { ...handler, rules: [() => null] };
  }

  #fieldsOf({ kind, tag, shape }: LogHandler, given: LogFields, use: FieldUse): LogFields {
    const { mapping, names } = this.#setup;
    if (kind === "message" && mapping.shown) {
      use.see(tag, true).seeInside(given);
      return given;
    }

    // A mapping may give the same fields to all events, so only those of this event are recorded.
    for (const { name, optional } of (shape as StructShape).fields)
      if (!optional && name in given) use.see(tag, true).see(name, given[name]);
    return convertFields(shape, given, names, tag);
  }

  /**
   * Lists the event payloads that fit a logged step. If the line omits a field of a timer or
   * request, there is one payload for each value that the field's schema allows. For a received
   * message, it returns null unless the line gives the sender and all fields in the model's own
   * form.
   */
  #eventsOf(handler: LogHandler, fields: LogFields, from: Node | null): readonly object[] | null {
    const declared = (handler.shape as StructShape).fields;
    const isComplete = countFields(fields) === declared.length;
    if (handler.kind === "message")
      return isComplete && from !== null && this.#setup.mapping.shown === undefined
        ? [{ from: from.id, ...fields }]
        : null;
    if (isComplete) return [fields];

    const events: object[] = [];
    for (const payload of handler.payloads) {
      const event = { ...payload, ...fields };
      if (!events.some((other) => equal(other, event))) events.push(event);
    }
    return events;
  }

  /**
   * Converts logged sends to one entry for each receiver. It uses loops, because `flatMap` would
   * take longer than the rest of a line's translation.
   */
  #sendsOf(sends: readonly LogSend[]): readonly ExpectedSend[] {
    const expected: ExpectedSend[] = [];
    for (const send of sends) {
      expectKeys("a send", send, ["to", "tag", "fields"]);
      for (const to of Array.isArray(send.to) ? send.to : [send.to])
        expected.push(this.#sendOf(send, loggedNode(this.#setup, to, "to")));
    }
    return expected;
  }

  #sendOf(send: LogSend, receiver: Node): ExpectedSend {
    const { index, receives } = receiver;
    const { tag } = send;
    if (typeof tag !== "string") throw wrongValue("tag", "text", tag);
    const handler = this.#setup.handlers[index]!.get(tag);
    if (handler?.kind !== "message") {
      const tags = receives.map((message) => message.tag);
      throw new UsageError(
        `sends: ${unknownTagError(this.#setup, receiver, "message", tag, tags).message}`,
      );
    }
    const given = expectObject("fields", send.fields ?? NO_FIELDS);
    const fields = this.#fieldsOf(handler, given, this.#log.stepFields.see("sends", true));
    return { to: index, tag, fields };
  }
}
