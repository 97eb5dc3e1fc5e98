/**
 * Escapes control characters in the names of an indistinguishability report. Model values are left
 * to the pretty-printer, except for strings that are displayed without it.
 */
import type { Json } from "../../results/report.ts";
import type { VoteTally, Case, Scene, ScenesReport } from "../../results/scenes-report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize } from "../render/terminal.ts";

export const sanitizeScenes = (report: ScenesReport): ScenesReport => ({
  ...sanitizeReport({ ...report, chain: null, cases: null }),
  chain: report.chain?.map(sanitizeScene) ?? null,
  cases: report.cases?.map(sanitizeCase) ?? null,
});

const sanitizeCase = (one: Case): Case => ({
  ...sanitizeReport({ ...one, votes: {} }),
  votes: Object.fromEntries(
    Object.entries(one.votes).map(([node, { counts, decides }]) => [
      sanitize(node),
      { counts: sanitizeView(counts) as VoteTally["counts"], decides: shallow(decides) },
    ]),
  ),
});

const sanitizeScene = (scene: Scene): Scene => ({
  ...sanitizeReport({ ...scene, views: {} }),
  views: Object.fromEntries(
    Object.entries(scene.views).map(([node, view]) => [sanitize(node), sanitizeView(view)]),
  ),
});

/**
 * Escapes control characters in what a node has received, where strings bypass the pretty-printer:
 * the value itself, its items and its field names.
 */
const sanitizeView = (view: Json): Json => {
  if (typeof view === "string") return sanitize(view);
  if (Array.isArray(view)) return view.map(shallow);
  if (typeof view !== "object" || view === null) return view;
  return Object.fromEntries(
    Object.entries(view).map(([name, value]) => [sanitize(name), shallow(value)]),
  );
};

const shallow = (value: Json): Json => (typeof value === "string" ? sanitize(value) : value);
