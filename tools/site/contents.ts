/**
 * Collects what the site shows: the README, all Markdown in `docs`, and whatever they link to. The
 * site mirrors the repository's folders. A source file or a folder gets a page, as on GitHub.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { targetsIn } from "./links.ts";
import { createMarkdown, headingsIn } from "./markdown.ts";

export const ROOT = join(import.meta.dirname, "../..");

export interface Page {
  /** Its file in the repository, to which its links are relative. */
  readonly source: string;
  /** Its file in the site. */
  readonly path: string;
  readonly markdown: string;
  /** As HTML. */
  readonly title: string;
  /** False for a source file or a folder. */
  readonly isProse: boolean;
}

export interface Contents {
  /** By the path of a link to it: a folder and its README have the same page. */
  readonly pages: ReadonlyMap<string, Page>;
  /** Files that are published as they are. */
  readonly copies: readonly string[];
}

const COPIED = /\.(?:gif|html|jpg|png|schema\.json|svg)$/;
/** What a clone acquires besides the repository's files. */
const UNLISTED = /^(?:\.|node_modules$|__pycache__$)/;

const plain = createMarkdown(false);
const statOf = (path: string) => statSync(join(ROOT, path), { throwIfNoEntry: false });
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

/**
 * A link to a missing file adds nothing here: `findDeadLinks` reports it.
 *
 * @param others files to publish even if no page links to them.
 */
export function collectContents(others: readonly string[]): Contents {
  const guides = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name.replaceAll(sep, "/")}`);
  const wanted = new Set(["README.md", ...guides.toSorted(), ...others]);
  const pages = new Map<string, Page>();
  const copies: string[] = [];
  for (const path of wanted) {
    if (path.startsWith("..") || statOf(path) === undefined) continue;
    if (COPIED.test(path)) {
      copies.push(path);
      continue;
    }
    const page = statOf(path)!.isDirectory() ? folderAt(path) : fileAt(path);
    const html = plain.render(page.markdown);
    pages.set(path, { ...page, title: headingsIn(html, 1)[0]?.title ?? path });
    for (const target of targetsIn(html, page.source)) wanted.add(target.path);
  }
  return { pages, copies };
}

function fileAt(source: string): Omit<Page, "title"> {
  const text = read(source);
  if (source.endsWith(".md")) {
    const path = source.replace(/(?<=^|\/)README\.md$/, "index.md").replace(/md$/, "html");
    return { source, path, markdown: text.replace(/^---\n[^]*?\n---\n/, ""), isProse: true };
  }
  // Longer than any fence in the file.
  const fence =
    (text.match(/`+/g) ?? []).reduce((a, b) => (b.length > a.length ? b : a), "``") + "`";
  const language = posix.extname(source).slice(1);
  const markdown = `# \`${source}\`\n\n${fence}${language}\n${text.trimEnd()}\n${fence}\n`;
  return { source, path: `${source}.html`, markdown, isProse: false };
}

function folderAt(folder: string): Omit<Page, "title"> {
  const source = posix.join(folder, "README.md");
  if (statOf(source) !== undefined) return fileAt(source);
  const names = readdirSync(join(ROOT, folder)).filter((name) => !UNLISTED.test(name));
  const list = names.toSorted().map((name) => `- [\`${name}\`](${encodeURIComponent(name)})\n`);
  const markdown = `# \`${folder}\`\n\n${list.join("")}`;
  return { source, path: `${folder}/index.html`, markdown, isProse: false };
}
