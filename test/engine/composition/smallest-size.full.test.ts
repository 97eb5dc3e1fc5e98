/** Before a pass by composition that is a sample, the rules are searched at the smallest size. */
import { expect, it } from "vitest";
import { check, replay } from "../../../checks/index.ts";
import { become, int, type Model, Schema as S } from "../../../models/language/protocol.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";

type Rule = Model["rules"][string][string];

const catalogue: Model = oralMessages;
const { Report, Round } = catalogue.rules["lieutenant"] as Record<"Report" | "Round", Rule>;
const options = { method: "composition", parameters: { nodes: 5, traitors: 1, m: 1 } } as const;
const scenarios = { only: { parameters: options.parameters } };

/** A lieutenant reads at most this many messages in a round, whether they are valid or not. */
const MAILBOX = 24;

const withMailbox = (): Model => {
  const { vocabulary, initial, recursion } = catalogue;
  const role = vocabulary.roles["lieutenant"]!;
  const { fields } = role.state as unknown as S.Struct<S.Struct.Fields>;
  const state = S.Struct({ ...fields, read: int(0, MAILBOX) });
  const emptied = (node: object): object => ({ ...node, read: 0 });

  const lieutenant: Record<string, Rule> = {
    Report: (node, message, context) => {
      const { read, decision } = node as { read: number; decision: string | null };
      if (read === MAILBOX || decision !== null) return null;
      const next: object = { ...(Report(node, message, context)?.state ?? node), read: read + 1 };
      return become(next);
    },
    Round: (node, event, context) => {
      const outcome = Round(node, event, context);
      return outcome && become(emptied(outcome.state), ...outcome.sends);
    },
  };
  const shown = (order: string) => emptied(recursion!.shows["lieutenant"]!(order));
  return {
    ...catalogue,
    vocabulary: { ...vocabulary, roles: { ...vocabulary.roles, lieutenant: { ...role, state } } },
    initial: {
      ...initial,
      lieutenant: (context) =>
        initial["lieutenant"]!(context).map((start) => become(emptied(start.state))),
    },
    rules: { ...catalogue.rules, lieutenant },
    recursion: { ...recursion!, shows: { ...recursion!.shows, lieutenant: shown } },
    scenarios,
    bugs: {},
  };
};

const withReport = (rule: Rule): Model => ({
  ...catalogue,
  rules: { ...catalogue.rules, lieutenant: { Report: rule, Round } },
  scenarios,
  bugs: {},
});

it("a mailbox that a traitor can fill is refuted at the size that was asked for", async () => {
  const model = withMailbox();
  const report = await check(model, options);

  expect(report).toMatchObject({ verdict: "violated", parameters: { nodes: 5 } });
  expect(replay(model, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
});

it("rules that fail only among four generals have no pass among five", async () => {
  const deafIfFour = withReport((node, message, context) =>
    context.everyone.length === 4 ? null : Report(node, message, context),
  );
  const { verdict, properties } = await check(deafIfFour, options);

  expect(verdict).toBe("budget-exceeded");
  expect(properties[0]!.reason).toMatch(/violate ic2, as --param nodes=4 --method search shows$/);
});

it("a correct copy of the rules keeps its sample", async () => {
  const copy = withReport((...call) => Report(...call));
  const { verdict, assumed } = await check(copy, options);
  expect([verdict, assumed?.map(({ kind }) => kind)]).toEqual([
    "holds-within-bounds",
    ["recursion"],
  ]);
});
