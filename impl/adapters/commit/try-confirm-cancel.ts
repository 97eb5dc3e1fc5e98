/** Conformance adapter for try-confirm-cancel: one transaction, in which each branch pays 1. */
import { adapt, type ModelNode } from "../../adapter.ts";
import tryConfirmCancel from "../../commit/try-confirm-cancel.ts";

/** A transaction is named after its manager. */
const transaction = "0";

const protocolOf = ({ initial, numbersIn }: ModelNode) =>
  tryConfirmCancel({ deposits: numbersIn("branch").map(() => Number(initial["available"] ?? 0)) });

export default adapt(protocolOf, {
  requests: { Begin: { amounts: (_, { numbersIn }) => numbersIn("branch").map(() => 1) } },
  everyMessage: { transaction, amount: 1 },
  roles: {
    manager: (core, { setOf }) => ({
      phase: core.view().phase,
      done: setOf(core.view().responded!),
    }),
    branch: (core) => {
      const { available, reserved, spent, fence } = core.view();
      return { available, reserved, spent, fence: fence![transaction] ?? "none" };
    },
  },
});
