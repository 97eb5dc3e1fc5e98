/** Browser entry point: renders the report data that is embedded in the HTML file. */
import "./parts/refuse-old-browser.ts";
import { render } from "preact";
import type { PageDocument } from "../reports/page-document.ts";
import { BoundsPage } from "./bounds/bounds-page.tsx";
import { ClusterPage } from "./cluster/cluster-page.tsx";
import { ComparisonPage } from "./compare/comparison-page.tsx";
import { DiagramsPage } from "./diagram/diagrams-page.tsx";
import { GalleryPage } from "./gallery/gallery-page.tsx";
import { RunPage } from "./harness/run-page.tsx";
import { HistoriesPage } from "./histories/histories-page.tsx";
import { readEmbedded } from "./parts/embedded.ts";
import { ScenesPage } from "./scenes/scenes-page.tsx";
import { TracePage } from "./trace/trace-page.tsx";
import { TransactionsPage } from "./transactions/transactions-page.tsx";
import { ValidatePage } from "./validate/validate-page.tsx";
import { WorldPage } from "./world/world-page.tsx";
import "./style.css";

const Page = ({ shown }: { readonly shown: PageDocument }) => {
  switch (shown.kind) {
    case "trace":
      return <TracePage page={shown} />;
    case "diagrams":
      return <DiagramsPage page={shown} />;
    case "world":
      return <WorldPage page={shown} />;
    case "bounds":
      return <BoundsPage page={shown} />;
    case "gallery":
      return <GalleryPage page={shown} />;
    case "compare":
    case "split-brain":
      return <ComparisonPage page={shown} />;
    case "linearize":
      return <HistoriesPage page={shown} />;
    case "transactions":
      return <TransactionsPage page={shown} />;
    case "test":
      return <RunPage page={shown} />;
    case "validate":
      return <ValidatePage page={shown} />;
    case "cluster":
      return <ClusterPage page={shown} />;
    case "scenes":
      return <ScenesPage page={shown} />;
  }
};

render(<Page shown={await readEmbedded<PageDocument>()} />, document.getElementById("page")!);
