/** Says why the run that explains most of a log cannot take one more line. */
import { truncated } from "../../../base/text.ts";
import type { Node } from "../../../model/instance.ts";
import type { ValidateReport } from "../../../results/validate-report.ts";
import { type Handler, isEvent } from "../lines/handlers.ts";
import type { Line } from "../lines/line.ts";
import type { Parts } from "../search/moves.ts";
import type { Obstacle } from "../search/obstacles.ts";
import { type Path, Stepper } from "../search/stepper.ts";
import { eventText, jsonOf } from "./differences.ts";
import { disagreementOf } from "./disagreement.ts";
import { type Explanation, excerptOf } from "./excerpt.ts";
import { ruleOf } from "./guard.ts";
import { claimed, entriesOf, pastOf, placeText } from "./past.ts";
import { optional } from "./reads.ts";
import { unsentOf, type Wait } from "./unsent.ts";

const MAX_LOGGED = 600;

/** The run must be at the point where the obstacle stopped it. */
export const rejectionOf = (
  parts: Parts,
  obstacle: Obstacle,
): Pick<ValidateReport, "rejection" | "excerpt"> => {
  const { node, line, awaited, undone } = obstacle;
  const { state } = parts.run.nodes[node.index]!;
  const explanation =
    awaited === null
      ? disagreementOf(parts, { node, line, state }, pastOf(parts))
      : undone === null
        ? unsentOf(parts, { ...obstacle, awaited }, pastOf(parts))
        : lossOf(parts, { ...obstacle, awaited }, undone);
  const last = explanation.past.at(-1)!;
  const { file, number, logged } = last.line!;
  return {
    rejection: {
      node: last.node.id,
      file,
      line: number,
      logged: truncated(
        typeof logged === "string" ? logged : JSON.stringify(jsonOf(logged)),
        MAX_LOGGED,
      ),
      reasons: explanation.reasons,
      unlogged: undone === null ? missingSteps(parts, obstacle) : [],
    },
    excerpt: excerptOf(parts.setup.instance, explanation),
  };
};

/** A restart fits its line only by undoing a step whose message another node has received. */
const lossOf = (
  parts: Parts,
  { node, line, awaited }: Wait,
  { undoing, send }: NonNullable<Obstacle["undone"]>,
): Explanation => {
  const { setup, run } = parts;
  const { restart, unfit } = undoing;
  const sender = setup.instance.nodes[send.envelope.from]!;
  const at = run.points.findIndex(({ move }) => move?.undoes === undoing);
  const lost = undoing.steps.flatMap(({ taken, line }) => entriesOf(sender, line, [taken]));
  const receive = claimed(node, line, awaited, run.nodes[node.index]!.state, send.envelope);
  const kept = run.points.filter(({ move }, index) => move?.node !== sender || index < at);
  const past = [...pastOf(parts, kept), ...lost, receive];
  const step = restart.steps[0]!;
  const state = unfit ?? lost.at(-1)!.taken.after;
  const miss = unfit && disagreementOf(parts, { node: sender, line: restart, state }, past, false);
  const last = miss?.past.at(-1) ?? claimed(sender, restart, step, state);
  const message = eventText(awaited.handler!.tag, awaited.fields);
  const text =
    `the restart loses the step at ${placeText(send.line)}, which sent ${message}; ` +
    `${node.id} received that at ${placeText(line)}, so the step had to be durable`;
  const rule = ruleOf(setup.instance, sender, step.handler);
  return {
    reasons: [...(miss?.reasons ?? []), { kind: "undone", ...rule, guard: null, text }],
    past: miss?.past ?? [...past, last],
    clues: [
      receive,
      lost.find(({ taken }) => taken.sends.includes(send.envelope)),
      ...(miss?.clues ?? []),
    ],
    marks: new Map([...lost.map((entry) => [entry, "undone"] as const), [last, "rejected"]]),
  };
};

/** The events of which one unlogged step would let the run take the line. */
const missingSteps = (parts: Parts, { node, line, awaited }: Obstacle): readonly string[] => {
  const { setup, stepper } = parts;
  const isSender = ({ index }: Node) => (awaited?.from ?? index) === index;
  const helps = (path: Path, { steps }: Line): boolean =>
    awaited === null
      ? stepper.follow(node, path, steps).length > 0
      : path.taken[0]!.sends.some((sent) =>
          stepper.isSent({ ...awaited, to: node.index, tag: awaited.handler!.tag }, sent),
        );
  const actors = awaited === null ? [node] : setup.instance.nodes.filter(isSender);
  const names = actors.flatMap((actor) =>
    [...setup.handlers[actor.index]!.values()]
      .filter((handler) => isEvent(handler) && !setup.unlogged[actor.index]!.includes(handler))
      .filter((handler) => hasStep(parts, actor, handler, (path) => helps(path, line)))
      .map(({ name }) => name),
  );
  return [...new Set(names)];
};

const hasStep = (
  { setup, network, run }: Parts,
  node: Node,
  handler: Handler,
  helps: (path: Path) => boolean,
): boolean => {
  const { state, isUp } = run.nodes[node.index]!;
  const stepper = new Stepper({ ...setup, unlogged: run.nodes.map(() => [handler]) }, network);
  const paths = optional(() => [...stepper.unlogged(node, state, isUp ? 1 : 0)]) ?? [];
  return paths.some((path) => optional(() => helps(path)));
};
