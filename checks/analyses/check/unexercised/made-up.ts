/** Makes up local states and values of the history variable, whether or not any run reaches them. */
import { equal, type Recorder } from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import { orNull } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { seemsToHaveSideEffects } from "../../../model/functions/syntax/effects-guess.ts";
import { canonicalNodeState, type Instance, type Node } from "../../../model/instance.ts";
import { bindRecorder, isJointStepRecorded, recorderOf } from "../../../model/recorders.ts";
import { type Dictionary, randomValueOf } from "../../../model/schema/random-value.ts";
import { shapeOf } from "../../../model/schema/read.ts";
import type { Shape } from "../../../model/schema/shape.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import { relatedValueOf } from "./related-values.ts";

/** The numbers of made-up steps for each recorded event of a role, in successive attempts. */
const STEPS = [16, 512];

/** Returns `known`, with some fields replaced by random values of their schemas. */
const mutated = (
  { setting }: Instance,
  known: object,
  shape: Shape,
  random: Random,
  dictionary?: Dictionary,
): object => {
  const draw = (part: Shape) => randomValueOf(part, setting.everyone, random, dictionary);
  // The probability that a field gets a random value. Squaring favours low rates, since a violation
  // often needs most fields to keep realistic values. A dictionary is for the violations that this has missed.
  const rate = dictionary === undefined ? random.next() ** 2 : random.next() ** 0.5;
  const isMutated = (): boolean => random.next() < rate;

  if (shape.kind !== "struct") return isMutated() ? (draw(shape) as object) : known;
  const fields = shape.fields.filter(isMutated).map((field) => [field.name, draw(field.shape)]);
  return fields.length === 0 ? known : { ...known, ...Object.fromEntries(fields) };
};

export const madeUpState = (
  { instance, steps }: Tables,
  node: Node,
  random: Random,
  dictionary?: Dictionary,
): object => {
  const known = steps.state(node.index, random.below(steps.localCount(node.index)));
  const state = mutated(instance, known, node.shape, random, dictionary);
  return state === known ? known : (orNull(() => canonicalNodeState(node, state)) ?? known);
};

/**
 * Returns a generator of values of the history variable. If no step seems able to change that
 * variable, the only value is the initial one. That no run changes it is not enough: a correct
 * protocol never sets a flag that records a violation.
 */
export const madeUpHistories = (
  tables: Tables,
  random: Random,
  dictionary?: Dictionary,
): (() => object) => {
  const { instance, history } = tables;
  const { model, parameters, setting } = instance;
  const initial = model.history?.initial ?? {};
  if (history.size === 1 && !mayRecord(tables, initial, dictionary)) return () => initial;

  const shape = shapeOf(model.vocabulary.history!, parameters);
  const codec = instance.history!;
  const drawers = [
    (known: object) => mutated(instance, known, shape, random, dictionary),
    () => randomValueOf(shape, setting.everyone, random, dictionary),
    (known: object) => relatedValueOf(known, shape, setting.everyone, random),
    () => relatedValueOf(initial, shape, setting.everyone, random),
  ];
  return () => {
    const known = history.isKept ? history.value(random.below(history.size)) : initial;
    const draw = drawers[random.below(drawers.length)]!;
    return orNull(() => deepFreeze(codec.decode(codec.encode(draw(known))) as object)) ?? known;
  };
};

/** False if the recorders leave the initial history as it is, even in made-up steps. */
const mayRecord = (tables: Tables, initial: object, dictionary?: Dictionary): boolean => {
  const { instance, steps } = tables;
  const { model, nodes, joint, setting } = instance;
  if (joint.some((step) => isJointStepRecorded(instance, step))) return true;

  const random = new Random(1);
  const draw = (shape: Shape) =>
    randomValueOf(shape, setting.everyone, random, dictionary) as object;
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!;
  const eventsOf = ({ receives, inputs }: Node) => [
    ...receives.map(({ tag, shape }) => ({
      tag,
      make: () => ({ ...draw(shape), from: pick(setting.everyone) }),
    })),
    ...inputs.map(({ tag, payload }) => ({ tag, make: () => payload })),
  ];

  const mayRecordIn = (role: string, count: number): boolean => {
    const members = nodes.filter((node) => node.role === role && steps.localCount(node.index) > 0);
    const events = members.flatMap((node) => eventsOf(node).map((event) => ({ node, ...event })));
    return [...new Set(events.map(({ tag }) => tag))].some((tag) => {
      const recorder = recorderOf(model, role, tag);
      if (recorder === undefined) return false;
      if (!canTry(recorder)) return true;

      const ofTag = events.filter((event) => event.tag === tag);
      const records = range(count).map(() => {
        const { node, make } = pick(ofTag);
        const state = () =>
          random.below(2) === 0 ? madeUpState(tables, node, random, dictionary) : draw(node.shape);
        return bindRecorder(recorder, {
          node,
          tag,
          event: make(),
          before: state(),
          after: state(),
        });
      });
      const results = callAllInTime(`history.${role}`, records, (record) => record(initial));
      const returned = results?.filter((result) => result !== null) ?? [];
      return returned.length <= count / 2 || returned.some((next) => !equal(next, initial));
    });
  };
  const roles = Object.keys(model.vocabulary.roles);
  return STEPS.some((count) => roles.some((role) => mayRecordIn(role, count)));
};

/** A recorder that reads the label of an outcome cannot be tried, since labels have no schema. */
const canTry = (recorder: Recorder): boolean =>
  !seemsToHaveSideEffects(recorder) && !/\boutcome\b/.test(String(recorder));
