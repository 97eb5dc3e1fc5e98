/** Renders the properties of a protocol, with their status in each scenario. */
import { prose, markdownTable } from "../../../checks/reports/render/markdown.ts";
import { commentAbove } from "../../../checks/reports/trace/source-comments.ts";
import type { PropertyReport } from "../../../checks/results/report.ts";
import { propertyLink } from "./links.ts";
import { nightlyCaveat, type Protocol } from "./protocol.ts";
import { inScenarios } from "./rules.ts";

/** Returns the "Properties" section as Markdown paragraphs. */
export const propertiesText = (protocol: Protocol): readonly string[] => {
  const { model, source } = protocol;
  const rows = Object.entries(model.properties).map(([name, { kind }]) => [
    propertyLink(model, name),
    kind,
    prose(commentAbove(source, "properties", name) ?? ""),
    statusText(protocol, name),
  ]);
  const heads = ["property", "kind", "description", `result${nightlyCaveat(model)}`];
  return ["## Properties", markdownTable(heads, rows).join("\n")];
};

/** Groups scenarios by status, the rarest first: `violated in one; holds in the others`. */
const statusText = ({ scenarios }: Protocol, name: string): string => {
  const all = scenarios.map(({ complete }) => complete.scenario);
  const found = scenarios.flatMap(({ complete: { scenario, properties } }) =>
    properties
      .filter((it) => it.name === name)
      .map(({ status }) => ({ scenario, status: STATUSES[status] })),
  );
  const groups = [...Map.groupBy(found, ({ status }) => status)];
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
  "not-violated": "not violated in a sample",
  violated: "**violated**",
  met: "met",
  "not-met": "**not met**",
  "out-of-reach": "declared out of bounds",
  undecided: "undecided",
  unknown: "unknown",
  "not-judged": "not checked",
};
