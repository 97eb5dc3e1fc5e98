/** A source excerpt with one highlighted line, or with the lines that a change removes or adds. */
import type { Excerpt } from "../../reports/render/page.ts";
import { tokenise } from "./tokens.ts";

interface Props {
  /** The source location in the caption, such as `paxos.ts:42`; null for generated text. */
  readonly place: string | null;
  /** The section of the protocol's paper that the rule cites; null if it cites none. */
  readonly section: string | null;
  readonly excerpt: Excerpt | undefined;
  readonly change?: { readonly Mark: "del" | "ins"; readonly lines: readonly number[] };
}

export const Source = ({ place, section, excerpt, change }: Props) => (
  <figure class="source">
    {place === null ? null : (
      <figcaption>
        <code>{place}</code>
        {section === null ? null : <span class="faint">{` (ref. ${section})`}</span>}
      </figcaption>
    )}
    {excerpt === undefined ? null : (
      <pre>
        {excerpt.text.split("\n").map((line, index) => {
          const tokens = tokenise(line).map(({ kind, text }) =>
            kind === "plain" ? text : <i class={kind}>{text}</i>,
          );
          const isHighlighted = change === undefined && place?.endsWith(`:${excerpt.line + index}`);
          return (
            <code key={index} class={isHighlighted ? "line meant" : "line"}>
              {change?.lines.includes(index) ? <change.Mark>{tokens}</change.Mark> : tokens}
              {"\n"}
            </code>
          );
        })}
      </pre>
    )}
  </figure>
);
