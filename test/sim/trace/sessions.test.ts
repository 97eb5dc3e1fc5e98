import { expect, test } from "vitest";
import type { WorldStep } from "../../../checks/results/world-report.ts";
import { withSessions } from "../../../checks/sim/trace/sessions.ts";

const sent = (from: string, node: string, label: string, notes: readonly string[] = []) =>
  ({ event: "message", from, node, notes, message: { tag: `#1 ${label}` } }) as WorldStep;

test("a statement in several messages counts once, and again only where it waits", () => {
  const steps = [
    ...["SELECT 1", "describe", "fetch rows", "sync"].map((label) => sent("app", "db", label)),
    ...["1 row: 1", "ready"].map((label) => sent("db", "app", label)),
    sent("app", "db", "sync", ["#1 waits for a lock of #2"]),
  ];
  const logged = steps.map(
    ({ from }) => ({ connection: 1, kind: from === "app" ? "statement" : "reply" }) as const,
  );
  const roles = withSessions(steps, logged).map(({ session }) => session?.role);
  expect(roles.join(" ")).toBe("read routine routine routine result routine change");
});
