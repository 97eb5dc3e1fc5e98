/** Writes and reads small histories for the tests of formats. */
import {
  readHistory,
  type ReadHistoryOptions,
} from "../../../checks/histories/formats/read-history.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";

export const operationsIn = (text: string, options?: ReadHistoryOptions) =>
  readHistory(text, options).operations;

export const verdictOf = async (text: string, options?: ReadHistoryOptions) => {
  const history = readHistory(text, options);
  return (await checkHistory(history.operations, history)).verdict;
};

/** An operation that no other overlaps; values and errors are in EDN. */
export type Op = readonly [
  f: string,
  invoked: string,
  completed?: string,
  type?: string,
  error?: string,
];

const eventsOf = (ops: readonly Op[]) =>
  ops.flatMap(([f, invoked, completed = invoked, type = "ok", error]) => [
    { f, type: "invoke", value: invoked, error: undefined },
    { f, type, value: completed, error },
  ]);

export const edn = (...ops: readonly Op[]): string =>
  eventsOf(ops)
    .map(
      ({ f, type, value, error = "nil" }) =>
        `{:type :${type}, :f :${f}, :value ${value}, :process 0, :error ${error}}\n`,
    )
    .join("");

/** `history.txt`, which prints errors without quotes. */
export const table = (...ops: readonly Op[]): string =>
  eventsOf(ops)
    .map(
      ({ f, type, value, error = "" }) =>
        `0\t:${type}\t:${f}\t${value}\t${error.replaceAll('"', "")}\n`,
    )
    .join("");

export const log = (...ops: readonly Op[]): string =>
  `INFO [main] jepsen.cli: Test options:\n {:concurrency 1}\n${table(...ops).replaceAll(/^0/gm, "INFO [worker 0] jepsen.util: 0")}`;

const escaped = (text: string): string => text.replaceAll('"', "&quot;");
/** A timeline prints a value that is a string without quotes. */
const label = (value: string): string => (value === "nil" ? "" : value.replace(/^"(.*)"$/, "$1"));

export const timeline = (...ops: readonly Op[]): string => {
  const boxes = ops.map(([f, invoked, completed = invoked, type = "ok", error = "nil"], at) => {
    const response = completed === invoked ? "" : `<br />${label(completed)}`;
    const attributes = `style="left:0;top:${32 * at};height:16" title="Dur: 1 ms\nErr: ${escaped(error)}\n"`;
    return `<div class="op ${type}" ${attributes}>0 ${f} ${label(invoked)}${response}</div>`;
  });
  return `<html><body><div class="ops">${boxes.join("")}</div></body></html>`;
};

export const jsonLines = (...records: readonly object[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join("");
