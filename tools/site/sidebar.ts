/** Derives the sidebar, and the purpose of each page, from the indexes of the manual's folders. */
import type { Contents, Page } from "./contents.ts";
import { targetsIn } from "./links.ts";
import { createMarkdown, headingsIn, textOf } from "./markdown.ts";

const FRONT_PAGE = "docs/README.md";

/** The pages under one heading of an index. */
export interface Group {
  /** As HTML. The pages before the first heading have none. */
  readonly title: string | undefined;
  readonly pages: readonly Page[];
}

export interface Section {
  readonly index: Page;
  readonly groups: readonly Group[];
}

const plain = createMarkdown(false);

/** A page in a folder of `docs`, such as a protocol, is represented by the folder's index, if any. */
export const entryOf = (path: string): string =>
  path.replace(/^(docs\/[^/]+)\/.*/, "$1/index.html");

/** Whether a group lists a page, or the index that represents it. Only that group is unfolded. */
export const isInGroup = ({ pages }: Group, current = ""): boolean =>
  pages.some(({ path }) => path === current || path === entryOf(current));

export const isInSection = ({ index, groups }: Section, current = ""): boolean =>
  index.path === current || groups.some((group) => isInGroup(group, current));

/** The pages that a part of a file links to, each once. */
const pagesIn = (html: string, source: string, { pages }: Contents): readonly Page[] => [
  ...new Set(targetsIn(html, source).flatMap(({ path }) => pages.get(path) ?? [])),
];

/** The folders' indexes that the manual's front page links to, in its order. */
export const indexesOf = (contents: Contents): readonly Page[] =>
  pagesIn(plain.render(contents.pages.get(FRONT_PAGE)!.markdown), FRONT_PAGE, contents).filter(
    ({ source }) => /^docs\/[^/]+\/README\.md$/.test(source),
  );

/** One section for each index, with a group for each of its headings. */
export const sidebarOf = (contents: Contents): readonly Section[] =>
  indexesOf(contents).map((index) => ({
    index,
    groups: plain
      .render(index.markdown)
      .split(/(?=<h2 )/)
      .map((html) => {
        const linked = pagesIn(html, index.source, contents);
        const paths = new Set(linked.map(({ path }) => path));
        return {
          title: headingsIn(html, 2)[0]?.title,
          pages: linked.filter(
            ({ path, isProse }) => isProse && (entryOf(path) === path || !paths.has(entryOf(path))),
          ),
        };
      })
      .filter(({ pages }) => pages.length > 0),
  }));

/** The task that an index gives for each source file, such as "check models in CI", as HTML. */
export const tasksOf = (contents: Contents): ReadonlyMap<string, string> =>
  new Map(
    indexesOf(contents).flatMap(({ markdown, source }) =>
      [...plain.render(markdown).matchAll(/<tr>\s*<td>(.*)\s*<td>(.*)/g)].flatMap(
        ([, task = "", link = ""]) =>
          targetsIn(link, source).map(({ path }) => [path, textOf(task)] as const),
      ),
    ),
  );
