/** Explores the history variable as one more graph, in which any recorded step may follow any other. */
import type { Observed } from "../../../../models/language/protocol.ts";
import { getOrCreate } from "../../../base/collections.ts";
import { orNull } from "../../../base/values.ts";
import { callModel } from "../../../model/apply.ts";
import { canonicalCopy } from "../../../model/freeze.ts";
import { type ObserveFunction, textOf } from "../../../model/observed.ts";
import type { Field } from "../../../model/schema/shape.ts";
import { passesBlindly } from "./blind-recording.ts";
import { NoGoals } from "./described-system.ts";
import { WatchedFields } from "./watched-fields.ts";
import type { AtomCondition, GoalContext, ObservedInput } from "./goal-context.ts";
import { HistoryConditions, type HistoryGraph, historyTooLarge } from "./history-conditions.ts";
import { countedFieldsOf, ValuesByVertex } from "./node-values.ts";
import { RecordedSteps, type StepGroup } from "./recorded-steps.ts";

const MAX_EDGES = 300_000;
const MAX_VALUES = 2_000;

interface ObservedHistory {
  readonly input: ObservedInput;
  /** True of each run in which a recorder or the observation throws. */
  readonly failing: AtomCondition;
}

export class HistoryValues {
  readonly #context: GoalContext;
  readonly #steps: RecordedSteps;
  readonly #graphs = new Map<string, HistoryGraph>();

  constructor(context: GoalContext) {
    this.#context = context;
    this.#steps = new RecordedSteps(context);
  }

  /** @throws NoGoals, InvalidModel */
  observedBy(observe: ObserveFunction): ObservedHistory {
    if (this.#context.nodes.some(({ node }) => countedFieldsOf(node).length > 0))
      throw new NoGoals("reads the history, although votes are only counted");

    const reads = new WatchedFields();
    const valuesAt = (histories: readonly (object | null)[]): ValuesByVertex => {
      const values = new ValuesByVertex("history");
      for (const [at, history] of histories.entries())
        if (history === null) values.failing.push(at);
        else values.add(at, () => observe(reads.watch(history), this.#context.instance.setting));
      return values;
    };

    const fields = this.#fields();
    valuesAt([this.#initial()]);
    for (;;) {
      const graph = this.#graphWithout(fields.filter(({ name }) => !reads.has(name)));
      const values = valuesAt(graph.values);
      if (graph.ignored.some(({ name }) => reads.has(name))) continue;

      const conditions = new HistoryConditions(this.#context, graph);
      return {
        input: values.asInput("history", (ids) => conditions.endingAt(ids)),
        failing: conditions.reaching(values.failing),
      };
    }
  }

  /**
   * Lists each node's steps whose recorder throws, or leaves its schema, even on the initial
   * history. This needs no graph, so it also serves histories that have too many values.
   */
  failingSteps(): readonly (readonly number[])[] {
    const { nodes, poll } = this.#context;
    const initial = this.#initial();
    const failingStepsOf = (node: number): readonly number[] => {
      const { version } = this.#steps;
      const failing = this.#steps.groupsOf(node).filter((group, at) => {
        if (at % 256 === 255) poll();
        return this.#after(group, initial) === null;
      });
      if (version !== this.#steps.version) return failingStepsOf(node);
      return failing.flatMap(({ steps }) => steps);
    };
    return nodes.map((_, node) => failingStepsOf(node));
  }

  #fields(): readonly Field[] {
    const shape = this.#context.instance.history?.shape;
    if (shape?.kind !== "struct") throw new NoGoals("reads a history that is not an S.Struct");
    return shape.fields;
  }

  #initial(): object {
    const { history, model } = this.#context.instance;
    return canonicalCopy(history!, model.history!.initial);
  }

  #after({ record }: StepGroup, history: object | null): object | null {
    if (history === null) return null;
    return orNull(() => {
      const next = callModel(() => record(history), { rule: "history" });
      return next === history ? history : canonicalCopy(this.#context.instance.history!, next);
    });
  }

  #keyOf(history: object | null, ignored: readonly Field[]): string {
    if (history === null) return "";
    const kept = Object.keys(history).filter((key) => !ignored.some(({ name }) => name === key));
    return textOf(kept.toSorted().map((key) => [key, Reflect.get(history, key) as Observed]));
  }

  /** Leaves out some fields, unless they may affect the others. */
  #graphWithout(ignored: readonly Field[]): HistoryGraph {
    return getOrCreate(this.#graphs, ignored.map(({ name }) => name).join(), () => {
      for (;;) {
        const groups = this.#activeGroups();
        const { version } = this.#steps;
        const graph = this.#explore(groups, ignored);
        const isIndependent = this.#isIndependent(graph);
        if (version === this.#steps.version) return isIndependent ? graph : this.#graphWithout([]);
      }
    });
  }

  /** Leaves out the steps that return any history as it is, without looking at it. */
  #activeGroups(): readonly StepGroup[] {
    const { version } = this.#steps;
    const active = [];
    for (const node of this.#context.nodes.keys()) {
      const groups = this.#steps.groupsOf(node);
      active.push(
        groups.filter(
          ({ record }) => !passesBlindly({}, this.#fields(), (blind) => record(blind) === blind),
        ),
      );
      if (version !== this.#steps.version) return this.#activeGroups();
    }
    return active.flat();
  }

  #explore(groups: readonly StepGroup[], ignored: readonly Field[]): HistoryGraph {
    const values: (object | null)[] = [];
    const ids = new Map<string, number>();
    const idOf = (history: object | null): number =>
      getOrCreate(ids, this.#keyOf(history, ignored), () => values.push(history) - 1);

    const next = groups.map((): number[] => []);
    idOf(this.#initial());
    for (const [id, history] of values.entries()) {
      this.#context.poll();
      if (values.length > MAX_VALUES || values.length * groups.length > MAX_EDGES)
        throw historyTooLarge();
      for (const [at, group] of groups.entries()) {
        const after = this.#after(group, history);
        next[at]!.push(after === history ? id : idOf(after));
      }
    }
    return { values, groups, next, ignored };
  }

  /** Whether each edge is right for all values of the ignored fields. */
  #isIndependent({ values, groups, next, ignored }: HistoryGraph): boolean {
    const { instance, poll } = this.#context;
    // The checker adds the fields of facts, and a model's recorders do not know them.
    const ofFacts = new Set(
      Object.values(instance.model.properties).map(({ claim }) => claim?.field),
    );
    const hidden = ignored.filter(({ name }) => !ofFacts.has(name));
    const keys = values.map((history) => this.#keyOf(history, ignored));
    return values.every((history, id) => {
      if (history === null || hidden.length === 0) return true;
      poll();
      return groups.every(({ record }, at) =>
        passesBlindly(
          history,
          hidden,
          (blind) => this.#keyOf(record(blind), ignored) === keys[next[at]![id]!],
        ),
      );
    });
  }
}
