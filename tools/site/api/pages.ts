/** Renders the API reference as Markdown: a page for each entry point, and an index. */
import Slugger from "github-slugger";
import { format } from "oxfmt";
import { textsOf, type Item, type Module } from "./read.ts";
import { OMITTED } from "./signatures.ts";

const GENERATED =
  "*This page is generated from the doc comments by `npm run docs:api`: do not edit it.*";

const INTRODUCTION =
  "These pages list what the package exports, with the comments that your editor shows. Every " +
  "example is compiled against the package. Signatures leave out the constraints of type " +
  "parameters, and `…` stands for a long type that the compiler infers for you.";

const OTHER_MODULES =
  "The default export of `strategos/models/NAME` is a [`Model`](model.md#model) of " +
  "[the catalogue](../protocols/README.md), where each has its page. `strategos/impl/NAME` is " +
  "[the implementation of a protocol](../reference/implementations.md). " +
  "[Library functions](../reference/library.md#imports) lists all that can be imported.";

/** Returns the text of each page, by its file name. */
export async function renderPages(
  modules: readonly Module[],
): Promise<ReadonlyMap<string, string>> {
  const rows = modules.map(({ name, file, purpose }) => `| [\`${name}\`](${file}) | ${purpose} |`);
  const table = ["| import | to |", "| --- | --- |", ...rows].join("\n");
  const pages = new Map([
    ["README.md", pageOf(["# API reference", INTRODUCTION, table, OTHER_MODULES])],
  ]);

  const places = modules.flatMap(placesIn);
  for (const module of modules) pages.set(module.file, await renderModule(module, places));
  return pages;
}

const pageOf = (paragraphs: readonly string[]): string =>
  `${[...paragraphs, "---", GENERATED].filter(Boolean).join("\n\n")}\n`;

/** Groups the exports by `@category`. Each group has its main exports, then values, then types. */
function sectionsOf({ items, main }: Module): readonly (readonly [string, readonly Item[]])[] {
  const rankOf = ({ name, isType }: Item): number =>
    main.includes(name) ? main.indexOf(name) : main.length + Number(isType);
  const sections = new Map<string, Item[]>();
  const own = items.filter(({ sameAs }) => sameAs === undefined);
  for (const item of own.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const [title = item.isType ? "Types" : "Functions and values"] = textsOf(item, "@category");
    sections.set(title, [...(sections.get(title) ?? []), item]);
  }
  return [...sections];
}

/** A member with an example has a heading. The others are items of a list. */
const hasHeading = (member: Item): boolean => textsOf(member, "@example").length > 0;

/** The heading of an export or a member. */
interface Place {
  readonly module: Module;
  readonly item: Item;
  readonly title: string;
  readonly anchor: string;
}

/** Anchors ignore case and are numbered in order, so `World` after `world` has `#world-1`. */
function placesIn(module: Module): readonly Place[] {
  const slugger = new Slugger();
  const place = (item: Item, title: string) => ({
    module,
    item,
    title,
    anchor: slugger.slug(title),
  });
  return sectionsOf(module).flatMap(([section, items]) => {
    slugger.slug(section);
    return items.flatMap((item) => [
      place(item, item.name),
      ...item.members
        .filter(hasHeading)
        .map((member) => place(member, `${item.name}.${member.name}`)),
    ]);
  });
}

const linkTo = ({ title, module, anchor }: Place, from: Module): string =>
  `[\`${title}\`](${module === from ? "" : module.file}#${anchor})`;

async function renderModule(module: Module, places: readonly Place[]): Promise<string> {
  const contents: string[] = [];
  const body: string[] = [];
  for (const [section, items] of sectionsOf(module)) {
    const own = places.filter(({ item }) => items.includes(item));
    contents.push(`- **${section}**: ${own.map((place) => linkTo(place, module)).join(", ")}`);
    body.push(`## ${section}`);
    for (const place of own) {
      const methods = places.filter(({ item }) => place.item.members.includes(item));
      const links = methods.map((method) => linkTo({ ...method, title: method.item.name }, module));
      body.push(`### \`${place.title}\``, ...(await renderEntry(place, places)));
      if (links.length > 1) body.push(`Described below: ${links.join(", ")}.`);
      for (const method of methods)
        body.push(`#### \`${method.title}\``, ...(await renderEntry(method, places)));
    }
  }

  const reexports = module.items.flatMap(({ sameAs }) => {
    const place = places.find(
      (other) => other.module.name === sameAs?.module && other.title === sameAs.name,
    );
    if (place === undefined) return [];
    return `- ${linkTo(place, module)} is the same as in \`${place.module.name}\`.`;
  });
  return pageOf([
    `# API of \`${module.name}\``,
    `Import \`${module.name}\` to ${module.purpose}. ${module.introduction} [The index](README.md) lists the other modules.`,
    contents.join("\n"),
    ...body,
    ...(reexports.length === 0 ? [] : ["## Also exported", reexports.join("\n")]),
  ]);
}

async function renderEntry(
  { item, module, title }: Place,
  places: readonly Place[],
): Promise<readonly string[]> {
  const isInferred = Object.values(module.inferred ?? {}).some((names) => names.includes(title));
  const listed = item.members.filter((member) => !hasHeading(member));
  const mentioned = new Set([item, ...listed].flatMap(({ mentions }) => mentions));
  const related = places
    .filter((other) => other.item !== item && mentioned.has(other.item.declaration))
    .map((other) => linkTo(other, module));
  return [
    item.summary,
    isInferred ? "The compiler infers this type: this module does not export its name." : "",
    await renderSignature(item),
    ...notesOf(item),
    ...textsOf(item, "@example").flatMap((example) => ["Example:", example]),
    listed.map(renderMember).join("\n"),
    related.length === 0 ? "" : `See also ${related.join(", ")}.`,
  ];
}

const LABELS: Readonly<Record<string, string>> = {
  "@default": "Default: ",
  "@defaultValue": "Default: ",
  "@param": "",
  "@remarks": "",
  "@returns": "Returns ",
  "@see": "See ",
  "@throws": "Throws ",
};

const notesOf = ({ tags }: Item): readonly string[] =>
  tags.filter(({ tag }) => tag in LABELS).map(({ tag, text }) => LABELS[tag] + text);

function renderMember(member: Item): string {
  const { name, code, isFunction, isOptional, summary } = member;
  const label = isOptional ? `${name}?` : name;
  const forms = isFunction
    ? code.split("\n").map((overload) => label + overload.slice(name.length, -1))
    : [`${label}: ${isOptional ? code.replace(/ \| undefined$/, "") : code}`];
  const head = forms.map((form) => (form.includes("`") ? `\`\` ${form} \`\`` : `\`${form}\``));
  const text = [summary, ...notesOf(member)]
    .join(" ")
    .trim()
    .replaceAll(/\n(?=.)/g, "\n  ");
  return `- ${head.join(", ").replaceAll(OMITTED, "…")}${text === "" ? "" : `<br>${text}`}`;
}

async function renderSignature({ name, code, isFunction }: Item): Promise<string> {
  // The heading and the list of members say as much.
  if (/^interface \w+ +\{\}$/.test(code)) return "";

  const isDeclaration = /^(?:declare|interface|type) /.test(code);
  const source = isDeclaration
    ? code
    : `interface Owner {\n${isFunction ? code : `${name}: ${code}`}\n}`;
  const formatted = await format("signature.d.ts", source, { printWidth: 84 });
  if (formatted.errors.length > 0) throw new Error(`cannot format the signature ${source}`);

  const text = isDeclaration
    ? formatted.code.replaceAll(/^declare | \{\}$/gm, "")
    : formatted.code.replaceAll(/^\S.*\n|^ {2}/gm, "");
  return `\`\`\`ts\n${text.replaceAll(OMITTED, "…")}\`\`\``;
}
