/** Conformance adapter for try-confirm-cancel: one transaction, in which each branch pays 1. */
import tryConfirmCancel from "../../commit/try-confirm-cancel.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

/** A transaction is named after its manager. */
const transaction = "0";

const noFields = () => ({});

const protocolOf = ({ initial, numbersIn }: ModelNode) =>
  tryConfirmCancel({ deposits: numbersIn("branch").map(() => Number(initial["available"] ?? 0)) });

export default adapt(protocolOf, {
  inputs: {
    Begin: (_, { numbersIn }) => [
      { kind: "request", request: { kind: "begin", amounts: numbersIn("branch").map(() => 1) } },
    ],
  },
  receives: {
    Try: () => ({ kind: "try", transaction, amount: 1 }),
    Confirm: () => ({ kind: "confirm", transaction }),
    Cancel: () => ({ kind: "cancel", transaction }),
    Reserved: () => ({ kind: "reserved", transaction }),
    Refused: () => ({ kind: "refused", transaction }),
    Done: () => ({ kind: "done", transaction }),
  },
  sends: {
    try: noFields,
    confirm: noFields,
    cancel: noFields,
    reserved: noFields,
    refused: noFields,
    done: noFields,
  },
  roles: {
    manager: {
      state: (core, { setOf }) => ({
        phase: core.view().phase,
        done: setOf(core.view().responded!),
      }),
    },
    branch: {
      state: (core) => {
        const { available, reserved, spent, fence } = core.view();
        return { available, reserved, spent, fence: fence![transaction] ?? "none" };
      },
    },
  },
});
