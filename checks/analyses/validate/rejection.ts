/** Says why the run that explains most of a log cannot take one more line. */
import type { Node } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import type { Reason, Rejection } from "../../results/validate-report.ts";
import type { Line, Step } from "./lines/line.ts";
import { differingField, type Fields } from "./lines/values.ts";
import type { Parts } from "./search/moves.ts";
import type { Obstacle } from "./search/obstacles.ts";
import type { Taken } from "./search/stepper.ts";

/** The run must be at the point where the obstacle stopped it. */
export const rejectionOf = (parts: Parts, { node, line, awaited, undone }: Obstacle): Rejection => {
  const { nodes } = parts.setup.instance;
  const at = (who: Node, { file, number }: Line, reasons: readonly Reason[]): Rejection => ({
    node: who.id,
    file,
    line: number,
    reasons,
  });
  if (awaited === null)
    return at(node, line, disagreements(parts, node, parts.run.nodes[node.index]!.state, line));
  const { tag, name: rule } = awaited.handler!;
  const message = `${tag} ${print(awaited.fields)}`;
  if (undone === null) {
    const sender = awaited.from === null ? "no node has" : `${nodes[awaited.from]!.id} has not`;
    return at(node, line, [{ kind: "unsent", rule, text: `${sender} sent ${message}` }]);
  }
  const { restart, unfit } = undone.undoing;
  const sender = nodes[undone.send.envelope.from]!;
  const text = `it loses the step that sent ${message}, which ${node.id} received at ${line.file}:${line.number}`;
  return at(sender, restart, [
    ...(unfit === null ? [] : disagreements(parts, sender, unfit, restart)),
    { kind: "undone", rule: restart.steps[0]!.handler!.name, text },
  ]);
};

/** The reasons against the first step of a line that no state survives. */
const disagreements = (
  parts: Parts,
  node: Node,
  state: object,
  { steps }: Line,
): readonly Reason[] => {
  const { stepper, network } = parts;
  let states = [state];
  for (const step of steps) {
    const attempts = states.flatMap((one) => stepper.attempts(node, one, step, network));
    states = attempts.filter((one) => stepper.agrees(node, step, one)).map(({ after }) => after);
    if (states.length > 0) continue;
    if (attempts.length > 0)
      return attempts.slice(0, 3).map((one) => reasonOf(parts, node, step, one));
    const rule = step.handler?.name ?? null;
    return [{ kind: "guard", rule, text: `the model has no such step: ${rule}` }];
  }
  return [];
};

const reasonOf = ({ stepper, setup }: Parts, node: Node, step: Step, taken: Taken): Reason => {
  const rule = step.handler?.name ?? null;
  if (!taken.isEnabled) return { kind: "guard", rule, text: `${rule} is not enabled` };
  const view = stepper.view(node, taken.after) as Fields;
  const field = differingField(step.state ?? {}, view, setup.names);
  if (field !== null) {
    const text = `${field} is ${print(step.state![field])} in the log, ${print(view[field])} in the model`;
    return { kind: "state", rule, text };
  }
  const sent = taken.sends.map(({ tag, shown }) => `${tag} ${print(shown)}`).join(", ");
  return { kind: "sends", rule, text: `the model sends ${sent || "nothing"}` };
};
