/** Renders a trace as plain text without colours, for a test failure message or a file. */
import { stripVTControlCharacters } from "node:util";
import type { Counterexample } from "../../results/report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { traceText, type TraceCaptions } from "./counterexample-text.ts";

export const storyOf = (trace: Counterexample, words: TraceCaptions, inRounds: boolean): string =>
  stripVTControlCharacters(traceText(sanitizeReport(trace), words, inRounds).join("\n"));
