/** Joint steps of an instance: for each node, value of the fields, and set of partners. */
import type { Schema as S } from "@effect/schema";
import type { Bug, Model } from "../../models/language/protocol.ts";
import { InvalidModel, UsageError } from "../base/errors.ts";
import { print } from "./schema/print.ts";
import { payloadsOf } from "./schema/domain.ts";
import { shapeOfFields } from "./schema/read.ts";
import type { Budgets } from "./budgets.ts";
import { deepFreeze } from "./freeze.ts";
import type { Shape } from "./schema/shape.ts";

type Joint = NonNullable<Model["joint"]>[string];

export interface JointStep {
  readonly tag: string;
  /** The values of its fields. */
  readonly payload: object;
  readonly shape: Shape;
  /** `joint.Tag` */
  readonly name: string;
  readonly rule: Joint["rule"];
  /** The guard of the initiating node; null: there is none. */
  readonly when: NonNullable<Joint["when"]> | null;
  /** Index of the initiating node. */
  readonly node: number;
  readonly partners: readonly number[];
  /** The initiating node, then its partners. */
  readonly nodes: readonly number[];
  /** Links that must not be cut, as `from * nodes + to`. */
  readonly links: readonly number[];
  /** -1: unlimited. */
  readonly budget: number;
}

/**
 * All subsets of partners are tried for each node. Above this number the model has to give a size.
 */
const MAX_PARTNERS = 12;

/** In place of the partners' role. */
const ANY_ROLE = "*";

interface Seat {
  readonly index: number;
  readonly role: string;
}

interface Surroundings {
  readonly bug: Bug | null;
  readonly nodes: readonly Seat[];
  readonly parameters: object;
  readonly ids: readonly string[];
  readonly budgets: Budgets;
}

export const jointStepsOf = (model: Model, around: Surroundings): readonly JointStep[] =>
  Object.entries(model.joint ?? {}).flatMap(([tag, written]) => {
    const joint = { ...written, ...around.bug?.joint?.[tag] };
    validateJoint(model, `joint.${tag}`, joint);
    return around.nodes
      .filter(({ role }) => role === joint.role)
      .flatMap((node) => stepsOf(tag, joint, node, around));
  });

/** @throws InvalidModel */
const validateJoint = (
  model: Model,
  rule: string,
  { role, with: others, partners }: Joint,
): void => {
  for (const named of others === ANY_ROLE ? [role] : [role, others])
    if (model.vocabulary.roles[named] === undefined)
      throw new InvalidModel(`there is no role ${named}`, { rule });
  const isSize = partners === undefined || partners === "all" || Number.isInteger(partners);
  if (!isSize || Number(partners) <= 0)
    throw new InvalidModel(
      `expected how many partners, one or more, or "all"; actual ${print(partners)}`,
      { rule },
    );
};

/** The steps that a node initiates: one for each value of the fields and each set of partners. */
const stepsOf = (
  tag: string,
  { with: others, partners, fields = {}, when, rule }: Joint,
  { index, role }: Seat,
  { nodes, parameters, ids, budgets }: Surroundings,
): readonly JointStep[] => {
  const name = `joint.${tag}`;
  const peers = nodes.filter((node) => node.role === role && node.index !== index);
  const among = nodes.filter(
    (node) => node.index !== index && (others === ANY_ROLE || node.role === others),
  );
  const shape = shapeOfFields(fields as S.Struct.Fields, parameters);
  const payloads = payloadsOf(
    name,
    shape,
    ids,
    peers.map((peer) => ids[peer.index]!),
  );
  return (payloads as readonly object[]).flatMap((payload) =>
    subsets(name, among, partners).map((some) => ({
      tag,
      name,
      payload: deepFreeze(payload),
      shape,
      rule,
      when: when ?? null,
      node: index,
      partners: some,
      nodes: [index, ...some],
      links: some.flatMap((to) => [index * nodes.length + to, to * nodes.length + index]),
      budget: budgets.ofLimit(tag),
    })),
  );
};

/**
 * Non-empty subsets, or those of one size, in binary counting order; the first node is the lowest
 * bit.
 */
const subsets = (
  name: string,
  among: readonly Seat[],
  size: number | "all" | undefined,
): readonly (readonly number[])[] => {
  if (size === "all") return among.length === 0 ? [] : [among.map(({ index }) => index)];
  if (among.length > MAX_PARTNERS && size !== 1)
    throw new UsageError(
      `${name}: ${among.length} partners can be chosen in too many ways; ` +
        `partners: "all" tries only all of them`,
    );
  if (size === 1) return among.map(({ index }) => [index]);
  return Array.from({ length: 2 ** among.length - 1 }, (_, at) => at + 1)
    .map((set) => among.filter((__, at) => (set & (1 << at)) !== 0).map(({ index }) => index))
    .filter((some) => size === undefined || some.length === size);
};
