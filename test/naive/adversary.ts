/**
 * The naive adversary: an oracle for what traitors can do, written from `docs/reference/traitors.md`.
 *
 * A traitor sends any sequence of well-typed messages. The sequences are never listed: a node reads
 * one more message, of any content, until that leads to no new state. For example, a node that
 * counts `Yes` up to 3 ends its turn with 0, 1, 2 or 3, although its schema allows only one message.
 *
 * The oracle shares only the modelling language with the checker, and must stay too simple to
 * share its mistakes. It has no reductions, and counts no lies.
 */
import type { Model } from "../../models/language/protocol.ts";
import { exploreInRounds } from "./in-rounds.ts";
import { type Status, statusOf } from "./statuses.ts";
import { type InboxOrder, System } from "./system.ts";
import { exploreWithoutRounds } from "./without-rounds.ts";

interface Options {
  /** Overrides that of the scenario. */
  readonly inboxOrder?: InboxOrder;
  /** The most copies of one message in flight that a traitor may cause. */
  readonly copies?: number;
  /** The most transitions to take. */
  readonly work?: number;
}

export interface NaiveResult {
  readonly statuses: Readonly<Record<string, Status>>;
  /** Whether `copies` has excluded runs, so that `holds` and `not-met` may be wrong. */
  readonly isCut: boolean;
}

const SCENARIO_FIELDS = new Set(["parameters", "inboxOrder", "apart", "perfect", "accepts"]);
const UNSUPPORTED = ["defaults", "history", "initially", "joint", "obsolete", "quorum"] as const;

/**
 * Finds the status of each property in the model's first scenario.
 * @throws TooMuchWork if there are too many runs, and Error for a feature that the oracle lacks.
 */
export const exploreNaively = (model: Model, options: Options = {}): NaiveResult => {
  const scenario = Object.values(model.scenarios)[0]!;
  const unsupported = [
    ...Object.keys(scenario).filter((field) => !SCENARIO_FIELDS.has(field)),
    ...UNSUPPORTED.filter((field) => model[field] !== undefined),
    ...Object.values(model.rules).flatMap((rules) =>
      "BeforeMessage" in rules ? ["BeforeMessage"] : [],
    ),
    ...Object.values(model.vocabulary.roles).flatMap(({ requests }) => Object.keys(requests ?? {})),
  ];
  if (unsupported.length > 0) throw new Error(`${unsupported.join(", ")}: not supported`);

  const stated = (scenario as { inboxOrder?: InboxOrder }).inboxOrder;
  const { inboxOrder = stated ?? "fixed", copies = 4, work = 200_000 } = options;
  const system = new System(model, scenario, inboxOrder, copies);
  const explore = model.vocabulary.synchronous === true ? exploreInRounds : exploreWithoutRounds;
  const graph = explore(system, { left: work });

  const statuses = Object.entries(model.properties).map(
    ([name, property]) => [name, statusOf(property, system, graph)] as const,
  );
  return { statuses: Object.fromEntries(statuses), isCut: system.isCut };
};
