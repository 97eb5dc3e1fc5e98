/**
 * A crash loses the steps that were logged but not yet durable. In the run, those never happen: the
 * node restarts from an earlier point, and their messages are not sent.
 */
import type { Node } from "../../../model/instance.ts";
import type { Line } from "../lines/line.ts";
import type { Fields } from "../lines/values.ts";
import type { Move, Point, Run, Undoing } from "./run.ts";
import { type Path, type Stepper, textOf } from "./stepper.ts";

/**
 * The ways to take a restart line from an earlier point of the run: for each state that it can lead
 * to, the one that undoes least.
 * @param direct the ways to take the line without undoing anything
 */
export const undoingMoves = (
  run: Run,
  stepper: Stepper,
  { node, line }: { readonly node: Node; readonly line: Line },
  direct: readonly Path[],
): readonly { readonly from: Point; readonly move: Move }[] => {
  const { state } = run.nodes[node.index]!;
  const common = {
    restart: line,
    unfit: direct.length > 0 ? null : state,
    position: run.tip.position,
  };
  const known = new Set(direct.map((path) => textOf(path.state)));
  const undone: Undoing["steps"][number][] = [];
  const found = [];
  for (const { parent, move } of run.points.toReversed()) {
    if (parent === null) break;
    if (move?.node !== node) continue;
    for (let at = move.taken.length - 1; at >= 0; at--) {
      const { handler, step, before, after } = move.taken[at]!;
      const isInitial = handler === null && step === null;
      if (isInitial || step?.isSynced === true || handler?.kind === "restart") return found;
      undone.push({ taken: move.taken[at]!, line: move.line });
      if (node.durable.every((name) => (before as Fields)[name] === (after as Fields)[name]))
        continue;
      const kept = { taken: move.taken.slice(0, at), state: before };
      for (const path of stepper.follow(node, kept, line.steps)) {
        if (known.size === known.add(textOf(path.state)).size) continue;
        const depth = undone.length;
        const undoes = {
          ...common,
          get sends() {
            return undone
              .slice(0, depth)
              .flatMap((one) => one.taken.sends.map((envelope) => ({ envelope, line: one.line })));
          },
          get steps() {
            return undone.slice(0, depth).toReversed();
          },
        };
        found.push({ from: parent, move: { ...path, node, line, undoes } });
      }
    }
  }
  return found;
};
