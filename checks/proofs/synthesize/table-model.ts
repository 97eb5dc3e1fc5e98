/**
 * Turns a synthesised algorithm's lookup tables into an ordinary synchronous model. Checking that
 * model verifies the algorithm independently of the solver, and of the runs and conditions that the
 * solver was given.
 */
import {
  always,
  become,
  int,
  list,
  type Model,
  type NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import { subsetsOf } from "../../base/combinatorics.ts";
import type { BitTable, SynthesisQuestion } from "../../results/synthesize-report.ts";
import { fitsPattern } from "./query.ts";
import { bitName, generalsOf, LOST } from "./runs.ts";

const Bit = S.Literal("0", "1");

export const modelOfTables = (question: SynthesisQuestion, tables: readonly BitTable[]): Model => {
  const { problem, nodes, traitors, rounds, losses } = question;
  const generals = generalsOf(question);
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ traitors: int(0, nodes) }),
    synchronous: true,
    roles: {
      general: {
        state: S.Struct({
          /**
           * All that the node knows, from which it looks up what to send and decide: its input bit,
           * if any, and one entry for each expected message. An entry is null until its message
           * arrives.
           */
          view: list(S.NullOr(S.Literal("0", "1", LOST)), nodes * rounds + 1),
          decision: S.NullOr(Bit),
        }),
        receives: { Tell: { bit: Bit } },
        ordered: "each has its own tables",
      },
    },
  });

  type NodeContext = { readonly self: NodeId; readonly everyone: readonly NodeId[] };
  const generalAt = ({ self, everyone }: NodeContext) => generals[everyone.indexOf(self)]!;
  const tablesAt = (context: NodeContext) =>
    tables.filter(({ node }) => node === generalAt(context).name);
  const readsAt = (context: NodeContext) => tablesAt(context).at(-1)!.reads;

  const general = rules.general({
    Tell: (node, { from, round, bit }, context) => {
      const sender = generalAt({ self: from, everyone: context.everyone });
      const index = readsAt(context).indexOf(bitName(sender.name, round));
      return node.view[index] === null
        ? become({ ...node, view: node.view.with(index, bit) })
        : null;
    },
    Round: (node, { round }, context) => {
      if (round > rounds) return null;

      const reads = readsAt(context);
      // A traitor's silence is read as 0.
      const view = node.view.map(
        (bit, index) => bit ?? (reads[index]!.endsWith(`[${round}]`) ? "0" : null),
      );
      const valueOf = (table: BitTable): "0" | "1" => {
        const given = table.reads.map((name) => view[reads.indexOf(name)]).join("");
        return table.ones.some((pattern) => fitsPattern(given, pattern)) ? "1" : "0";
      };

      const nodeTables = tablesAt(context);
      const sends = nodeTables.flatMap((table) => {
        if (table.message?.round !== round + 1) return [];
        const receiver = generals.findIndex(({ name }) => name === table.message?.to);
        return [to(context.everyone[receiver]!, "Tell", { bit: valueOf(table) })];
      });
      const decision = nodeTables.find(({ message }) => message === null && round === rounds);
      return become({ view, decision: decision ? valueOf(decision) : null }, ...sends);
    },
  });

  // Synchronous models cannot lose messages, so each node's initial state chooses which of its
  // incoming messages count as lost.
  const initial = (context: NodeContext) => {
    const reads = readsAt(context);
    const messages = range(reads.length).filter((index) => reads[index] !== "input");
    return subsetsOf(messages, losses ?? messages.length).flatMap((lost) =>
      (reads.includes("input") ? Bit.literals : [null]).map((input) => {
        const view = reads.map((name, index) =>
          name === "input" ? input : lost.includes(index) ? LOST : null,
        );
        return become({ view, decision: null });
      }),
    );
  };

  const seen = observe({
    general: ({ view, decision }, context) => ({
      input: generalAt(context).hasInput ? view[0]! : null,
      lost: view.filter((bit) => bit === LOST).length,
      isPending: generalAt(context).decides && decision === null,
      decision,
    }),
  });
  type Seen = { readonly input: string | null; readonly decision: string | null };
  type Condition = (inputs: string, decisions: string, lost: number) => boolean;
  const atTheEnd =
    (condition: Condition, otherwise: boolean) =>
    ({
      general: observed,
    }: {
      general: readonly (Seen & { lost: number; isPending: boolean })[];
    }) => {
      const lost = observed.reduce((sum, node) => sum + node.lost, 0);
      if (observed.some(({ isPending }) => isPending) || lost > (losses ?? lost)) return otherwise;
      const bits = (field: keyof Seen) => observed.map((node) => node[field]).join("");
      return condition(bits("input"), bits("decision"), lost);
    };
  const validity: Condition =
    problem === "generals"
      ? (order, decisions) => order === "" || decisions.startsWith(order)
      : (inputs, decisions, lost) =>
          decisions === inputs || !(inputs === "00" || (inputs === "11" && lost === 0));

  return model({
    name: problem,
    source: "strategos synthesize",
    population: () => ({ general: nodes }),
    traitors: "traitors",
    initial: { general: initial },
    rules: { general },
    properties: {
      agreement: always(
        seen,
        atTheEnd((_, decisions) => new Set(decisions).size === 1, true),
      ),
      validity: always(seen, atTheEnd(validity, true)),
      decided: sometimes(
        seen,
        atTheEnd(() => true, false),
      ),
    },
    scenarios: { tables: { parameters: { traitors } } },
  });
};
