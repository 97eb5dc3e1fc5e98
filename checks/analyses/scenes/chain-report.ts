/**
 * Builds the reported indistinguishability chain. Each of its runs is replayed through the rules,
 * independently of the search.
 */
import type { Observed } from "../../../models/language/protocol.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { ObserveFunction } from "../../model/observed.ts";
import { sameJson, toJson } from "../../model/schema/to-json.ts";
import { guardedContext } from "../../model/warnings.ts";
import type { Json, Read } from "../../results/report.ts";
import type { Scene, ReportedLie } from "../../results/scenes-report.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";
import { messageOf } from "../../semantics/traces/counterexample.ts";
import type { ChosenChain } from "./choose-chain.ts";
import type { SceneTable } from "./scene-table.ts";

export const chainOf = (
  instance: Instance,
  table: SceneTable,
  { scenes }: ChosenChain,
): readonly Scene[] =>
  scenes.map(({ scene, strategy, turns }, place) => {
    const run = new RoundRun(instance, strategy).run(turns);
    const views = viewsOf(table, scene);
    assertSame(table, run, views);
    const { order } = table.of(scene);
    const next = scenes[place + 1];
    return {
      traitors: strategy.traitors.map((index) => instance.nodes[index]!.id),
      order: table.orders[order] ?? null,
      lies: run.lies,
      told: liesIn(run),
      views,
      shared: next === undefined ? null : sharedBy(table, scene, next.scene),
    };
  });

const viewsOf = (table: SceneTable, scene: number): Scene["views"] => {
  const { views } = table.of(scene);
  const loyal = table.readers.flatMap(({ id }, reader) => {
    const view = views[reader]!;
    return view < 0 ? [] : [[id, toJson(table.read(view))] as const];
  });
  return Object.fromEntries(loyal);
};

/** Returns the first loyal node that cannot distinguish two runs: it receives the same in both. */
const sharedBy = (table: SceneTable, scene: number, next: number): string => {
  const [here, there] = [table.of(scene).views, table.of(next).views];
  const reader = here.findIndex((view, at) => view >= 0 && view === there[at]);
  return table.readers[reader]!.id;
};

/**
 * Checks that replaying a run gives each loyal node the messages that the search found.
 * @throws Error if they differ.
 */
const assertSame = (table: SceneTable, run: RoundRun, views: Scene["views"]): void => {
  for (const node of table.readers) {
    if (!run.snapshot.isLoyal(node.index)) continue;
    if (!run.hasEnded || !sameJson(toJson(lookAt(table, run, node)), views[node.id] as Json))
      throw new Error(`the strategy found for a scene does not reproduce the view of ${node.id}`);
  }
};

const lookAt = (table: SceneTable, run: RoundRun, { index, role, context }: Node): Observed => {
  const look = table.scenes.views[role] as ObserveFunction;
  const status = { up: true, inboxEmpty: run.snapshot.isInboxEmpty(index) };
  return look(run.states[index]!, guardedContext({ ...context, ...status }));
};

const liesIn = (run: RoundRun): readonly ReportedLie[] =>
  run.turns.flatMap(({ round, node, heard }) =>
    heard
      .filter(({ lie }) => lie)
      .map(({ from, envelope, truth }) => ({
        round,
        from: run.instance.nodes[from]!.id,
        to: run.instance.nodes[node]!.id,
        message: saidIn(run, envelope),
        truth: saidIn(run, truth),
      })),
  );

const saidIn = (run: RoundRun, envelope: number | null): Read["message"] => {
  if (envelope === null) return null;
  const { tag, payload } = messageOf(run, envelope);
  return { tag, payload };
};
