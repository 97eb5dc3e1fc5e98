/** Renders a trace as plain text without colours, for a test failure message or a file. */
import { stripVTControlCharacters } from "node:util";
import type { Counterexample } from "../../results/report.ts";
import { traceText, type TraceCaptions } from "./counterexample-text.ts";
import { harmlessReport } from "../text/harmless-report.ts";

export const storyOf = (trace: Counterexample, words: TraceCaptions, inRounds: boolean): string =>
  stripVTControlCharacters(traceText(harmlessReport(trace), words, inRounds).join("\n"));
