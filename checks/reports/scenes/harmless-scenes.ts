/**
 * Escapes control characters in the names of a `scenes` report. Model values are left to `print`,
 * except for strings that are displayed without it.
 */
import type { Json } from "../../results/report.ts";
import type { Ballot, Case, Scene, ScenesReport } from "../../results/scenes-report.ts";
import { harmlessReport } from "../text/harmless-report.ts";
import { harmless } from "../text/terminal.ts";

export const harmlessScenes = (report: ScenesReport): ScenesReport => ({
  ...harmlessReport({ ...report, chain: null, cases: null }),
  chain: report.chain?.map(harmlessScene) ?? null,
  cases: report.cases?.map(harmlessCase) ?? null,
});

const harmlessCase = (one: Case): Case => ({
  ...harmlessReport({ ...one, votes: {} }),
  votes: Object.fromEntries(
    Object.entries(one.votes).map(([node, { counts, decides }]) => [
      harmless(node),
      { counts: harmlessView(counts) as Ballot["counts"], decides: shallow(decides) },
    ]),
  ),
});

const harmlessScene = (scene: Scene): Scene => ({
  ...harmlessReport({ ...scene, views: {} }),
  views: Object.fromEntries(
    Object.entries(scene.views).map(([node, view]) => [harmless(node), harmlessView(view)]),
  ),
});

/**
 * Escapes the strings in a node's view that are displayed without `print`: the view itself, its
 * items and its field names.
 */
const harmlessView = (view: Json): Json => {
  if (typeof view === "string") return harmless(view);
  if (Array.isArray(view)) return view.map(shallow);
  if (typeof view !== "object" || view === null) return view;
  return Object.fromEntries(
    Object.entries(view).map(([name, value]) => [harmless(name), shallow(value)]),
  );
};

const shallow = (value: Json): Json => (typeof value === "string" ? harmless(value) : value);
