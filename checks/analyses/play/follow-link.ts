/** Replays the moves of a link, for `replay`. */
import type { Model } from "../../../models/language/protocol.ts";
import { CannotHappen } from "../../base/errors.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { isSupported } from "../../model/validation/checkable.ts";
import type { Followed } from "../../results/simulate-report.ts";
import { MAX_FOLLOWING } from "../../semantics/traces/lasso-check.ts";
import { reportIdentityOf } from "../check/identity.ts";
import { gapsOf } from "../simulate/follow.ts";
import { Game } from "./game.ts";
import type { PlayLink } from "./link.ts";

/** @throws UsageError naming the first move that is impossible. */
export const followLink = (model: Model, link: PlayLink): Followed => {
  const game = new Game(model, link, MAX_FOLLOWING);
  const position = game.play(link.moves);
  const { moves, run, refusal } = position;
  if (!position.isFinal && refusal !== null)
    throw new CannotHappen(`link: move ${moves.length + 1}: ${refusal}`);
  // With a bug, only the property that it breaks ends a play. The others are checked afterwards.
  const isPartial = position.end === null && link.property === undefined;
  const names = game.notChecked.filter(
    (name) => isPartial && isSupported(model, model.properties[declaredName(model, name)]!),
  );
  const others = names.map((property) =>
    new Game(model, { ...link, property }, MAX_FOLLOWING).play(moves),
  );
  const end = [position, ...others].find((one) => one.end !== null)?.end ?? null;
  const untried = game.notChecked.filter((name) => !names.includes(name));
  const undecided = [position, ...others].flatMap((one) => one.undecided);
  return {
    ...reportIdentityOf(model, game.options),
    parameters: toJsonRecord(game.instance.parameters),
    ...(end === null && gapsOf(model, untried, undecided)),
    outcome: end === null ? "holds" : game.seeks ? "meets" : "violates",
    property: end?.property.name ?? null,
    trace: end?.trace ?? run.trace,
  };
};
