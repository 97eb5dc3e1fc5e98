/** Renders Markdown as GitHub does, so that one text is right in both places. */
import Slugger from "github-slugger";
import hljs from "highlight.js";
import createMarkdownIt, { type MarkdownIt } from "markdown-it";

/** Anything else in angle brackets is text, such as `<MODEL>` or `Set<T>`. */
const NOT_HTML = /<(?!!--|\/?(?:a|b|br|code|details|em|i|img|kbd|p|strong|sub|summary|sup)[\s/>])/g;

/** @param highlights whether code is coloured, which takes most of the time. */
export function createMarkdown(highlights: boolean): MarkdownIt {
  const markdown = createMarkdownIt({ html: true, linkify: true });
  // Otherwise `README.md` and `commit.py` would be hosts.
  markdown.linkify.set({ fuzzyLink: false });
  const { escapeHtml } = markdown.utils;
  const { rules } = markdown.renderer;

  markdown.core.ruler.push("anchors", ({ tokens }) => {
    const slugger = new Slugger();
    for (const [at, token] of tokens.entries()) {
      if (token.type !== "heading_open") continue;
      const words = tokens[at + 1]!.children!.filter(({ type }) =>
        /^(?:text|code_inline)$/.test(type),
      );
      token.attrSet("id", slugger.slug(words.map(({ content }) => content).join("")));
    }
  });

  // The info string is a language, and then perhaps a file: `diff lock.ts taken back`.
  rules.fence = (tokens, at) => {
    const { info, content } = tokens[at]!;
    const [language = "", file, ...remark] = info.split(" ");
    if (language === "mermaid")
      return `<pre class="mermaid" tabindex="0">${escapeHtml(content)}</pre>\n`;
    const code =
      highlights && hljs.getLanguage(language)
        ? hljs.highlight(content, { language }).value
        : escapeHtml(content);
    const block = `<pre tabindex="0"><code>${code}</code></pre>\n`;
    if (file === undefined) return block;
    const note = remark.join(" ").replace("taken back", "Undo this before you go on");
    const caption = note === "" ? file : `${file} (${note})`;
    return `<figure><figcaption>${escapeHtml(caption)}</figcaption>${block}</figure>\n`;
  };

  rules.html_block = rules.html_inline = (tokens, at) =>
    tokens[at]!.content.replaceAll(NOT_HTML, "&lt;");
  // A wide table scrolls within the page.
  rules["table_open"] = () => `<div class="table" tabindex="0"><table>\n`;
  rules["table_close"] = () => "</table></div>\n";
  return markdown;
}

/** Strips the tags of rendered HTML. Entities stay. */
export const textOf = (html: string): string => html.replaceAll(/<[^>]*>/g, "");

/** Lists the headings of one level in rendered HTML. */
export const headingsIn = (html: string, level: number) =>
  [...html.matchAll(new RegExp(`<h${level} id="([^"]*)">(.*?)</h${level}>`, "g"))].map(
    ([, id = "", title = ""]) => ({ id, title: textOf(title) }),
  );
