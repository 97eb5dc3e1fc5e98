/** The page of a world's counterexample: the violation, the interleaving, and then every step. */
import { useState } from "preact/hooks";
import type { WorldPage as Page } from "../../reports/world/page-data.ts";
import { Head } from "../parts/head.tsx";
import { ReproduceCommand } from "../parts/reproduce-command.tsx";
import { Player } from "../trace/player.tsx";
import { TraceSummary } from "../trace/trace-summary.tsx";
import { printTraceValue } from "../trace/values.ts";
import { InterleavingTable } from "./interleaving-table.tsx";
import { FinalNodes, MarkTimeline } from "./protocol-run.tsx";
import { ShowStep } from "./step-link.tsx";
import "./world.css";

export const WorldPage = ({ page }: { readonly page: Page }) => {
  const { title, bounds, view, interleaving, timeline, cluster, failures, excerpts, output } = page;
  const [heading, ...differences] = page.difference;
  const [showsSteps, showSteps] = useState(false);
  const [request, setRequest] = useState<{ readonly step: number }>();
  const replay = view.commands.at(-1);
  const seen = view.trace.why?.seen ?? [];
  return (
    <ShowStep.Provider value={(step) => setRequest({ step })}>
      <Head title={title} bounds={bounds} isFolded />
      <main class="world">
        <TraceSummary status={page.status} view={view} />
        {seen.length > 0 && (
          <p class="seen">
            <span class="faint">At the end, the property reads</span>
            {seen.map(({ node, value }) => (
              <code>
                {node}: <b>{printTraceValue(view.trace, value)}</b>
              </code>
            ))}
          </p>
        )}
        {heading && (
          <p class="seen">
            <span class="faint">{heading}</span>
            {differences.map((line) => (
              <code>{line}</code>
            ))}
          </p>
        )}
        {timeline ? <MarkTimeline rows={timeline} /> : <InterleavingTable {...interleaving} />}
        {cluster && <FinalNodes {...cluster} />}
        {timeline && (
          <details onToggle={(event) => showSteps(event.currentTarget.open)}>
            <summary>With the routine steps</summary>
            {showsSteps && <InterleavingTable {...interleaving} />}
          </details>
        )}
        {replay && <ReproduceCommand command={replay} />}
        {failures && (
          <>
            <h2>Distinct failures</h2>
            <ol>
              {failures.map((failure) => (
                <li>
                  <b>{failure.title}</b>
                  {failure.sentences.map((sentence) => (
                    <p>{sentence}</p>
                  ))}
                  <p>
                    Replay token: <code>{failure.token}</code>
                  </p>
                </li>
              ))}
            </ol>
          </>
        )}
        {output.length > 0 && (
          <>
            <h2>Output of the hosts</h2>
            <pre class="lines" tabIndex={0}>
              {output.join("\n")}
            </pre>
          </>
        )}
        <h2>Every step, by host</h2>
        <Player view={view} excerpts={excerpts} request={request} />
      </main>
    </ShowStep.Provider>
  );
};
