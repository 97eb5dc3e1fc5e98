/**
 * Renders a trace in Apalache's Informal Trace Format (ITF): the initial state, and one per step.
 */
import type { Instance } from "../../../model/instance.ts";
import { propertiesOf, readsHistory } from "../../../model/properties/checked-property.ts";
import { shapeOf } from "../../../model/schema/read.ts";
import { toJson, toJsonRecord } from "../../../model/schema/to-json.ts";
import type { Counterexample, Json } from "../../../results/trace.ts";
import { changedBy } from "../../../semantics/explanation/step-effects.ts";
import { Interpreter } from "../../../semantics/interpreter/interpreter.ts";
import type { World } from "../../../semantics/interpreter/world.ts";
import { isTimely } from "../../../semantics/time/passage.ts";
import { follow, messageOf as messageIn } from "../../../semantics/traces/counterexample.ts";
import { endOf } from "../../../semantics/traces/replay.ts";
import { jsonText } from "../../render/terminal.ts";
import { actionOf, messageOf, START } from "./actions.ts";
import { integer, itfOf, mapOf, setOf, tupleOf, type Itf } from "./values.ts";

type Variables = Readonly<Record<string, Itf>>;

/** Renders a trace as ITF JSON. `description` is free text for its metadata. */
export const itfText = (instance: Instance, trace: Counterexample, description: string): string => {
  const [first = {}, ...others] = statesOf(instance, trace);
  const states = [{ ...parametersOf(instance), ...first }, ...others];
  return jsonText(
    {
      "#meta": {
        format: "ITF",
        "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
        description,
      },
      params: Object.keys(parametersOf(instance)),
      vars: Object.keys(first),
      ...(trace.loop !== undefined && { loop: trace.loop }),
      states: states.map((state, index) => ({ "#meta": { index }, ...state })),
    },
    2,
  );
};

/** Encodes all parameters as one record, since their names could clash with those of variables. */
const parametersOf = ({ model, parameters }: Instance): Variables => ({
  parameters: itfOf(shapeOf(model.vocabulary.parameters, parameters), toJsonRecord(parameters)),
});

const statesOf = (instance: Instance, trace: Counterexample): readonly Variables[] => {
  const actions = [START, ...trace.steps.map((step) => actionOf(instance, step))];
  const locals = localsOf(instance, trace);
  const environments = instance.inRounds
    ? actions.map(() => ({}))
    : environmentsOf(instance, trace);
  const hasTraitors = instance.inRounds || trace.traitors.length > 0;
  let time = 0;
  return actions.map((action, at) => ({
    step: integer(at),
    ...(instance.time !== null && { time: integer((time += trace.steps[at - 1]?.duration ?? 0)) }),
    action,
    nodes: locals[at]!,
    ...environments[at]!,
    ...(hasTraitors && { traitors: setOf(trace.traitors) }),
  }));
};

/** Returns the local states after 0, 1, 2, ... steps. */
const localsOf = ({ nodes }: Instance, { initial, steps }: Counterexample): readonly Itf[] => {
  const shapes = new Map(nodes.map(({ id, shape }) => [String(id), shape]));
  const local = (node: string, state: Json): Itf => {
    const shape = shapes.get(node);
    return shape === undefined ? {} : itfOf(shape, state);
  };
  const now = new Map(Object.entries(initial).map(([node, state]) => [node, local(node, state)]));
  return [
    mapOf([...now]),
    ...steps.map((step) => {
      for (const { node, state } of changedBy(step)) now.set(node, local(node, state));
      return mapOf([...now]);
    }),
  ];
};

/**
 * Replays the trace to derive the state that its steps do not record: messages in flight,
 * partitioned links, which nodes are up or paused, and the history variable.
 */
const environmentsOf = (instance: Instance, trace: Counterexample): readonly Variables[] => {
  const properties = trace.why === null ? [] : propertiesOf(instance, [trace.why.property], false);
  // Update the history variable only if the property reads it: otherwise the search never ran the
  // model's code that updates it, which may throw.
  const interpreter = new Interpreter(instance, readsHistory(instance, properties));
  const taken = follow(interpreter, endOf(interpreter, trace));
  return taken.map(({ world }) => environmentOf(interpreter, world));
};

const environmentOf = (interpreter: Interpreter, world: World): Variables => {
  const { instance, envelopes } = interpreter;
  const { nodes, budgets } = instance;
  const inInboxes = (areNotices: boolean): Itf =>
    world.inboxes
      .flatMap((inbox) => [...inbox].filter((one) => envelopes.isNotice(one) === areNotices))
      .map((one) => messageOf(instance, messageIn(interpreter, one), envelopes.age(one)));
  const id = (index: number): string => nodes[index]!.id;
  const links = [...world.cut].toSorted((a, b) => a - b);
  return {
    up: setOf(nodes.filter(({ index }) => world.up[index]!).map((node) => node.id)),
    ...(nodes.some(({ faults }) => faults.pause >= 0) && {
      paused: setOf([...world.paused].toSorted((a, b) => a - b).map(id)),
    }),
    messages: inInboxes(false),
    ...(envelopes.hasNotices && { notices: inInboxes(true) }),
    ...(budgets.ofStabilising >= 0 && { timely: isTimely(instance, world.left) }),
    cut: setOf(
      links.map((link) => tupleOf([id(Math.floor(link / nodes.length)), id(link % nodes.length)])),
    ),
    ...historyOf(instance, world),
  };
};

const historyOf = ({ model, parameters }: Instance, { history }: World): Variables => {
  const schema = model.vocabulary.history;
  return schema === undefined || history === undefined
    ? {}
    : { history: itfOf(shapeOf(schema, parameters), toJson(history)) };
};
