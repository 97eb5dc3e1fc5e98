/**
 * Words the reason for a violation where the property's name does not say enough: the uncaught
 * error, the calls that have no valid order, or how long a liveness property stayed false.
 */
import { inspect } from "node:util";
import { counted, grouped, truncated } from "../../base/text.ts";
import type { Operation } from "../../histories/linearizability/history.ts";
import { NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import type { Machine, Run } from "../kernel/interfaces.ts";
import { placeOf } from "../kernel/places.ts";
import type { Recording } from "./recording.ts";

const MAX_TEXT = 500;
const MAX_CALLS = 8;

export const reasonOf = ({ stage, property, declared, late }: Recording): string | null => {
  const { run } = stage.observer;
  if (property === NO_UNCAUGHT_ERROR && run.uncaught !== null) return uncaughtReason(run.uncaught);
  if (late !== null) return `it is false at ${ms(late.time)}, before any host takes another step`;
  if (stage.consensus?.reason) return stage.consensus.reason;
  if (stage.history.result?.conflict) return conflictText(stage.history.result.conflict);
  if (property === stage.logs.property?.name) return stage.logs.result?.reason ?? null;
  if (declared?.kind !== "eventually") return null;

  const listOf = (label: string, isListed: (host: Machine) => boolean): string[] => {
    const names = stage.hosts.filter(isListed).map(({ name }) => name);
    return names.length === 0 ? [] : [`${label}: ${names.join(", ")}`];
  };
  const waiting = listOf("not finished", (host) => host.incarnation !== null && !host.hasFinished);
  const down = listOf("down", (host) => host.incarnation === null);
  return [waitText(run), ...waiting, ...down].join("; ");
};

/** Names the host, the error and the line of an uncaught error. */
export const uncaughtReason = (uncaught: NonNullable<Run["uncaught"]>): string => {
  const place = placeOfUncaught({ uncaught });
  const where = place === null ? "" : ` (${place})`;
  const { host, error, isExit, isEndlessStep } = uncaught;
  if (isEndlessStep)
    return `${host} is in an endless loop${where}; if its step is only slow, raise \`stepTimeout\``;
  return isExit
    ? `${host} ${(error as Error).message}${where}; if a supervisor restarts it, set \`supervised\``
    : `${host} throws ${errorText(error)}${where}`;
};

export const placeOfUncaught = ({ uncaught }: Pick<Run, "uncaught">): string | null =>
  Error.isError(uncaught?.error) ? placeOf(uncaught.error) : null;

/** Describes an error with its `cause`, since a wrapper such as `fetch failed` explains nothing. */
const errorText = (error: unknown): string => {
  const cause = Error.isError(error) ? error.cause : undefined;
  return thrownText(error) + (cause === undefined ? "" : `, caused by ${thrownText(cause)}`);
};

const thrownText = (thrown: unknown): string => {
  const text = Error.isError(thrown)
    ? Error.prototype.toString.call(thrown)
    : inspect(thrown, { breakLength: Infinity, customInspect: false });
  return truncated(text.replaceAll(/\s*\n\s*/g, " "), MAX_TEXT);
};

const conflictText = (conflict: readonly Operation[]): string => {
  const calls = conflict.slice(-MAX_CALLS).map(({ client, key, call, answer, end }) => {
    const response = end === null ? "has no response" : `returns ${JSON.stringify(answer)}`;
    return `${client}'s ${JSON.stringify({ key: key ?? undefined, ...call })} ${response}`;
  });
  const list = [...(conflict.length > MAX_CALLS ? ["…"] : []), ...calls].join("; ");
  return `${counted(conflict.length, "call")} cannot be ordered: ${list}`;
};

const ms = (time: number): string => `${grouped(Math.floor(time))} ms`;

const waitText = ({ now, quietAt, queue }: Run): string => {
  const next = queue.peek();
  if (next === undefined) return `it is still false at ${ms(now)}, when nothing more can happen`;
  const quiet = quietAt > 0 ? `, although all faults and delays were over at ${ms(quietAt)}` : "";
  return `it is still false at ${ms(next.due)}${quiet}; the option \`settle\` allows more time`;
};
