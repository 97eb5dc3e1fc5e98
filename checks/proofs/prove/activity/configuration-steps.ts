/** Describes the automaton of configurations for `possible-steps.ts`. */
import { minus, plus, type Term } from "../../../base/linear.ts";
import { type Formula, ge } from "../../solver/formula.ts";
import { createFormulaSharer } from "../../solver/shared-formulas.ts";
import {
  type Automaton,
  type Channel,
  channelOf,
  type ConcreteMessage,
  hasSentOn,
  ignores,
  type Location,
  type RuleBranch,
  type Trigger,
} from "../automaton.ts";
import { isFaultCount, passes, traitorsOn } from "../encoding/terms.ts";
import type { ActiveStep, StepSystem } from "./possible-steps.ts";

export const stepsOfConfigurations = ({ family, locations, channels }: Automaton): StepSystem => {
  const reached = new Set<Location>();
  const share = createFormulaSharer();
  const variableOf = (channel: Channel): string => `senders_${channels.indexOf(channel)}`;
  const supplyOf = (channel: Channel): Term => {
    const sending = [...reached].filter((location) => hasSentOn(location, channel));
    const roles = new Set(sending.map(({ role }) => role));
    return plus(
      traitorsOn(channel),
      ...Array.from(roles, ({ size, traitors }) => minus(size, traitors)),
    );
  };

  const guardsOf = (trigger: Trigger, { tests }: RuleBranch): readonly Formula[] => {
    const channel = channelOf(trigger);
    const arriving = trigger.kind === "message" ? trigger.channel.message : null;
    const storedOf = (vote: ConcreteMessage): Term =>
      plus(
        -Number(vote === arriving),
        ...channels.filter(({ message }) => message === vote).map(variableOf),
      );
    return [
      ...(channel === null ? [] : [ge(variableOf(channel), 1)]),
      ...tests.filter(({ isMet }) => isMet).map((test) => passes(family, test, storedOf)),
    ].map((guard) => share(() => guard));
  };

  const entering = (to: Location) => ({
    to,
    role: to.role,
    sends: [...to.sent, ...to.unread],
    take: () => void reached.add(to),
  });
  const stepsAt = (from: Location): readonly ActiveStep[] => [
    ...(from.start === null
      ? []
      : [{ ...entering(from), from: null, cause: null, guards: () => [] }]),
    ...from.reactions.flatMap(({ trigger, branches }) =>
      branches
        .filter((branch) => !ignores(from, branch))
        .map((branch) => ({
          ...entering(branch.to!),
          from,
          cause: causeOf(from, trigger),
          guards: () => guardsOf(trigger, branch),
        })),
    ),
  ];

  return {
    steps: locations.flatMap(stepsAt),
    faults: isFaultCount(family, 0),
    supplies: () => channels.map((channel) => [variableOf(channel), supplyOf(channel)]),
  };
};

const causeOf = ({ role }: Location, trigger: Trigger): ActiveStep["cause"] => {
  if (trigger.kind === "round") return { rule: role.node.roundEnd!.name, payload: {} };
  if (trigger.kind === "input") return { rule: trigger.input.name, payload: trigger.input.payload };

  const { type, payload } = trigger.kind === "own" ? trigger.message : trigger.channel.message;
  return { rule: type.name, payload };
};
