/** Writes the pages of the manual, and the files that they need, with Eleventy. */
import { join, posix, relative } from "node:path";
import { Eleventy, type Config } from "@11ty/eleventy";
import { ROOT, type Contents } from "./contents.ts";
import { withLinks } from "./links.ts";
import { createMarkdown, headingsIn } from "./markdown.ts";
import { entryOf, isInGroup, isInSection, sidebarOf, tasksOf } from "./sidebar.ts";

const NOT_FOUND =
  "# Page not found\n\nIt may have moved. The search and the menu lead to all pages.\n";

/** The page of a model of the catalogue, which links to the playground and its editor. */
const PROTOCOL_PAGE = /^docs\/protocols\/([a-z\d-]+)\.md$/;

/** Eleventy takes paths relative to the working directory. */
const fromHere = (path: string): string => relative(".", join(ROOT, path));

/** @param base the path from which the site is served. */
export async function writeManual(contents: Contents, out: string, base: string): Promise<void> {
  const { pages, copies } = contents;

  /** Turns links between files of the repository into relative links between pages. */
  const linked = (html: string, source: string): string =>
    withLinks(html, source, ({ path, anchor }) => {
      const page = pages.get(path);
      const file = posix.relative(posix.dirname(source), page?.path ?? path);
      // A source file's page has no anchors for its lines.
      const hash = anchor === "" || page?.isProse === false ? "" : `#${anchor}`;
      return encodeURI(path === source && hash !== "" ? hash : file + hash);
    });

  const config = (eleventy: Config): void => {
    eleventy.setTemplateFormats(["md"]);
    eleventy.setIncludesDirectory(".");
    eleventy.setLibrary("md", createMarkdown(true));
    eleventy.addGlobalData("layout", "layout.njk");
    // Markdown is no template, so `{{` is text.
    eleventy.addGlobalData("templateEngineOverride", "md");
    eleventy.addGlobalData("sidebar", sidebarOf(contents));
    // Eleventy times filters, and would warn of these on a busy machine.
    eleventy.addGlobalData("helpers", { linked, headingsIn, isInGroup, isInSection });

    const tasks = tasksOf(contents);
    const byPath = new Map([...pages.values()].map((page) => [page.path, page]));
    for (const [path, { markdown, ...page }] of byPath) {
      const root = "../".repeat(path.split("/").length - 1);
      eleventy.addTemplate(`${path}.md`, markdown, {
        ...page,
        permalink: path,
        root,
        model: PROTOCOL_PAGE.exec(page.source)?.[1],
        entry: entryOf(path),
        task: tasks.get(page.source),
      });
    }
    // A host shows this page at any depth, so it alone needs absolute links.
    const notFound = { permalink: "404.html", root: base, title: "Page not found" };
    eleventy.addTemplate("404.md", NOT_FOUND, notFound);

    eleventy.addPassthroughCopy({
      ...Object.fromEntries(copies.map((path) => [fromHere(path), path])),
      [fromHere("tools/site/assets")]: "assets",
      [fromHere("tools/site/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js")]:
        "assets/mermaid.js",
    });
  };
  const options = { configPath: false, quietMode: true, config } as const;
  await new Eleventy(fromHere("tools/site/layouts"), relative(".", out), options).write();
}
