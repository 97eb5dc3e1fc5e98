/** Refuses time and broken connections in the analyses that tie a model to an implementation. */
import { UsageError } from "../../base/errors.ts";
import type { Instance } from "../instance.ts";
import { holdsCountdown } from "../schema/countdowns.ts";

/** @throws UsageError since neither an adapter nor a log reports these to the model. */
export const refuseTimeAndBreaks = (command: string, instance: Instance): void => {
  const { model, nodes, connections, time, scenarioName } = instance;
  if (nodes.some(({ shape }) => holdsCountdown(shape)))
    throw new UsageError(`${command} does not follow time, but ${model.name} has a countdown`);
  if (time === null && connections.length === 0) return;
  const breaks = connections.some(({ budget }) => budget >= 0)
    ? "faults.disconnect"
    : "connections.of";
  const option = time === null ? breaks : "delay";
  throw new UsageError(`scenario ${scenarioName}: ${command} does not support ${option}`);
};
