/**
 * Renders the roles of a protocol: number of nodes, fields of the state, and events they handle.
 */
import { shapeOf, shapeOfFields } from "../../../checks/model/schema/read.ts";
import type { Shape } from "../../../checks/model/schema/shape.ts";
import {
  code,
  escapeMarkdown,
  nameCode,
  markdownTable,
} from "../../../checks/reports/render/markdown.ts";
import { sanitize } from "../../../checks/base/text.ts";
import { CRASH_KEYS } from "../../../checks/results/faults.ts";
import type { Model } from "../../../models/language/protocol.ts";
import type { DeclaredStore } from "../../../models/language/store-names.ts";
import { parametersOfScenarios, symbolic } from "./protocol.ts";
import { wordsOf, type Names } from "./shape-words.ts";
import { isStoreReply, storeNamed } from "./stores.ts";

type Role = Model["vocabulary"]["roles"][string];
type Tags = NonNullable<Role["receives"]>;

/** Returns the "Nodes" section as Markdown paragraphs. */
export const nodesText = (model: Model): readonly string[] => [
  "## Nodes",
  ...Object.entries(model.vocabulary.roles).flatMap(([name, role]) => roleText(model, name, role)),
  ...historyText(model),
];

const roleText = (model: Model, name: string, role: Role): readonly string[] => {
  const store = storeNamed(model, name);
  if (store !== undefined) return storeText(model, store);

  const { values, names } = symbolic(model);
  const messages = Object.entries(role.receives ?? {}).filter(([tag]) => !isStoreReply(model, tag));
  const entries = [
    ["Receives", tagsText(Object.fromEntries(messages), values, names)],
    ["Timers", tagsText(role.timers, values, names)],
    ["Requests (inputs from the environment)", tagsText(role.requests, values, names)],
    ["At the end of its turn in each round", model.vocabulary.synchronous ? code("Round") : ""],
  ];
  const [header, fields] = fieldsOf(shapeOf(role.state, values), role, names);
  const lines = entries.flatMap(([label, text]) => (text === "" ? [] : [`- ${label}: ${text}`]));
  return [
    `### ${escapeMarkdown(sanitize(name))}`,
    `${countText(model, name)}${survivalText(model, role)}${orderText(role)}`,
    fields.length === 0 ? "This role is stateless." : markdownTable(header, fields).join("\n"),
    lines.join("\n"),
  ].filter((paragraph) => paragraph !== "");
};

const storeText = (model: Model, store: DeclaredStore): readonly string[] => {
  const { values, names } = symbolic(model);
  const rows = (["key", "value"] as const).map((part) => [
    part,
    wordsOf(shapeOf(store[part], values), names),
  ]);
  return [
    `### ${escapeMarkdown(sanitize(store.name))}`,
    "A [store](../design/store.md), which the checker serves.",
    markdownTable(["part", "type"], rows).join("\n"),
  ];
};

/** Formats the number of nodes of a role: `1 node.`, `2 to 3 nodes, depending on the scenario.` */
const countText = (model: Model, role: string): string => {
  const range = countOf(model, role);
  const varies = range.includes(" ") ? ", depending on the scenario" : "";
  return `${range} ${range === "1" ? "node" : "nodes"}${varies}.`;
};

/** Returns the number of nodes of a role over all scenarios: `1`, `2 to 3`. */
export const countOf = (model: Model, role: string): string => {
  const counts = parametersOfScenarios(model).map((given) => model.population(given)[role] ?? 0);
  if (counts.length === 0) return "any number of";
  const [min, max] = [Math.min(...counts), Math.max(...counts)];
  return min === max ? String(min) : `${min} to ${max}`;
};

/** Describes which state of a role survives a crash; empty if no scenario has crashes. */
const survivalText = ({ scenarios }: Model, { durable }: Role): string => {
  const crashes = Object.values(scenarios).some(({ faults = {} }) =>
    CRASH_KEYS.some((fault) => faults[fault] !== undefined),
  );
  if (!crashes) return "";
  if (durable === undefined) return " Crashes are permanent (crash-stop).";
  if (durable.length === 0) return " A crash loses all state.";
  return " Durable fields survive a crash.";
};

const orderText = ({ ordered }: Role): string =>
  ordered === undefined
    ? ""
    : ` The nodes are not symmetric: ${escapeMarkdown(sanitize(ordered))}.`;

const fieldsOf = (
  shape: Shape,
  { durable, unsynced = {} }: Role,
  names: Names,
): Parameters<typeof markdownTable> => {
  const hasDurable = durable !== undefined && durable.length > 0;
  const rows = partsOf(shape, names).map(([field, words]) => {
    const synced = unsynced[field];
    const survives = durable?.includes(field) === true ? "yes" : "no";
    const word = synced === undefined ? survives : `synced up to ${nameCode(synced)}`;
    return [nameCode(field), words, ...(hasDurable ? [word] : [])];
  });
  return [["field", "type", ...(hasDurable ? ["durable"] : [])], rows];
};

/**
 * Returns the name and the type of each field. A schema without fields, such as a union, becomes
 * one field `state`.
 */
const partsOf = (shape: Shape, names: Names): readonly (readonly [string, string])[] =>
  shape.kind === "struct"
    ? shape.fields.map(({ name, documentation, shape: of, optional }) => [
        name,
        `${documentation ?? wordsOf(of, names)}${optional ? ", or absent" : ""}`,
      ])
    : [["state", wordsOf(shape, names)]];

const tagsText = (tags: Tags = {}, values: object, names: Names): string => {
  const entries = Object.entries(tags).map(([tag, fields]) => {
    const parts = partsOf(shapeOfFields(fields, values), names);
    const inside = parts.map(([field, words]) => `${nameCode(field)}: ${words}`);
    return `${nameCode(tag)}${inside.length === 0 ? "" : ` (${inside.join("; ")})`}`;
  });
  return entries.join(", ");
};

const historyText = (model: Model): readonly string[] => {
  const { history } = model.vocabulary;
  if (history === undefined) return [];
  const { values, names } = symbolic(model);
  const rows = partsOf(shapeOf(history, values), names).map(([field, words]) => [
    nameCode(field),
    words,
  ]);
  return ["### History variables", markdownTable(["field", "type"], rows).join("\n")];
};
