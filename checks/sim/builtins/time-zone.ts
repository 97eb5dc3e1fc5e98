/**
 * Gives a simulated process the time zone that its `TZ` names. V8 has one zone for the whole
 * process, and Node changes it when the real `process.env.TZ` is assigned. So the simulator assigns
 * that variable whenever code with another zone is about to run.
 */
import process from "node:process";
import { isMainThread } from "node:worker_threads";
import { orNull } from "../../base/values.ts";
import { contextListeners, currentIncarnation } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";

const zones = new WeakMap<Incarnation, string>();
/** The zone of a host that is in effect; undefined while the machine's own zone is. */
let applied: string | undefined;
let machineZone: string | undefined;

const applyZoneOf = (incarnation: Incarnation | null): void => {
  const zone = incarnation === null ? undefined : zones.get(incarnation);
  if (zone === applied) return;
  if (applied === undefined) machineZone = process.env["TZ"];
  applied = zone;

  const value = zone ?? machineZone;
  if (value === undefined) delete process.env["TZ"];
  else process.env["TZ"] = value;
};

const canonicalZone = (timeZone?: string): string | null =>
  orNull(() => new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone);

/** @param zone the value of `TZ`. Without one, the process has the zone of the real machine. */
export const setTimeZone = (incarnation: Incarnation, zone: string | undefined): void => {
  if (!incarnation.run.compatibility.hasHostEnvironment) return;
  if (zone === undefined) zones.delete(incarnation);
  else if (isMainThread) {
    zones.set(incarnation, zone);
    contextListeners.onSwitch = applyZoneOf;
  } else if (canonicalZone(zone) !== canonicalZone())
    incarnation.refuse(
      `TZ=${zone} is not simulated in a worker thread, which cannot change its time zone: ` +
        "run the tests in processes, as Vitest's pool forks does, or start them with that TZ",
    );
  applyZoneOf(currentIncarnation());
};
