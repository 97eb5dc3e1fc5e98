/**
 * Describes the parts of a model that a passing check never exercised, such as a message that no
 * node sends. Such a part often means that the check passed because of a mistake in the model.
 */
import { groupedBy } from "../../base/collections.ts";
import { listed } from "../../base/text.ts";
import type { CheckReport, Unexercised } from "../../results/report.ts";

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
      return `no step of ${orList} changes a state or sends a message`;
    case "constant":
      return `no step changes ${orList}`;
    case "always-true":
      return `${andList} may be unable to fail: true even in made-up states`;
    case "constant-observation":
      return `what ${name} observes of ${orList} never changes`;
    case "unlisted":
      return `the property at ${orList} is not listed in properties, so it is not checked`;
    case "only-witnesses":
      return "no property can be violated: the model lists no invariant or liveness property";
  }
};

export const unexercisedNotes = ({
  unexercised = [],
  adversary,
}: Pick<CheckReport, "unexercised" | "adversary">): readonly string[] => {
  const groups = groupedBy(unexercised, ({ kind, name, of }) =>
    of === undefined ? kind : `${kind} ${name}`,
  );
  return [...groups.values()].map((entries) => noteOf(entries, adversary !== null));
};
