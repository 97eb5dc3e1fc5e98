/** Replays the moves of a link, for `replay`. */
import type { Model } from "../../../models/language/protocol.ts";
import { CannotHappen } from "../../base/errors.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { identityOf } from "../check/identity.ts";
import type { Followed } from "../simulate/follow.ts";
import { Game } from "./game.ts";
import type { Link } from "./link.ts";

/** @throws UsageError naming the first move that is impossible. */
export const followLink = (model: Model, link: Link): Followed => {
  const game = new Game(model, link);
  const { moves, run, refusal, ...position } = game.play(link.moves);
  let { end } = position;
  if (end === null && refusal !== null)
    throw new CannotHappen(`link: move ${moves.length + 1}: ${refusal}`);
  const notChecked = [...game.notChecked];
  for (const property of game.goals) {
    if (end !== null || property.definition.kind !== "alwaysPossible") continue;
    const trace = run.isOutside ? undefined : run.ending(property);
    if (trace === undefined) notChecked.push(property.name);
    if (trace) end = { property, trace };
  }
  return {
    ...identityOf(model, game.options),
    parameters: toJsonRecord(game.instance.parameters),
    ...(end === null && notChecked.length > 0 && { notChecked }),
    outcome: end === null ? "holds" : game.seeks ? "meets" : "violates",
    property: end?.property.name ?? null,
    trace: end?.trace ?? run.trace,
  };
};
