/** Tests that a property keeps its assumptions when another property determines the verdict. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  become,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { model, observe, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: { state: S.Struct({ hasSent: S.Boolean }), timers: { Send: {} }, receives: { Note: {} } },
  },
});
const sent = observe({ node: ({ hasSent }) => hasSent });
const note = observe({
  node: ({ hasSent }, { inboxEmpty }) => (!hasSent ? "unsent" : inboxEmpty ? "gone" : "in flight"),
});
const onlyAtStart = observe({
  node: ({ hasSent }, { inboxEmpty }) => {
    if (hasSent) throw new Error("the witness is met before this state");
    return inboxEmpty;
  },
});
const inFlight = sometimes(note, ({ node }) => node[0] === "in flight");

it.for([
  ["not-met", inFlight],
  ["out-of-reach", inFlight],
  ["met", sometimes(note, ({ node }) => node[0] === "gone")],
  ["met", sometimes(onlyAtStart, ({ node }) => node[0]!)],
  ["holds", always(note, ({ node }) => node[0] !== "in flight")],
  ["violated", always(note, ({ node }) => node[0] !== "gone")],
] as const)("names dropped messages as an assumption of the status %s", async ([status, other]) => {
  const unread = model({
    name: "unread",
    source: "a test",
    population: () => ({ node: 1 }),
    initial: { node: () => [become({ hasSent: false })] },
    rules: {
      node: {
        Send: ({ hasSent }, _, { self }) =>
          hasSent ? null : become({ hasSent: true }, to(self, "Note")),
        Note: () => null,
      },
    },
    obsolete: { node: { Note: () => true } },
    properties: { sent: always(sent, ({ node }) => node[0]!), other },
    scenarios: { only: { parameters: {}, outOfReach: status === "out-of-reach" ? ["other"] : [] } },
  });

  const report = await check(unread, { goOn: true });
  expect(report).toMatchObject({
    property: "sent",
    properties: [{ status: "violated" }, { status }],
    holdingAssumptions: ["obsolete messages are no longer in flight"],
  });
  expect(report.assumptions).toBeUndefined();
});
