/** Shows one run against a real system. */
import type { RunPage as Page } from "../../checks/reports/page/document.ts";
import { Head } from "../parts/head.tsx";

export const RunPage = ({ page }: { readonly page: Page }) => (
  <>
    <Head title={page.title} bounds={page.bounds} />
    <main>
      <strong class={`tone ${page.tone}`}>{page.headline}</strong> {page.sentences.join(" ")}
    </main>
  </>
);
