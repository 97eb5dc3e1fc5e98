import { withEnding } from "../../../checks/reports/render/ending.ts";
import { scenesEnding } from "../../../checks/reports/scenes/scenes-ending.ts";
import { scenesText } from "../../../checks/reports/scenes/scenes-text.ts";
import type { LimitOptions } from "../../../checks/results/check-options.ts";
import { conclusionOf } from "../../../checks/results/conclusion.ts";
import type { ScenesReport } from "../../../checks/results/scenes-report.ts";

/** What `scenes --verbose` prints. */
export const wholeText = (report: ScenesReport, limits: LimitOptions): string =>
  withEnding(scenesText(report, true), conclusionOf(report.outcome), scenesEnding(report, limits));
