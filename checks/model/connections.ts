/**
 * Connections that break. A break leaves two notices in the inbox of each end, which the end then
 * receives like messages from its peer: `Disconnected`, then `Reconnected`.
 */
import type { Role, Scenario } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import type { AnyRule } from "./apply.ts";

export const NOTICES = ["Disconnected", "Reconnected"] as const;
export type Notice = (typeof NOTICES)[number];

export interface Connection {
  readonly ends: readonly [number, number];
  /** The index of the budget that a break spends: that of the first end. */
  readonly budget: number;
}

/** The notices that a role may have rules for: those whose names it does not use otherwise. */
export const noticeTags = ({ receives, timers, requests }: Role): readonly Notice[] =>
  NOTICES.filter((tag) => !(tag in { ...receives, ...timers, ...requests }));

/** A notice is always consumed: left in the inbox, it would keep the connection broken. */
export const noticeRule = (rule: AnyRule | undefined): AnyRule =>
  Object.assign<AnyRule, object>(
    (state, event, context) => {
      const outcome = rule === undefined ? null : rule(state, event, context);
      return outcome === null ? { state, sends: [] } : outcome;
    },
    { written: rule, ...rule },
  );

interface End {
  readonly index: number;
  readonly faults: { readonly disconnect: number };
}

/** The pairs of nodes whose connection may break, once for each budget that an end has. */
export const connectionsOf = (nodes: readonly End[]): readonly Connection[] =>
  nodes.flatMap((one) =>
    nodes.flatMap((other) => {
      const budget = one.faults.disconnect;
      const isListed = budget === other.faults.disconnect && other.index <= one.index;
      return budget < 0 || isListed ? [] : [{ ends: [one.index, other.index] as const, budget }];
    }),
  );

/** @throws UsageError for what cannot be combined with connections that break. */
export const validateConnections = (
  roles: Readonly<Record<string, Role>>,
  { lossy, countsVotes }: Scenario,
  has: { readonly traitors: boolean; readonly jointSteps: boolean },
): void => {
  const refuse = (why: string): never => {
    throw new UsageError(`faults.disconnect: ${why}`);
  };
  for (const [name, role] of Object.entries(roles))
    if (noticeTags(role).length < NOTICES.length)
      refuse(`it needs the names ${NOTICES.join(" and ")}, so role ${name} must not declare them`);
  if (lossy) refuse("leave out lossy, or use faults.drop");
  if (countsVotes) refuse("leave out countsVotes: a break loses single votes");
  if (has.traitors) refuse("it is not supported with traitors");
  if (has.jointSteps) refuse("it is not supported with joint steps, which use no connection");
};
