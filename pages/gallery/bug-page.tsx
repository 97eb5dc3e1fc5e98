/** Shows one published bug: its report, the counterexample, and the faulty and the fixed rule. */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Excerpts, FamousBugView, PassageView } from "../../checks/reports/page/document.ts";
import { Source } from "../parts/source.tsx";
import { Player } from "../trace/player.tsx";
import { Story } from "../trace/story.tsx";

interface Props {
  readonly bug: FamousBugView;
  readonly excerpts: Excerpts;
}

export const BugPage = ({ bug, excerpts }: Props) => {
  const { name, year, where, sentence, report, because, changes, counterexample } = bug;
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  return (
    <article class="famous">
      <nav>
        <a href="#">← all bugs</a>
      </nav>
      <h2 ref={heading} tabIndex={-1}>{`${name}, ${year}, ${where}`}</h2>
      <p>
        {sentence} <a href={report.url}>{report.title}</a>
      </p>
      <Story view={counterexample} />
      <Player view={counterexample} excerpts={excerpts} />
      {because === null ? null : <p>{because}</p>}
      {changes.map((passages) => (
        <div key={passages[0].title} class="change">
          {passages.map((passage) => (
            <Passage key={passage.title} passage={passage} />
          ))}
        </div>
      ))}
    </article>
  );
};

const Passage = ({ passage: { title, source, text } }: { readonly passage: PassageView }) => (
  <section>
    <h3>{title}</h3>
    {source === null ? (
      <figure class="source">
        <pre>
          <code class="line">{text}</code>
        </pre>
      </figure>
    ) : (
      <Source place={source} section={null} excerpt={{ line: 0, text }} />
    )}
  </section>
);
