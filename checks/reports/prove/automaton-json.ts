/**
 * Exports as JSON the threshold automaton that `prove` extracts from a model. Locations that record
 * what was sent have the same names as in the SMT-LIB queries, so that the two can be read together.
 */
import { termText } from "../../base/linear.ts";
import { print } from "../../model/schema/print.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { ProofAbstraction } from "../../proofs/prove/abstraction.ts";
import { type Automaton, testText, type Trigger } from "../../proofs/prove/automaton.ts";
import {
  type CountTest,
  type FlowAutomaton,
  type FlowEvent,
  type FlowStep,
  isMove,
  thresholdText,
} from "../../proofs/prove/flows/automaton.ts";
import { jsonText } from "../render/json-text.ts";

const triggerText = (trigger: Trigger): string => {
  if (trigger.kind === "round") return "Round";
  if (trigger.kind === "input") return `${trigger.input.tag} ${print(trigger.input.payload)}`;
  if (trigger.kind === "own") return `${trigger.message.name} from itself`;
  const { message, senders } = trigger.channel;
  const again = trigger.kind === "repeat" ? " again" : "";
  return `${message.name}${again} from ${senders.map(({ name }) => name).join(" or ")}`;
};

export const automatonJson = (automaton: ProofAbstraction["automaton"]): string => {
  const { family } = automaton;
  const document = {
    version: 1,
    model: family.model.name,
    roles: Object.fromEntries(family.roles.map(({ name, size }) => [name, termText(size)])),
    thresholds: family.thresholdTexts,
    ...("steps" in automaton ? flowGraphOf(automaton) : configurationGraphOf(automaton)),
  };
  return jsonText(document, 2);
};

const configurationGraphOf = ({ family, locations, moves }: Automaton) => ({
  encoding: "configurations",
  locations: locations.map((location) => ({
    name: `at_${location.index}`,
    role: location.role.name,
    initial: location.start !== null,
    ...(family.instance.inRounds && { round: location.round, turn: location.turn }),
    state: toJson(location.state),
    ownVotes: location.ownVotes.map(({ name }) => name),
    cleared: location.cleared,
    sent: location.sent.map(({ name, receiver }) => `${name} to ${receiver.name}`),
    sentToItself: location.unread.map(({ name }) => name),
  })),
  moves: moves.map(({ from, to, trigger, tests }) => ({
    from: `at_${from.index}`,
    to: `at_${to.index}`,
    on: triggerText(trigger),
    guard: tests.map(testText),
  })),
});

/** Has the fields of `configurationGraphOf`, but lists messages on moves instead of in locations. */
const flowGraphOf = ({ locations, steps }: FlowAutomaton) => {
  const starts = steps.filter(({ from }) => from === null);
  return {
    encoding: "flows",
    locations: locations.map((location) => ({
      name: `at_${location.index}`,
      role: location.party.role.name,
      ...(location.party.id !== null && { node: location.party.id }),
      initial: starts.some(({ to }) => to === location),
      state: toJson(location.state),
      ownVotes: [...location.ownVotes.values()].flat().map(({ name }) => name),
      cleared: [],
      sent: [],
      sentToItself: [],
    })),
    starts: starts.map((step) => ({ to: `at_${step.to.index}`, sends: sendsOf(step) })),
    moves: steps.filter(isMove).map((step) => ({
      from: `at_${step.from!.index}`,
      to: `at_${step.to.index}`,
      on: eventText(step.event),
      guard: guardOf(step),
      sends: sendsOf(step),
    })),
  };
};

const eventText = (event: FlowEvent): string => {
  if (event.kind === "start") return "initial";
  if (event.kind === "input") return `${event.input.tag} ${print(event.input.payload)}`;
  const { message, from, by } = event;
  const sender = from.node === "self" ? "itself" : from.party.name;
  return `${message.name} from ${sender}${by === null ? "" : `, signed by ${by.node}`}`;
};

const guardOf = ({ tests, lookups, leaders }: FlowStep): readonly string[] => [
  ...tests.map(countText),
  ...lookups.map(
    ({ by, values, isMet }) =>
      `${by} is ${isMet ? "" : "not "}in ${values.map(({ name }) => name).join(" or ")}`,
  ),
  ...leaders.map(({ round, leader }) => `${leader ?? "another node"} leads round ${round}`),
];

const countText = ({ values, known, threshold, isMet }: CountTest): string => {
  const stored = values.map(({ name }) => `#${name}`);
  const count = [...stored, ...known.map(({ by }) => `the vote of ${by}`)].join(" + ") || "0";
  return `${count} ${isMet ? ">=" : "<"} ${thresholdText(threshold)}`;
};

const sendsOf = ({ sends }: FlowStep): readonly string[] =>
  sends.map(({ message }) => `${message.name} to ${message.receiver.name}`);
