/** Renders the index of all protocol pages. */
import { pluralOf, sanitize } from "../../../checks/base/text.ts";
import { escapeMarkdown, prose, markdownTable } from "../../../checks/reports/render/markdown.ts";
import { firstSentenceOf, headerCommentOf } from "../../../checks/reports/trace/source-comments.ts";
import type { Verdict } from "../../../checks/results/report.ts";
import { countOf } from "./nodes.ts";
import { GENERATED } from "./page.ts";
import type { Protocol } from "./protocol.ts";

interface Group {
  /** The title of this group of protocols, and of its section. */
  readonly title: string;
  readonly protocols: readonly Protocol[];
}

/** @param appendix Markdown paragraphs that follow the groups. */
export const indexOf = (groups: readonly Group[], appendix: readonly string[] = []): string => {
  const body = [...groups.flatMap(sectionOf), ...appendix];
  return `${["# Protocols", INTRODUCTION, ...body, "---", GENERATED].join("\n\n")}\n`;
};

const sectionOf = ({ title, protocols }: Group): readonly string[] => {
  const rows = protocols.map((protocol) => [
    linkOf(protocol),
    escapeMarkdown(sanitize(protocol.model.source)),
    rolesText(protocol),
    verdictsText(protocol),
    String(Object.keys(protocol.model.bugs).length),
  ]);
  const summaries = protocols.map((protocol) => {
    const { summary } = headerCommentOf(protocol.source);
    return `- ${linkOf(protocol)}: ${prose(firstSentenceOf(summary))}`;
  });
  return [
    `## ${title}`,
    summaries.join("\n"),
    markdownTable(["protocol", "source", "nodes", "scenarios", "bugs"], rows, 1).join("\n"),
  ];
};

const INTRODUCTION =
  "These are the bundled models, with their rules, properties, verdicts and counterexamples. " +
  "[Reading a protocol's page](../learn/protocol-pages.md) explains the tables. Other pages " +
  "compare [the agreement protocols](../generated/comparison.md), and [the elections in a network " +
  "partition](../generated/split-brain.md).";

const linkOf = ({ model: { name } }: Protocol): string =>
  `[${escapeMarkdown(sanitize(name))}](${encodeURIComponent(name)}.md)`;

/** Formats the number of nodes per role: `1 coordinator, 2 to 3 participants`. */
const rolesText = ({ model }: Protocol): string =>
  Object.keys(model.vocabulary.roles)
    .map((role) => {
      const count = countOf(model, role);
      return `${count} ${escapeMarkdown(sanitize(count === "1" ? role : pluralOf(role)))}`;
    })
    .join(", ");

/** Counts a model's scenarios by verdict: `3 hold, 1 violated`. */
const verdictsText = ({ model, scenarios }: Protocol): string => {
  const verdicts = scenarios.map(({ report }) => report.verdict);
  const parts = Object.entries(VERDICTS).flatMap(([verdict, [one, many]]) => {
    const { length } = verdicts.filter((it) => it === verdict);
    return length === 0 ? [] : [`${length} ${length === 1 ? one : many}`];
  });
  const nightly = Object.keys(model.scenarios).length - scenarios.length;
  return [...parts, ...(nightly === 0 ? [] : [`${nightly} with \`--nightly\``])].join(", ");
};

/** Singular and plural label of each verdict, in listing order. */
const VERDICTS: Readonly<Record<Verdict, readonly [string, string]>> = {
  "holds-within-bounds": ["holds", "hold"],
  "nothing-found": ["sampled", "sampled"],
  violated: ["violated", "violated"],
  "budget-exceeded": ["unknown", "unknown"],
  vacuous: ["vacuous", "vacuous"],
  "invalid-model": ["invalid", "invalid"],
};
