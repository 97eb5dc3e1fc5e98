/**
 * Lists the features whose semantics changed between versions of the checkpoint format. A
 * checkpoint from before such a change may hold other states than this version finds, so it is not
 * restored.
 */
import { DEFAULT_HISTORY } from "../../../models/language/store-names.ts";
import type { KeyRequest } from "../../../models/language/store-server.ts";
import { range } from "../../base/collections.ts";
import { isRevised, mayDifferFromRevision1 } from "../../model/faults/store-revision.ts";
import { hasStoreFaults, storeContextOf, watchedStoresOf } from "../../model/faults/store.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckpointLog } from "../../results/checkpoints.ts";
import { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { readRecords } from "./records.ts";

interface Change {
  /** The first version of the checkpoint format in which the feature has its present semantics. */
  readonly format: number;
  readonly feature: string;
  readonly isUsedBy: (instance: Instance) => boolean;
}

const CHANGES: readonly Change[] = [
  {
    format: 2,
    feature: "connections that break",
    isUsedBy: ({ connections }) => connections.length > 0,
  },
  {
    format: 2,
    feature: "a limit on a timer with a deadline",
    isUsedBy: ({ nodes }) =>
      nodes.some(({ inputs }) =>
        inputs.some(({ left, budget }) => left !== undefined && budget >= 0),
      ),
  },
  {
    format: 2,
    feature: "drift at a resolution other than 1",
    isUsedBy: ({ scenario: { resolution = 1, faults } }) =>
      resolution !== 1 && (faults?.drift ?? 0) !== 0,
  },
  {
    format: 2,
    feature: "crashes with a fileSystem",
    isUsedBy: ({ nodes }) =>
      nodes.some(
        ({ faults: { crash, crashMidStep, powerLoss }, inputs }) =>
          Math.max(crash, crashMidStep, powerLoss) >= 0 &&
          inputs.some(({ tag }) => tag === "WriteBack"),
      ),
  },
  {
    format: 3,
    feature: "a store",
    isUsedBy: ({ model }) => model.vocabulary.store !== undefined,
  },
];

/** Explains which feature of a scenario has changed since a format version; null if none has. */
export const changedSince = (format: number, instance: Instance): string | null => {
  const change = CHANGES.find(
    ({ format: since, isUsedBy }) => format < since && isUsedBy(instance),
  );
  return change === undefined
    ? null
    : `an earlier strategos wrote it, which had other semantics for ${change.feature}`;
};

/**
 * Says why a checkpoint holds other states than this version finds, so that the search starts afresh
 * without comparing them. Returns null if there is no such reason.
 */
export const whyOutdated = (log: CheckpointLog, instance: Instance): string | null => {
  if ((log.format ?? Infinity) < 3 && hasStoreFaults(instance.budgets))
    return "a store's faults now take fewer steps";
  if ((log.format ?? Infinity) < 5 && instance.inRounds && instance.traitors > 0)
    return "a traitor can now repeat and reorder its messages of a round";
  if ((log.format ?? Infinity) < 6 && instance.inRounds)
    return "a run can now go on after a round in which no rule fires";
  if ((log.format ?? Infinity) < 6 && instance.budgets.ofStabilising >= 0)
    return "properties can now observe whether the network has stabilised";
  return hasUncorrectedStore(log, instance) ? "the store's semantics have been corrected" : null;
};

/**
 * Whether a checkpoint from before format 4 has wrong states, because its search has met a message
 * whose effects revision 2 of the store has corrected.
 */
const hasUncorrectedStore = (log: CheckpointLog, instance: Instance): boolean => {
  if ((log.format ?? Infinity) >= 4 || !mayDifferFromRevision1(instance)) return false;
  // The messages of another model, or of an older format, cannot be decoded.
  if (log.doubt !== null || log.format! < 3 || keepsLongerLog(instance)) return true;

  const envelopes = new EnvelopeTable(instance);
  for (const block of log.blocks())
    if (block.part === "messages")
      readRecords(block.bytes(), (key) => void envelopes.internKey(new Uint8Array(key)));
  return range(envelopes.size).some((envelope) =>
    isRevised(instance, envelopes.type(envelope), envelopes.event(envelope) as KeyRequest),
  );
};

/** Whether a store remembers more changes for lagging watches than it needs for anything else. */
const keepsLongerLog = ({ model, scenario }: Instance): boolean =>
  watchedStoresOf(model).some(({ name, compare, history = DEFAULT_HISTORY }) => {
    const { watchStaleness, listStaleness } = storeContextOf(model, scenario, name);
    return watchStaleness > Math.max(listStaleness, compare === "value" ? 0 : history);
  });
