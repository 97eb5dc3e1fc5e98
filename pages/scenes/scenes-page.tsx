/**
 * Shows why no algorithm can reach Byzantine agreement (a proof by a chain of indistinguishable
 * runs), or why the model's does (a list of all traitor behaviours).
 */
import type { ScenesPage as Page } from "../../checks/reports/render/page-document.ts";
import { Again } from "../parts/again.tsx";
import { Head } from "../parts/head.tsx";
import { Headline } from "../parts/summary.tsx";
import { Cases } from "./cases.tsx";
import { ChainPage } from "./chain-page.tsx";
import "./scenes.css";

export const ScenesPage = ({ page }: { readonly page: Page }) => (
  <>
    <Head title={page.title} bounds={page.bounds} />
    <main>
      <ScenesBody page={page} />
    </main>
  </>
);

/**
 * The indistinguishability proof or the tables of traitor behaviours, without a page header; also
 * embedded in the report of a parameter sweep.
 */
export const ScenesBody = ({ page }: { readonly page: Page }) => {
  const { sentences, looked, chain, cases, command } = page;
  return (
    <div class="scenes">
      <section class="answer" aria-label="result">
        <p>
          <Headline {...page} /> {sentences.join(" ")}
        </p>
        <p class="faint">{looked.join("; ")}</p>
      </section>
      {chain.length === 0 ? null : <ChainPage page={page} />}
      {cases.length === 0 ? null : <Cases cases={cases} />}
      <Again command={command} />
    </div>
  );
};
