/** Renders every rule with its section of the paper, its file, and the scenarios that fire it. */
import { listed, sanitize } from "../../../checks/base/text.ts";
import { noticeTags } from "../../../checks/model/faults/connections.ts";
import { isBeforeMessageHook } from "../../../checks/model/instance/before-message.ts";
import {
  escapeMarkdown,
  nameCode,
  markdownTable,
} from "../../../checks/reports/render/markdown.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { definitionLink } from "./links.ts";
import { nightlyCaveat, type Protocol } from "./protocol.ts";
import { isStoreReply, storeNamed } from "./stores.ts";

/** Returns the "Rules" section as Markdown paragraphs. */
export const rulesText = (protocol: Protocol): readonly string[] => {
  const { rules, joint = {} } = protocol.model;
  const shared = Object.entries(joint).map(([tag, { rule }]) => ({
    tag,
    rule,
    what: "joint step",
  }));
  return [
    "## Rules",
    ...Object.entries(rules).flatMap(([role, table]) => {
      const written = Object.entries(table)
        .filter(([, rule]) => !("isGenerated" in rule))
        .map(([tag, rule]) => ({ tag, rule, what: kindOf(protocol.model, role, tag) }));
      if (written.length === 0 && storeNamed(protocol.model, role) !== undefined) return [];
      return [`### Rules of ${escapeMarkdown(sanitize(role))}`, tableText(protocol, role, written)];
    }),
    ...(shared.length === 0
      ? []
      : ["### Joint steps: atomic across several nodes", tableText(protocol, "joint", shared)]),
  ];
};

interface RuleRow {
  readonly tag: string;
  readonly what: string;
  readonly rule: object & { readonly section?: string };
}

const tableText = (protocol: Protocol, role: string, written: readonly RuleRow[]): string =>
  markdownTable(
    ["event", "kind", "reference", "file", `fires${nightlyCaveat(protocol.model)}`],
    written.map(({ tag, what, rule }) => [
      nameCode(tag),
      what,
      rule.section === undefined ? "" : escapeMarkdown(sanitize(rule.section)),
      definitionLink(rule, protocol.file),
      what === PRECEDING ? "with each message" : firesText(protocol, `${role}.${tag}`),
    ]),
  ).join("\n");

const PRECEDING = "before each message";

const kindOf = (model: Model, role: string, tag: string): string => {
  const { vocabulary, rules } = model;
  if (storeNamed(model, role) !== undefined) return "atomic update";
  if (isStoreReply(model, tag)) return "reply of a store";
  const declared = vocabulary.roles[role]!;
  const { receives = {}, timers = {}, requests = {} } = declared;
  if (isBeforeMessageHook(declared, tag)) return PRECEDING;
  if (tag in receives) return "message";
  if (tag in timers) return "left" in rules[role]![tag]! ? "timer with a deadline" : "timer";
  if (tag in requests) return "request";
  if (noticeTags(declared).some((notice) => notice === tag)) return "notice of a connection";
  return tag === "Round" ? "end of a turn" : "restart";
};

const firesText = ({ scenarios }: Protocol, rule: string): string => {
  // Lemmas do not show which rules fire.
  const all = scenarios.map(({ complete }) => complete).filter(({ method }) => method !== "lemmas");
  const firing = all.filter(({ rules }) => rules.some((it) => it.rule === rule && it.fired));
  return inScenarios(
    firing.map(({ scenario }) => scenario),
    all.map(({ scenario }) => scenario),
  );
};

/**
 * Names a subset of scenarios, or its complement if that is shorter: ``in all scenarios but
 * `crashes` ``.
 */
export const inScenarios = (some: readonly string[], all: readonly string[]): string => {
  const others = all.filter((name) => !some.includes(name));
  if (some.length === 0) return "in no scenario";
  if (others.length === 0)
    return all.length === 1 ? `in ${nameCode(all[0] ?? "")}` : "in all scenarios";
  return others.length < some.length
    ? `in all scenarios but ${listed(others.map(nameCode))}`
    : `in ${listed(some.map(nameCode))}`;
};
