/** The state machine that a node gives to the implementation: the list of its applied commands. */
import { describeInput } from "../../base/options.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { mark, tally } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { AgreedLog } from "./agreed-log.ts";
import type { ConsensusNode } from "./options.ts";

/** The tally of the restored snapshots that are too long to be the node's own. */
export const SENT_SNAPSHOT = "sent snapshot";

/** @param proposed the commands that this process acknowledges by applying them. */
export const stateMachineOf = (
  node: ObservedNode,
  process: Incarnation,
  log: AgreedLog,
  proposed: ReadonlySet<string>,
): Pick<ConsensusNode, "apply" | "applied" | "snapshot" | "restore"> => {
  const append = (command: unknown, how: "applied" | "restored"): void => {
    // Clients propose only texts, so any other value is a violation, whose report quotes it.
    const text = typeof command === "string" ? command : describeInput(command);
    process.run.mixData(text);
    const index = node.applied.push(text);
    node.mostApplied = Math.max(node.mostApplied, index);
    log.check(node, how, text, index);
  };

  return {
    apply: (command) => {
      if (!process.isAlive || command === null || command === undefined) return;
      append(command, "applied");
      process.run.log?.note(`applies ${node.applied.at(-1)} at index ${node.applied.length}`);
      if (proposed.has(command)) log.acknowledge(node, command);
    },
    applied: () => [...node.applied],
    snapshot: () => {
      const { length } = node.applied;
      if (process.isAlive && length > 0)
        mark(process, "snapshot", `takes a snapshot at index ${length}`);
      return [...node.applied];
    },
    restore: (snapshot) => {
      if (!process.isAlive) return;
      if (!Array.isArray(snapshot))
        throw new TypeError(
          `node.restore: expected a list from node.snapshot(), actual ${describeInput(snapshot)}`,
        );

      const undone =
        node.applied.length > snapshot.length ? `, back from ${node.applied.length}` : "";
      if (snapshot.length > 0)
        mark(process, "restore", `restores a snapshot at index ${snapshot.length}${undone}`);
      if (snapshot.length > node.mostApplied) tally(process.run, SENT_SNAPSHOT);
      node.applied = [];
      for (const command of snapshot) append(command, "restored");
    },
  };
};
