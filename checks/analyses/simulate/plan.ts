/**
 * Decides how a guided simulation divides its work between the search by novelty and bulk runs. The
 * plan depends on the model's declarations alone, and not on a clock, so that a seed gives the same
 * result on every machine.
 */
import { choose } from "../../base/combinatorics.ts";
import type { Instance } from "../../model/instance.ts";
import { signedFieldsOf } from "../../model/schema/counted-certificates.ts";
import { type Field, isSignedShape, type Shape } from "../../model/schema/shape.ts";

export interface SimulationPlan {
  /** The default number of runs. */
  readonly runs: number;
  /** The number of runs in each of the independent searches, which can run in parallel. */
  readonly searchSize: number;
  /**
   * The steps of bulk runs for each new state of the search by novelty: 0 for no bulk runs, and
   * `Infinity` for nothing else.
   */
  readonly bulkShare: number;
  /** The steps of bulk runs that are left out at first, so that shallow bugs cost no more. */
  readonly headStart: number;
}

/** The default number of runs, and of steps per run. */
export const GUIDED_BUDGET = { runs: 100_000, steps: 1_000 };
export const SEARCH_SIZE = 10_000;
/** A bulk run starts in an initial state, and takes about 20 times the steps of a guided one. */
const BULK_ONLY = { runs: 10_000, searchSize: 500, bulkShare: Infinity, headStart: 0 };
/** The search by novelty lists the messages that traitors can forge, if there are at most so many. */
const MAX_LISTED = Number(process.env.ML ?? 1e6);
const MAX_SHARE = 32;

export const planOf = (instance: Instance): SimulationPlan => {
  const { inRounds, model, traitors, time, connections, joint } = instance;
  const mixed = { runs: GUIDED_BUDGET.runs, searchSize: SEARCH_SIZE };
  // Bulk runs are slow on connections, and gain nothing on time and joint steps.
  const isUnsuited = traitors === 0 && (time !== null || connections.length + joint.length > 0);
  if (inRounds || isUnsuited || process.env.NB) return { ...mixed, bulkShare: 0, headStart: 0 };
  if (process.env.OB) return BULK_ONLY;
  if (model.traitors === undefined) return { ...mixed, bulkShare: 1 / 16, headStart: 2_000 };

  const messages = countMessages(instance);
  if (traitors > 0 && messages > MAX_LISTED) return BULK_ONLY;
  // A state costs the search more, the more messages there are.
  const bulkShare = Math.min(MAX_SHARE, Math.sqrt(messages) / 16);
  return { ...mixed, bulkShare, headStart: 5_000 };
};

/** Estimates the most messages that the schemas allow for one receiver; `Infinity` without a bound. */
export const countMessages = ({ nodes, signatures }: Instance): number => {
  const countFields = (fields: readonly Field[]): number =>
    fields.reduce((product, { shape, optional }) => product * (count(shape) + Number(optional)), 1);

  const count = (shape: Shape): number => {
    switch (shape.kind) {
      case "literal":
        return shape.values.length;
      case "node":
        return nodes.length;
      case "int":
        return shape.max - shape.min + 1;
      case "string":
        return Infinity;
      case "struct":
        return countFields(shape.fields);
      case "tuple":
        return shape.items.reduce((product, item) => product * count(item), 1);
      case "list":
        return (count(shape.item) + 1) ** shape.max;
      case "set": {
        if (!isSignedShape(shape) || shape.needed === undefined) return 2 ** count(shape.item);
        const votes = countFields(signedFieldsOf(shape.item));
        const signers = signatures.keepsCounts ? nodes.length : shape.needed;
        return votes === Infinity ? votes : choose(votes + signers - 1, signers);
      }
      case "map":
        return (count(shape.value) + 1) ** count(shape.key);
      case "union":
        return shape.members.reduce((sum, member) => sum + count(member), 0);
      case "refined":
        return count(shape.of);
    }
  };
  return Math.max(...nodes.map(({ receives }) => receives.reduce((sum, { shape }) => sum + count(shape), 0)));
};
