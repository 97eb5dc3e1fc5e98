/** Renders the properties of a protocol, with their status in each scenario. */
import type { Property } from "../../../models/language/protocol.ts";
import { groupedBy } from "../../base/grouped.ts";
import type { PropertyReport } from "../../results/report.ts";
import { named, prose, tableOf } from "../text/markdown.ts";
import { propertyLink } from "./links.ts";
import { byDay, inScenarios } from "./rules.ts";
import { commentAbove } from "./source-comments.ts";
import { hasNightlyScenario, type Protocol } from "./protocol.ts";

/** Paragraphs of Markdown. */
export const propertiesText = (protocol: Protocol): readonly string[] => {
  const { model, source } = protocol;
  const properties = Object.entries(model.properties);
  const used = Object.keys(KINDS).filter((kind) => properties.some(([, it]) => it.kind === kind));
  const rows = properties.map(([name, { kind }]) => [
    propertyLink(model, name),
    kind,
    prose(commentAbove(source, "properties", name) ?? ""),
    statusText(protocol, name),
  ]);
  return [
    "## Properties",
    used.map((kind) => `- ${named(kind)}: ${KINDS[kind as Kind]}`).join("\n"),
    ...(hasNightlyScenario(model)
      ? [`The last column tells what is found in the scenarios${byDay(model)}.`]
      : []),
    tableOf(["property", "kind", "in words", "in the scenarios"], rows).join("\n"),
  ];
};

type Kind = Property["kind"];

const KINDS: Readonly<Record<Kind, string>> = {
  always: "true in every state that can be reached",
  alwaysStep: "true of every step, of what was before it and what is after it",
  sometimes: "true in some state; if not, what holds would say little",
  atQuiescence: "true wherever nothing can happen any more, except a fault",
  noDeadlock: "nothing else than an end may stop a run",
  alwaysPossible: "from every state, steps that are no faults can lead to one where it is true",
  eventually: "true at some time in every fair run",
  infinitelyOften: "true again and again in every fair run",
  leadsTo: "true at some time after each state in which it is due, in every fair run",
};

/** Groups scenarios by status, the rarest first: `violated in one; holds in the others`. */
const statusText = ({ scenarios }: Protocol, name: string): string => {
  const all = scenarios.map(({ complete }) => complete.scenario);
  const found = scenarios.flatMap(({ complete: { scenario, properties } }) =>
    properties
      .filter((it) => it.name === name)
      .map(({ status }) => ({ scenario, status: STATUSES[status] })),
  );
  const groups = [...groupedBy(found, ({ status }) => status)];
  return groups
    .toSorted(([, a], [, b]) => a.length - b.length)
    .map(([status, of], at) => {
      const names = of.map(({ scenario }) => scenario);
      const isRest = groups.length > 1 && at === groups.length - 1;
      return `${status} ${isRest ? "in the others" : inScenarios(names, all)}`;
    })
    .join("; ");
};

const STATUSES: Readonly<Record<PropertyReport["status"], string>> = {
  holds: "holds",
  violated: "**violated**",
  met: "met",
  "not-met": "**not met**",
  "out-of-reach": "out of reach",
  undecided: "undecided",
  unknown: "unknown",
  "not-judged": "not judged",
};
