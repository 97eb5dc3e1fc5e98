/** Recovers what a program has printed from the records of Docker, CRI and journald. */
import { UsageError } from "../../../base/errors.ts";
import { isRecord } from "../../../base/values.ts";

/** A record holds a line of the program's output, or a part of one. */
export interface Printed {
  /** The parts of a line are consecutive only among the records of their stream. */
  readonly stream: string;
  readonly text: string;
  /** `unknown` if only the text can tell, as when a log shipper has removed the line breaks. */
  readonly end: "whole" | "partial" | "unknown";
}

/** Docker splits longer lines. A character that it cuts becomes replacement characters. */
const [DOCKER_BYTES, SLACK] = [2 ** 14, 12];

const fillsBuffer = (text: string): boolean => {
  const excess = new TextEncoder().encode(text).length - DOCKER_BYTES;
  return text.length === DOCKER_BYTES || (excess >= 0 && excess <= SLACK);
};

const CRI = /^\d{4}-\d\d-\d\dT\S+ (stdout|stderr) ([FP])(?::\S*)?(?: |$)/;

/** A line that containerd or CRI-O has saved, as under Kubernetes. */
export const printedInText = (line: string): Printed | null => {
  const [prefix, stream, tag] = CRI.exec(line) ?? [];
  if (prefix === undefined) return null;
  const text = line.slice(prefix.length).replace(/\r$/, "");
  return { stream: stream!, text, end: tag === "P" ? "partial" : "whole" };
};

/** A record of Docker's json-file driver, or of `journalctl -o json`. @throws UsageError */
export const printedInObject = (value: unknown): Printed | null => {
  // A step may have fields with the names that a container uses.
  if (!isRecord(value) || "on" in value || "steps" in value) return null;
  const { log, stream } = value;
  if (typeof log === "string" && (stream === "stdout" || stream === "stderr")) {
    if (log.endsWith("\n")) return { stream, text: log.slice(0, -1), end: "whole" };
    return { stream, text: log, end: fillsBuffer(log) ? "partial" : "unknown" };
  }
  return value["MESSAGE"] !== undefined && Object.keys(value).some((key) => /^_+[A-Z]/.test(key))
    ? ofJournal(value)
    : null;
};

const ofJournal = (record: Readonly<Record<string, unknown>>): Printed => {
  const { MESSAGE, CONTAINER_ID, CONTAINER_PARTIAL_MESSAGE, PRIORITY } = record;
  // The journal gives bytes for a text with control characters, and null for a long one.
  const text = Array.isArray(MESSAGE) ? textOfValues(MESSAGE) : MESSAGE;
  if (typeof text !== "string")
    throw new UsageError("journalctl has left out this long MESSAGE: run it with --all");
  const writer = CONTAINER_ID ?? record["_STREAM_ID"] ?? record["_PID"];
  const isPartial =
    record["_LINE_BREAK"] === "line-max" ||
    (CONTAINER_PARTIAL_MESSAGE === "true" && record["CONTAINER_PARTIAL_LAST"] !== "true");
  const stream = JSON.stringify([writer, CONTAINER_ID === undefined ? null : PRIORITY]);
  return { stream, text, end: isPartial ? "partial" : "whole" };
};

const textOfValues = (values: readonly unknown[]): string =>
  values.every((value) => typeof value === "number")
    ? new TextDecoder().decode(Uint8Array.from(values))
    : values.join("\n");
