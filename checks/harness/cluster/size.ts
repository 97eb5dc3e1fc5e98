/** The number of a cluster's nodes. */
import { UsageError } from "../../base/errors.ts";
import type { Service } from "./service.ts";

export interface SizeFlags {
  readonly nodes?: number;
  readonly spares?: number;
}

/** @throws UsageError if the protocol does not run with so many nodes */
export const sizeOf = (service: Service, flags: SizeFlags): { founders: number; all: number } => {
  const { usual, min, max } = service.nodes;
  const { nodes = usual, spares = 0 } = flags;
  if (nodes < min || nodes + spares > max) {
    const range = min === max ? `exactly ${min}` : `${min} to ${max}`;
    throw new UsageError(
      `${service.name} runs on ${range} nodes, not on ${nodes < min ? nodes : nodes + spares}`,
    );
  }
  if (spares > 0 && !service.changesMembers)
    throw new UsageError(`--spares: ${service.name} has a fixed membership`);
  return { founders: nodes, all: nodes + spares };
};
