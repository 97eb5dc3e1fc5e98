/** Names the actions of an asynchronous model. */
import { toJson } from "../../model/schema/to-json.ts";
import { strikes } from "../../results/faults.ts";
import { actsOnMessage } from "../../results/trace.ts";
import { isSlowDrift, type Action } from "../../semantics/actions.ts";
import { interruptedText } from "../../semantics/explanation/step-effects.ts";
import type { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { World } from "../../semantics/interpreter/world.ts";
import { eventOf, lateOf, messageOf } from "../../semantics/traces/counterexample.ts";
import { messageName, part, type Move } from "./moves.ts";

export const moveOf = (interpreter: Interpreter, action: Action, world: World): Move => {
  const { kind, leaving, said, subject } = action;
  const { nodes, partitions } = interpreter.instance;
  const side = strikes(kind, "sides") ? partitions[subject]!.side : [];
  const rest = nodes.find(({ index }) => !side.includes(index));
  const node = (2 * side.length > nodes.length ? rest : nodes[side[0] ?? action.node])?.id ?? null;
  const head = headOf(interpreter, action);
  if (action.fileCrash !== undefined) {
    const where = interruptedText(interpreter.fileCrashes(world, action)[action.fileCrash]!);
    const name = part("crash", node!, "during", `${head}:`, where);
    return { head: name, kind: "mid-step", node, choices: [] };
  }
  if (leaving !== undefined)
    return { head: part("crash", node!, "during", head), kind: "mid-step", node, choices: [] };
  return {
    head: part(head),
    kind: said === undefined ? kind : "lie",
    node,
    ...(actsOnMessage(kind) && { message: messageOf(interpreter, subject) }),
    choices: [],
  };
};

const headOf = (interpreter: Interpreter, action: Action): string => {
  const { instance, envelopes } = interpreter;
  const { kind, subject } = action;
  const ids = (nodes: readonly number[]): string =>
    nodes.map((index) => instance.nodes[index]!.id).join(", ");
  const node = action.node < 0 ? "" : ids([action.node]);
  const event = (): string => {
    const { tag, payload } = eventOf(interpreter, action)!;
    return messageName({ tag, payload: toJson(payload) });
  };
  if (actsOnMessage(kind)) {
    const verb = action.said === undefined ? kind : "say";
    const age = envelopes.age(subject) === 0 ? "" : `, age ${envelopes.age(subject)}`;
    const { late } = lateOf(interpreter, subject);
    const which = late === undefined ? age : `, late ${late}`;
    return `${verb} ${event()} from ${ids([envelopes.sender(subject)])} to ${node}${which}`;
  }
  if (kind === "timer" || kind === "request" || strikes(kind, "timer"))
    return `${kind} ${event()} at ${node}`;
  if (kind === "resume" || kind === "turn" || strikes(kind, "node")) return `${kind} ${node}`;
  if (strikes(kind, "sides")) return `${kind} ${ids(instance.partitions[subject]!.side)}`;
  switch (kind) {
    case "joint": {
      const { partners } = instance.joint[subject]!;
      return `step ${event()} at ${node}${partners.length === 0 ? "" : ` with ${ids(partners)}`}`;
    }
    case "disconnect":
      return `${kind} ${ids(instance.connections[subject]!.ends)}`;
    case "drift":
      return `${kind} ${node} ${isSlowDrift(subject) ? "slow" : "fast"}`;
    case "elapse":
      return `${kind} ${subject}`;
    case "heal":
    case "stabilise":
      return kind;
  }
};
