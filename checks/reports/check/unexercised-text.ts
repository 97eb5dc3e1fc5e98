/**
 * Describes the parts of a model that a passing check never exercised, such as a message that no
 * node sends. Such a part often means that the check passed because of a mistake in the model.
 */
import { groupedBy } from "../../base/collections.ts";
import { counted, listed } from "../../base/text.ts";
import type { CheckReport, Unexercised } from "../../results/report.ts";
import type { Ending } from "../render/ending.ts";

/** The number of names to which a long list in a note is shortened. The JSON report has all. */
const MAX_NAMES = 8;

const namesText = (names: readonly string[], conjunction: string): string =>
  names.length <= MAX_NAMES + 1
    ? listed(names, conjunction)
    : listed([...names.slice(0, MAX_NAMES), `${names.length - MAX_NAMES} others`], conjunction);

/**
 * Writes one sentence about things that never happened in a check. For example, the entries
 * `{kind: "fault", name: "crash", of: "server"}` and the same with `of: "client"` give "the fault
 * crash never happens to server or client".
 * @param entries must have the same `kind` and, if they have the field `of`, the same `name`.
 */
const noteOf = (entries: readonly Unexercised[], hasTraitors: boolean): string => {
  const { kind, name } = entries[0]!;
  const subjects = entries.map((entry) => entry.of ?? entry.name);
  const andList = namesText(subjects, "and");
  const orList = namesText(subjects, "or");

  switch (kind) {
    case "fault":
      return `the fault ${name} never happens to ${orList}`;
    case "stays-down":
      return `a crashed ${orList} stays down: the scenario has no budget for restart`;
    case "all-durable":
      return `a restart of ${orList} loses nothing: every field is durable`;
    case "empty-role":
      return `no node has the role ${orList}`;
    case "unsent":
      return `no ${hasTraitors ? "loyal " : ""}node ever sends ${orList}`;
    case "unfired":
      return `no run fires ${orList}`;
    case "no-receiver":
      return `the list of receivers of a ${name} is always empty in ${andList}`;
    case "no-effect":
      return `${andList} never ${subjects.length > 1 ? "have" : "has"} an effect`;
    case "constant":
      return `${andList} never ${subjects.length > 1 ? "change" : "changes"}`;
    case "always-true":
      return `${andList} may be unable to fail: true even in the unreachable states that were tried`;
    case "constant-observation":
      return `what ${name} observes of ${orList} never changes`;
    case "unlisted":
      return `the property at ${orList} is not listed in properties, so it is not checked`;
    case "only-witnesses":
      return "no property can be violated: the model lists no invariant or liveness property";
    case "unreached-limit":
      return `no run uses up the limit of ${namesText(entries.map(usageText), "or")}`;
    case "waiting-message":
      return `the code of ${andList} buffers an early ${name}, since the rule declines it with null and accepts it later`;
  }
};

const usageText = ({ name, most = 0 }: Unexercised): string =>
  `${name} (it happens at most ${counted(most, "time")})`;

export const unexercisedNotes = ({
  unexercised = [],
  adversary,
}: Pick<CheckReport, "unexercised" | "adversary">): readonly string[] => {
  const groups = groupedBy(unexercised, ({ kind, name, of }) =>
    of === undefined ? kind : `${kind} ${name}`,
  );
  return [...groups.values()].map((entries) => noteOf(entries, adversary !== null));
};

/** Remedies for the gaps in coverage that are likely mistakes. Only these gaps become warnings. */
const REMEDIES: Partial<Record<Unexercised["kind"], (entry: Unexercised) => string>> = {
  "always-true": ({ name }) => `correct ${name}, or check it with enough nodes to violate it`,
  unlisted: ({ name }) => `add the property at ${name} to the model's properties`,
  "only-witnesses": () => "add an invariant to the model's properties, with always(...)",
  "unreached-limit": ({ name, most }) =>
    `find the guard that prevents a further ${name}; if it is intended, lower the limit to ${most}`,
};

/** Sorts what a check never exercised, such as an unsent message, into the rows of its ending. */
export const unexercisedParts = ({
  unexercised = [],
  adversary,
}: Pick<CheckReport, "unexercised" | "adversary">): Required<
  Pick<Ending, "warnings" | "notes" | "assumed" | "next">
> => {
  const notesOf = (entries: readonly Unexercised[]) =>
    unexercisedNotes({ unexercised: entries, adversary });
  const doubts = unexercised.filter(({ kind }) => kind in REMEDIES);
  const waiting = unexercised.filter(({ kind }) => kind === "waiting-message");
  const gaps = unexercised.filter((entry) => !doubts.includes(entry) && !waiting.includes(entry));

  const [text] = [
    ...doubts.map((entry) => REMEDIES[entry.kind]!(entry)),
    ...waiting.map(
      ({ name, of }) =>
        `if your code has no such buffer, let ${of}.${name} do what the code does; become(node) discards a message`,
    ),
  ];
  return {
    warnings: notesOf(doubts),
    notes: notesOf(gaps),
    assumed: notesOf(waiting),
    next: text === undefined ? undefined : { text },
  };
};
