/** Tests that the documentation has no broken links and names no missing files. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { pageAt } from "./page.ts";

const pages = [
  "README.md",
  "CONTRIBUTING.md",
  "CHANGELOG.md",
  "SKILL.md",
  ...readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`),
];

const withoutCode = (page: string): string => page.replace(/^```[^]*?^```$/gm, "");

/** Lists a page's heading anchors, as GitHub generates them: a repeated one gets a number. */
const anchorsOf = (path: string): readonly string[] =>
  [...withoutCode(pageAt(path)).matchAll(/^#+ (.*)$/gm)]
    .map(([, heading = ""]) =>
      heading
        .toLowerCase()
        .replace(/[^\p{L}\p{N}\s_-]/gu, "")
        .replaceAll(" ", "-"),
    )
    .map((anchor, at, all) => {
      const earlier = all.slice(0, at).filter((other) => other === anchor).length;
      return earlier === 0 ? anchor : `${anchor}-${earlier}`;
    });

const anchors = new Map(pages.map((page) => [page, anchorsOf(page)]));

const linksOf = (path: string) =>
  [...withoutCode(pageAt(path)).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]*))?\)/g)].map(
    ([link, file = "", anchor]) => ({
      link,
      target: file === "" ? path : normalize(join(dirname(path), file)),
      anchor,
    }),
  );

/** Matches a file path in prose. `NAME` in a path is a placeholder. */
const PATH = /`((?:checks|docs|impl|models|test|tools)\/[\w./-]+)`/g;
const ofContributors = pages.filter((page) =>
  /CONTRIBUTING|ARCHITECTURE|decisions|internals/.test(page),
);

/** Matches a source file that prose names by the end of its path. */
const PATH_END = /`([\w./-]+\.tsx?)`/g;
const sources = ["checks", "impl", "models", "tools/scripts", "test"].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map(
    (name) => `/${folder}/${name}`,
  ),
);

describe("a file named in the contributor docs", () => {
  it.for(pages.filter((page) => /ARCHITECTURE|internals/.test(page)))(
    "exists, even if its folder is left out: %s",
    (path) => {
      const named = [...withoutCode(pageAt(path)).matchAll(PATH_END)].map(([, end = ""]) => end);
      const exists = (end: string) => sources.some((file) => file.endsWith(`/${end}`));
      expect(named.filter((end) => !end.includes("NAME") && !exists(end))).toEqual([]);
    },
  );

  it.for(ofContributors)("exists: %s", (path) => {
    const named = [...withoutCode(pageAt(path)).matchAll(PATH)].map(([, file = ""]) => file);
    const missing = named.filter((file) => !file.includes("NAME") && !existsSync(join(root, file)));
    expect(missing).toEqual([]);
  });
});

describe("a link in the documentation", () => {
  it.for(pages)("has an existing target: %s", (path) => {
    const broken = linksOf(path).filter(
      ({ target, anchor }) =>
        !existsSync(join(root, target)) ||
        (anchor !== undefined &&
          target.endsWith(".md") &&
          !(anchors.get(target) ?? anchorsOf(target)).includes(anchor)),
    );
    expect(broken.map(({ link }) => link)).toEqual([]);
  });
});

describe("the manual's index", () => {
  const FOLDERS = ["start", "design", "code", "scale", "learn", "reference", "internals"];
  const targetsOf = (path: string) => new Set(linksOf(path).map(({ target }) => target));

  it.for(FOLDERS)("leads through the folder's own index to every page of docs/%s", (folder) => {
    const index = `docs/${folder}/README.md`;
    const known = targetsOf(index).add(index);
    const inFolder = pages.filter((page) => dirname(page) === dirname(index));
    expect(targetsOf("docs/README.md")).toContain(index);
    expect(inFolder.filter((page) => !known.has(page))).toEqual([]);
  });

  it("leaves no other page without an index", () => {
    const indexed = new Set(
      [...FOLDERS, "api", "decisions", "protocols"].map((name) => `docs/${name}`),
    );
    const known = new Set(FOLDERS.flatMap((name) => [...targetsOf(`docs/${name}/README.md`)]));
    const others = pages.filter(
      (page) => /^docs\/(?!README)/.test(page) && !indexed.has(dirname(page)),
    );
    // The table of split brain links to its runs.
    expect(others.filter((page) => !known.has(page))).toEqual([
      "docs/generated/split-brain-runs.md",
    ]);
  });
});

/** Translates an entry of `files` in `package.json`: a file, a folder, or a glob with `*` and `**`. */
const patternOf = (entry: string): RegExp => {
  const source = entry
    .replace(/^!/, "")
    .replaceAll(".", "\\.")
    .replaceAll(/\*\*\/|\*/g, (wildcard) => (wildcard === "*" ? "[^/]*" : "(?:.*/)?"));
  return new RegExp(`^${source}(?:/|$)`);
};

const { files }: { files: readonly string[] } = JSON.parse(pageAt("package.json"));

/** Whether the npm package has a file, or any file of a folder. The last matching entry decides. */
const isShipped = (path: string): boolean => {
  if (statSync(join(root, path), { throwIfNoEntry: false })?.isDirectory())
    return readdirSync(join(root, path)).some((name) => isShipped(join(path, name)));
  const entry = ["package.json", ...files].findLast((file) => patternOf(file).test(path));
  return entry !== undefined && !entry.startsWith("!");
};

describe("the npm package", () => {
  it("has every page, but not the gallery or the tests", () => {
    expect(pages.filter((page) => !isShipped(page))).toEqual([]);
    expect(["docs/gallery.html", "test"].filter(isShipped)).toEqual([]);
  });

  it.for(pages)("has the target of every relative link: %s", (path) => {
    const dead = linksOf(path).filter(({ target }) => !isShipped(target));
    expect(dead.map(({ link }) => link)).toEqual([]);
  });
});
