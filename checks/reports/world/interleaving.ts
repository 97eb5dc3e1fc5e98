/** Lays out a simulator trace as a table: assigns rows to columns, and hides uneventful rows. */
import { isInjectedEvent } from "../../results/constants.ts";
import type { WorldTrace } from "../../results/world-report.ts";
import { shownSteps } from "./elision.ts";
import type { Interleaving, InterleavingColumn, InterleavingRow } from "./page-data.ts";
import { type DraftRow, draftRows } from "./rows.ts";
import { startUpOf } from "./start-up.ts";
import { timeText } from "./world-steps.ts";

/** With more rows than this after start-up, those that the terminal leaves out are folded too. */
const MAX_ROWS = 40;
/** How an older Redis declines an optional part of a handshake. Clients ignore this error. */
const UNSUPPORTED = "ERR unknown subcommand";

export const interleavingOf = (trace: WorldTrace): Interleaving => {
  const drafts = draftRows(trace);
  const startUp = startUpOf(trace.steps);
  const folds = foldsOf(trace, drafts, startUp);
  // A delayed login is shown, but a connection that does nothing else gets no column.
  const active = drafts.filter(({ actor, at }, index) => actor && !folds[index] && !startUp[at]);
  const groups = [...Map.groupBy(active, ({ actor }) => actor!.title)].toSorted(([a], [b]) =>
    a.localeCompare(b, "en", { numeric: true }),
  );
  const indices = new Map(groups.map(([title], index) => [title, index]));

  const rows = drafts.map(({ at, actor, text, remarks }, index): InterleavingRow => {
    const step = trace.steps[at]!;
    const column = (actor && indices.get(actor.title)) ?? null;
    const isOutside = actor !== null && column === null;
    return {
      step: at + 1,
      time: timeText(step),
      column,
      text: isOutside && !text.startsWith(`${actor.title} `) ? `${actor.title}: ${text}` : text,
      fullText: step.fullText ?? null,
      isFault: isInjectedEvent(step.event),
      source: step.source,
      // `BEGIN done` adds nothing to `BEGIN`, unlike `ROLLBACK done` to `COMMIT`.
      remarks: remarks.filter((remark) => remark.text !== `${text.toUpperCase()} done`),
      fold: folds[index]!,
    };
  });
  return { columns: groups.map(([, group]) => columnOf(group)), rows };
};

const columnOf = (rows: readonly DraftRow[]): InterleavingColumn => {
  const { title, host } = rows[0]!.actor!;
  const connections = [...new Set(rows.flatMap(({ connection }) => connection ?? []))];
  const isNamed = connections.every((connection) => title.endsWith(connection));
  return { title, detail: isNamed ? "" : `on ${host}, over ${connections.join(", ")}` };
};

const foldsOf = (
  trace: WorldTrace,
  rows: readonly DraftRow[],
  startUp: readonly boolean[],
): InterleavingRow["fold"][] => {
  const { steps, setUp = 0 } = trace;
  const firstFault = steps.findIndex(
    ({ event, action }) => isInjectedEvent(event) || action === "discard",
  );
  const hasServer = rows.some(({ connection }) => connection !== undefined);
  // After a fault, database sessions that close and reopen are part of the story. So is the end of
  // a session that releases a lock.
  const releases = new Set(
    steps.flatMap(({ session, cause }) => (session?.outcome === "gets-lock" ? [cause] : [])),
  );
  const isStartUp = ({ at, remarks }: DraftRow): boolean =>
    startUp[at]! &&
    !releases.has(at + 1) &&
    !(
      firstFault >= 0 &&
      hasServer &&
      at > firstFault &&
      (steps[at]!.segment === "FIN" || steps[at]!.segment === "SYN")
    ) &&
    remarks.every(({ kind, text }) => kind === "result" || text.startsWith(UNSUPPORTED));

  const isLong = rows.filter((row) => row.at >= setUp && !isStartUp(row)).length > MAX_ROWS;
  const shown = isLong ? shownSteps(trace) : null;
  return rows.map((row) => {
    if (row === rows.at(-1)) return null;
    if (row.at < setUp || isStartUp(row)) return "start-up";
    const isNotable = row.remarks.some(({ kind }) => kind !== "result" && kind !== "note");
    return shown === null || shown.has(row.at) || isNotable ? null : "uneventful";
  });
};
