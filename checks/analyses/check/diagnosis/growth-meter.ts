/** Runs a scenario in the reference interpreter, within its state constraints, and measures it. */
import { equal } from "../../../../models/language/protocol.ts";
import { increase } from "../../../base/collections.ts";
import { attempt, InvalidModel, OutsideSchema } from "../../../base/errors.ts";
import { allowedStarts, initialOutcomes } from "../../../model/initial.ts";
import type { Instance } from "../../../model/instance.ts";
import { readsHistory } from "../../../model/properties/checked-property.ts";
import type { Shape } from "../../../model/schema/shape.ts";
import { shapeOf } from "../../../model/schema/read.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import { actsOnMessage } from "../../../results/constants.ts";
import type { Action } from "../../../semantics/actions.ts";
import { coalitionsOf } from "../../../semantics/adversary/coalitions.ts";
import { Interpreter } from "../../../semantics/interpreter/interpreter.ts";
import { type GlobalState, Impossible, inFlight } from "../../../semantics/interpreter/world.ts";
import type { PlainPath } from "../../../semantics/traces/counterexample.ts";
import { endOf } from "../../../semantics/traces/replay.ts";
import { isWithinBounds } from "../../../semantics/traces/state-bounds.ts";
import { initialPlan } from "../plan.ts";
import { type ValueQuantity, type Survey, surveyOf } from "./quantities.ts";

/** A run, with the state in which it ends. */
export interface MeasuredRun extends PlainPath {
  readonly world: GlobalState;
}

/** A quantity of a global state. */
export interface Measure extends ValueQuantity {
  /** The role that has the field, or `history`; null for messages. */
  readonly owner: string | null;
  /** The name in reports, such as `bank.calls`. It is the same for all nodes of a role. */
  readonly name: string;
}

/** The number of initial states, and of sets of traitors, from which runs start. */
const MAX_STARTS = 8;

const CHANNEL = {
  kind: "channel",
  owner: null,
  path: [],
  max: Infinity,
  reading: "size",
  isOptional: false,
} as const;

export class GrowthMeter {
  readonly instance: Instance;
  readonly interpreter: Interpreter;
  /** The work done so far, in steps of the interpreter. */
  steps = 0;
  readonly #from: CheckOptions["from"];
  readonly #historyShape: Shape | null;
  readonly #ignoresVersions: boolean;
  readonly #stateSurveys = new WeakMap<object, Survey>();
  readonly #messageSurveys = new Map<number, Survey>();

  /** @param ignoresVersions whether the search has normalised versions, which then do not grow. */
  constructor(instance: Instance, options: CheckOptions, ignoresVersions: boolean) {
    const keepsHistory = readsHistory(instance, initialPlan(instance, options).properties);
    const { history } = instance.model.vocabulary;
    this.instance = instance;
    this.interpreter = new Interpreter(instance, keepsHistory);
    this.#from = options.from;
    this.#ignoresVersions = ignoresVersions;
    this.#historyShape = keepsHistory && history ? shapeOf(history, instance.parameters) : null;
  }

  /** Returns some of the states from which the search starts. */
  starts(): readonly MeasuredRun[] {
    const { instance, interpreter } = this;
    if (this.#from !== undefined) return [endOf(interpreter, this.#from.counterexample)];

    const runs: MeasuredRun[] = [];
    const coalitions = coalitionsOf(instance).slice(-MAX_STARTS);
    for (const outcomes of allowedStarts(instance, initialOutcomes(instance))) {
      for (const [...traitors] of coalitions)
        runs.push({
          outcomes,
          traitors,
          actions: [],
          world: interpreter.start(outcomes, traitors),
        });
      if (runs.length >= MAX_STARTS) break;
    }
    return runs.filter(({ world }) => isWithinBounds(this.interpreter, world));
  }

  /** Lists the enabled actions, or returns the error of a rule that fails in this state. */
  actionsIn(world: GlobalState): readonly Action[] | InvalidModel {
    const actions = attempt(() => this.interpreter.enabled.all(world));
    this.steps += 1 + (actions instanceof InvalidModel ? 0 : actions.length / 2);
    return actions;
  }

  /** Takes an action. Returns null if it is disabled, fails, or leaves the scenario's bounds. */
  take(world: GlobalState, action: Action): GlobalState | null {
    this.steps++;
    return unlessRefused(() => {
      const next = this.interpreter.take(world, action).world;
      return isWithinBounds(this.interpreter, next) ? next : null;
    });
  }

  /**
   * Takes an action again in a later iteration of a cycle. The message that it acts on may by now have
   * other quantities, such as a higher version. Of those that fit, the newest is tried first.
   */
  retake(world: GlobalState, action: Action): GlobalState | null {
    if (!actsOnMessage(action.kind) || action.said !== undefined) return this.take(world, action);

    const label = this.messageLabel(action.subject);
    const fitting = [...new Set(world.inboxes[action.node])]
      .filter((envelope) => this.messageLabel(envelope) === label)
      .toSorted((a, b) => b - a);
    for (const subject of fitting) {
      const next = this.take(world, { ...action, subject });
      if (next !== null) return next;
    }
    return null;
  }

  /** Identifies an action, apart from the quantities and the age of its message. */
  actionLabel(action: Action): string {
    const { kind, subject } = action;
    return JSON.stringify(
      actsOnMessage(kind) ? { ...action, subject: this.messageLabel(subject) } : action,
    );
  }

  /** Identifies a message, apart from its quantities and its age. */
  messageLabel(envelope: number): string {
    return this.#surveyOfMessage(envelope).skeleton;
  }

  /** Identifies a global state, apart from its quantities and the messages in flight. */
  skeletonOf(world: GlobalState): string {
    const { up, left, cut, paused } = world;
    const parts = this.#surveysOf(world).map(({ survey }) => survey.skeleton);
    return [...parts, up, left, [...cut].toSorted(ascending), [...paused].toSorted(ascending)].join(
      ";",
    );
  }

  /** Returns the quantities of a global state, by a key that is the same in all states. */
  measuresOf(world: GlobalState): ReadonlyMap<string, Measure> {
    const measures = new Map<string, Measure>();
    for (const { id, owner, survey } of this.#surveysOf(world))
      for (const [path, quantity] of survey.quantities)
        measures.set(`${id}${path}`, { ...quantity, owner, name: `${owner}${path}` });

    const add = (measure: Measure): void => {
      const key = `message ${measure.name}`;
      measures.set(key, { ...measure, amount: measure.amount + (measures.get(key)?.amount ?? 0) });
    };
    for (const [envelope, copies] of this.copiesIn(world)) {
      const { tag } = this.interpreter.envelopes.type(envelope);
      add({ ...CHANNEL, name: tag, amount: copies });
      for (const [path, quantity] of this.#surveyOfMessage(envelope).quantities)
        add({ ...quantity, kind: "payload", owner: null, name: `${tag}${path}` });
    }
    return this.#ignoresVersions
      ? new Map([...measures].filter(([, { isVersion }]) => isVersion !== true))
      : measures;
  }

  /** Counts the copies of each message in flight. */
  copiesIn(world: GlobalState): ReadonlyMap<number, number> {
    const copies = new Map<number, number>();
    for (const envelope of inFlight(world, this.interpreter.envelopes)) increase(copies, envelope);
    return copies;
  }

  /** Whether two global states differ at most in their messages. */
  hasSameNodes(a: GlobalState, b: GlobalState): boolean {
    return (
      equal(a.states, b.states) &&
      equal(a.history, b.history) &&
      this.skeletonOf(a) === this.skeletonOf(b)
    );
  }

  #surveysOf({ states, history }: GlobalState) {
    const surveyed = (id: string, owner: string, value: object, shape: Shape) => {
      const survey = this.#stateSurveys.get(value) ?? surveyOf(value, shape);
      this.#stateSurveys.set(value, survey);
      return { id, owner, survey };
    };
    const ofNodes = this.instance.nodes.map(({ id, role, index, shape }) =>
      surveyed(id, role, states[index]!, shape),
    );
    return history === undefined || this.#historyShape === null
      ? ofNodes
      : [...ofNodes, surveyed("history", "history", history, this.#historyShape)];
  }

  #surveyOfMessage(envelope: number): Survey {
    return this.#messageSurveys.getOrInsertComputed(envelope, () => {
      const { envelopes } = this.interpreter;
      const { tag, shape } = envelopes.type(envelope);
      const { skeleton, quantities } = surveyOf(envelopes.payload(envelope), shape);
      const link = `${envelopes.sender(envelope)}>${envelopes.receiver(envelope)}`;
      return { skeleton: `${link} ${tag} ${skeleton}`, quantities };
    });
  }
}

const ascending = (a: number, b: number): number => a - b;

/** Returns null if an action is disabled, or if a rule throws or leaves its schema. */
export const unlessRefused = <T>(run: () => T): T | null => {
  try {
    return run();
  } catch (error) {
    if ([Impossible, InvalidModel, OutsideSchema].some((kind) => error instanceof kind))
      return null;
    throw error;
  }
};
