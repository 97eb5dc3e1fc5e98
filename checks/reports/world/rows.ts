/**
 * Condenses the steps of a simulator trace to rows. A statement or a call shares a row with its
 * result, at the moment when the server runs it. The arrival of the result has a row only if
 * something else happens in that step.
 */
import { isInjectedEvent } from "../../results/constants.ts";
import { withoutConnection } from "../../results/session-labels.ts";
import type { WorldStep, WorldTrace } from "../../results/world-report.ts";
import { withPlainSpaces } from "../render/terminal.ts";
import {
  type Actor,
  connectionActor,
  connectionName,
  respondersOf,
  sessionActors,
  type SessionPart,
  sessionPartsOf,
} from "./actors.ts";
import type { RowRemark } from "./page-data.ts";
import { leftOutText, markText, observedChanges } from "./world-steps.ts";

export interface DraftRow {
  /** The index of the row's first step. */
  readonly at: number;
  readonly actor: Actor | null;
  /** The text for the actor's column, which need not name the actor. */
  readonly text: string;
  readonly connection?: string;
  readonly remarks: RowRemark[];
}

type Remarks = readonly (readonly RowRemark[])[];

export const draftRows = (trace: WorldTrace): readonly DraftRow[] => {
  const { steps } = trace;
  const parts = sessionPartsOf(steps);
  const changes = observedChanges(trace, Infinity);
  const remarks = steps.map((step, at) => remarksOf(step, changes[at]!));
  return parts.some(Boolean) ? sessionRows(steps, parts, remarks) : hostRows(steps, remarks);
};

const remark = (kind: RowRemark["kind"], text: string): RowRemark => ({ kind, text });

const remarksOf = (step: WorldStep, change: string | null) => [
  ...step.deviations.map((text) => remark("deviation", text)),
  ...(step.action === "discard" ? [remark("error", "is not delivered")] : []),
  ...step.notes.map((note, at) => {
    const text = withoutConnection(step.session?.connection, note);
    return step.session?.waits?.includes(at)
      ? remark("wait", text.replace(" of #", " of connection #"))
      : remark("note", text);
  }),
  ...(step.marks ?? []).map((mark) => remark("note", markText(mark))),
  ...(change === null ? [] : [remark("change", withPlainSpaces(change))]),
  ...(step.skipped ? [remark("note", `(${leftOutText(step.skipped)} before this one)`)] : []),
];

const hostRows = (steps: readonly WorldStep[], remarks: Remarks): readonly DraftRow[] => {
  const responders = respondersOf(steps);
  const isCall = (step?: WorldStep): boolean =>
    step?.event === "message" && responders.has(step.node);

  return steps.flatMap((step, at) => {
    const { event, node, from, text, message, sends, cause } = step;
    const row = (host: string | null, shown: string, results: readonly RowRemark[] = []) => ({
      at,
      actor: host === null ? null : { title: host, host },
      text: shown,
      remarks: [...results, ...remarks[at]!],
    });

    if (isCall(step)) {
      const results = sends.map(({ tag }) => remark("result", tag));
      return row(from, `at ${node}: ${message!.tag}`, results);
    }
    if (responders.has(node)) return row(null, text);
    if (event !== "message")
      return row(node, text.startsWith(`${node}: `) ? text.slice(`${node}: `.length) : text);
    const isTold = isCall(steps[(cause ?? 0) - 1]) && isPlainArrival(steps, at, remarks);
    return isTold ? [] : row(node, `from ${from}: ${message!.tag}`);
  });
};

/** Whether the arrival of a result adds nothing to the row that already shows the result. */
const isPlainArrival = (steps: readonly WorldStep[], at: number, remarks: Remarks): boolean =>
  remarks[at]!.length === 0 &&
  at < steps.length - 1 &&
  steps[at]!.cause !== null &&
  !steps.slice(steps[at]!.cause, at).some(({ event }) => isInjectedEvent(event));

const sessionRows = (
  steps: readonly WorldStep[],
  parts: readonly (SessionPart | null)[],
  remarks: Remarks,
): readonly DraftRow[] => {
  const actors = sessionActors(steps, parts);
  const rows: DraftRow[] = [];
  /** For each connection, the row of the server's latest work on it. */
  const latest = new Map<string, DraftRow>();

  const addSessionStep = (at: number, { connection, kind, text }: SessionPart): void => {
    const { outcome } = steps[at]!.session!;
    const previous = latest.get(connection);
    const row = { at, actor: actors[at]!, text, connection, remarks: [...remarks[at]!] };
    if (kind === "reply") {
      if (!isPlainArrival(steps, at, remarks)) rows.push({ ...row, text: `reply: ${text}` });
    } else if (outcome === "continues") {
      if (row.remarks.length > 0) rows.push({ ...row, actor: null, text: steps[at]!.text });
    } else if (
      outcome === "commits" &&
      previous === rows.at(-1) &&
      steps[at]!.deviations.length === 0
    )
      previous!.remarks.push(...row.remarks);
    else {
      if (kind === "statement" && previous && isBlocked(previous))
        row.remarks.push(remark("wait", "is queued behind a blocked statement"));
      rows.push(row);
      latest.set(connection, row);
    }
  };

  const addResult = (at: number, client: string, connection: string, result: RowRemark): void => {
    const row = latest.get(connection);
    const isPending = row !== undefined && !isAnswered(row);
    if (row && (row.at === at || (isPending && steps[at]!.time - steps[row.at]!.time < 1))) {
      row.remarks.splice(row.remarks.findLastIndex(isAnswer) + 1, 0, result);
      return;
    }

    // The end of a blocking command, or a message that nobody has asked for, such as a NOTIFY.
    const actor = isPending ? row.actor : connectionActor(client, connection);
    const late = { at, actor, text: `${steps[at]!.node} sends`, connection, remarks: [result] };
    rows.push(late);
    latest.set(connection, late);
  };

  for (const [at, { text, node, sends, replies = [] }] of steps.entries()) {
    if (parts[at]) addSessionStep(at, parts[at]);
    else rows.push({ at, actor: actors[at]!, text, remarks: [...remarks[at]!] });

    for (const { send, connection, isError } of replies) {
      const { to, tag } = sends[send]!;
      const name = connectionName(node, connection);
      const result = remark(isError ? "error" : "result", withoutConnection(connection, tag));
      if (latest.has(name)) addResult(at, to, name, result);
    }
  }
  return rows;
};

const isAnswer = ({ kind }: RowRemark): boolean => kind === "result" || kind === "error";

const isAnswered = ({ remarks }: DraftRow): boolean => remarks.some(isAnswer);

const isBlocked = (row: DraftRow): boolean =>
  !isAnswered(row) && row.remarks.some(({ kind }) => kind === "wait");
