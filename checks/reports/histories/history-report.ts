/** A judged history, and the words for what it keeps or breaks. */
import type {
  Guarantee,
  JudgeOptions,
  Judgement,
} from "../../histories/linearizability/history.ts";
import { observedBy } from "../../histories/linearizability/values.ts";
import { print } from "../../model/schema/print.ts";
import { counted } from "../../base/counted.ts";
import { MOST_DRAWN } from "./time-axis.ts";

export interface HistoryReport extends Judgement, Pick<JudgeOptions, "object"> {
  readonly file: string;
  readonly guarantee: Guarantee;
  /** Counts the calls that were judged: all but those that did not take effect. */
  readonly calls: number;
  readonly clients: number;
  /** Counts the answers that were taken to say nothing. */
  readonly skipped: number;
}

interface Words {
  readonly yes: string;
  readonly no: string;
  /** Completes "so that". */
  readonly demand: string;
}

const WORDS: Readonly<Record<Guarantee, Words>> = {
  linearizable: {
    yes: "linearizable",
    no: "not linearizable",
    demand: "each takes effect between its beginning and its end",
  },
  sequential: {
    yes: "sequentially consistent",
    no: "not sequentially consistent",
    demand: "those of each client stay in their order",
  },
  "read-your-writes": {
    yes: "keeps read-your-writes",
    no: "breaks read-your-writes",
    demand: "each client sees what it has written itself",
  },
  "monotonic-reads": {
    yes: "keeps monotonic-reads",
    no: "breaks monotonic-reads",
    demand: "no client sees anything older than what it has seen",
  },
  "monotonic-writes": {
    yes: "keeps monotonic-writes",
    no: "breaks monotonic-writes",
    demand: "the writes of each client are seen in their order, and stay seen",
  },
  "writes-follow-reads": {
    yes: "keeps writes-follow-reads",
    no: "breaks writes-follow-reads",
    demand: "each write is seen after those that its client had seen, and all stay seen",
  },
};

/** `linearizable`, `not linearizable`, `unknown whether linearizable`. */
export const verdictText = ({ verdict, guarantee }: HistoryReport): string => {
  const { yes, no } = WORDS[guarantee];
  return verdict === "unknown" ? `unknown whether ${yes}` : { yes, no }[verdict];
};

/** `register, 85 calls of 5 clients`, and what was skipped. */
export const subjectText = ({ object, calls, clients, skipped }: HistoryReport): string => {
  const subject = `${object}, ${counted(calls, "call")} of ${counted(clients, "client")}`;
  return skipped === 0 ? subject : `${subject}, ${counted(skipped, "vague answer")} skipped`;
};

/** Says which option may give another verdict; null if none is likely to. */
export const hintText = ({ verdict, skipped, conflict, initial }: HistoryReport): string | null => {
  if (verdict === "yes" && skipped > 0)
    return (
      "vague answers can hide a lost write: " +
      "--reads-of-nil observed and --failed-cas observed judge them"
    );
  const found = conflict?.length === 1 ? observedBy(conflict[0]!) : undefined;
  if (found === undefined || initial === undefined) return null;
  return (
    `no other call has written ${print(found)}; if it was there from the start, ` +
    `say so with --initial`
  );
};

/** Introduces the drawing of a conflict. */
export const drawingText = (report: HistoryReport): string =>
  (report.conflict ?? []).length > MOST_DRAWN
    ? `${conflictText(report)}. Here are ${MOST_DRAWN} of them; --json lists all:`
    : `${conflictText(report)}:`;

/** Says what is wrong with the calls of a conflict. */
export const conflictText = ({ guarantee, conflict, isFewest }: HistoryReport): string => {
  const calls = conflict ?? [];
  const keys = new Set(calls.map(({ key }) => key));
  const [key = null] = keys;
  const where = key === null || keys.size > 1 ? "" : ` on the key ${print(key)}`;
  const these = calls.length === 1 ? "this call" : `these ${counted(calls.length, "call")}`;
  const doubt = isFewest === false ? "; there may be fewer that cannot" : "";
  return `${these}${where} cannot be ordered so that ${WORDS[guarantee].demand}${doubt}`;
};
