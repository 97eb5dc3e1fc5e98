/**
 * Asks a protocol for a shortest run to a decision, and who can still decide if all others are gone
 * after any step of that run. All that `strategos compare` says follows from these answers.
 */
import type { Agreement, Model } from "../../../models/language/protocol.ts";
import { groupedBy } from "../../base/grouped.ts";
import { instanceOf } from "../../model/instance.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import { subsetsOf } from "../../model/schema/domain.ts";
import { type Ask, sought, valid, withoutPlace } from "./ask.ts";
import { type Lies, liesBorne } from "./lies.ts";
import { messagesIn } from "./messages.ts";
import { agreeingModel, DECIDES, decidingModel, initialAfter } from "./remaining.ts";

type Server = readonly string[];

/** Some servers, when all others are gone. */
export interface Remaining {
  readonly servers: readonly Server[];
  /** Whether one of them can decide if the others go after 0, 1, 2, ... steps; null if unknown. */
  readonly decide: readonly (boolean | null)[];
}

/** Names the loss through a cut: decisions on one side or on either, or even agreement. */
export type Loss = "nothing" | "smaller-side" | "side-without-leader" | "any-side" | "agreement";

/** Two sides that decide differently, since the network is cut after some steps of the run. */
interface Disagreement {
  readonly after: number;
  readonly run: Counterexample;
}

export interface ComparedProtocol extends Lies {
  readonly model: string;
  readonly because: string;
  /** The nodes of each server. That which takes the first step is the first one: it leads. */
  readonly servers: readonly Server[];
  /** A shortest run to a decision without faults; null if unknown, and then all else is, too. */
  readonly run: Counterexample | null;
  /** Its messages between servers, and the most of them that follow from each other. */
  readonly messages: number | null;
  readonly chain: number | null;
  /** The messages of the next decision, under the same leader if there is one; null if unknown. */
  readonly next: number | null;
  /** All sets of servers, the smallest first. */
  readonly remaining: readonly Remaining[];
  /** The number of servers that may stop at any time, whichever they are; null if unknown. */
  readonly mayStop: number | null;
  /** Whether the others can always decide if the leader stops; null if unknown. */
  readonly withoutLeader: boolean | null;
  /** The loss if one server is cut off at any time, whichever it is; null if unknown. */
  readonly loss: Loss | null;
  readonly disagreement: Disagreement | null;
}

const UNKNOWN = {
  servers: [],
  messages: null,
  chain: null,
  next: null,
  remaining: [],
  mayStop: null,
  withoutLeader: null,
  loss: null,
  disagreement: null,
  mayLie: null,
  betrayal: null,
};

/** @param ask the checker, or a cache of its answers. */
export const comparedProtocol = async (
  model: Model,
  agreement: Agreement,
  ask: Ask,
): Promise<ComparedProtocol> => {
  const { because, scenario } = agreement;
  const faultless = { ...model, bugs: {}, scenarios: { "no-fault": scenario } };
  const plain = decidingModel(faultless, agreement, (_, decision) => decision !== "abort");
  const { witness: run } = await sought(ask, plain, DECIDES);
  const known = { model: model.name, because, run };
  if (run === null) return { ...known, ...UNKNOWN };
  const servers = serversOf(agreement, run);
  const instance = instanceOf(plain, {});
  const moments = Array.from({ length: run.length + 1 }, (_, after) => ({
    ...plain,
    initial: initialAfter(instance, run, after),
  }));
  const { messages, chain } = messagesIn(run, (node) => serverOf(agreement, node));
  const next =
    agreement.again === undefined ? messages : await nextIn(ask, moments.at(-1)!, agreement);
  const remaining: Remaining[] = [];
  for (const left of subsetsOf(servers, servers.length - 1).slice(1)) {
    const down = servers.filter((server) => !left.includes(server)).flat();
    const stops = { stop: { ...scenario, down } };
    const canDecide = (moment: Model): Promise<boolean | null> =>
      isReached(
        ask,
        decidingModel({ ...moment, scenarios: stops }, agreement, (node) => !down.includes(node)),
      );
    remaining.push({ servers: left, decide: await eachMoment(moments, run, down, canDecide) });
  }
  const cuts = cutsIn(servers, remaining);
  const lost = await lostBy(cuts, servers[0]!, async ({ server, after }) => {
    // Counted votes cannot be cut off, and it makes no difference whether they are counted.
    const { countsVotes: _, ...delivering } = scenario;
    const cut = { ...moments[after]!, scenarios: { cut: { ...delivering, apart: server } } };
    return valid(await ask(agreeingModel(cut, agreement), {}));
  });
  return {
    ...known,
    messages,
    chain,
    next,
    servers,
    remaining,
    mayStop: mostStopped(servers, remaining),
    withoutLeader: always(remaining.find((one) => isOthers(one, servers[0]!, servers))!.decide),
    ...lost,
    ...(await liesBorne(plain, agreement, servers.length, ask)),
  };
};

/** The messages of a second decision, from the state after the first one. */
const nextIn = async (ask: Ask, after: Model, agreement: Agreement): Promise<number | null> => {
  const { scenario, again } = agreement;
  const parameters = { ...scenario.parameters, ...again };
  const model = { ...after, scenarios: { next: { ...scenario, parameters } } };
  const twice = decidingModel(model, agreement, () => true, 2);
  const { witness } = await sought(ask, twice, DECIDES);
  return witness && messagesIn(witness, (node) => serverOf(agreement, node)).messages;
};

/** Asks after each step. Steps of nodes that are down then make no difference to the others. */
const eachMoment = async (
  moments: readonly Model[],
  { steps }: Counterexample,
  down: readonly string[],
  canDecide: (moment: Model) => Promise<boolean | null>,
): Promise<readonly (boolean | null)[]> => {
  const decide: (boolean | null)[] = [];
  for (const [after, moment] of moments.entries()) {
    const isAsBefore = after > 0 && down.includes(steps[after - 1]!.node!);
    // With the last step its node has decided.
    const hasDecided = after === steps.length;
    decide.push(isAsBefore ? decide[after - 1]! : hasDecided || (await canDecide(moment)));
  }
  return decide;
};

/** Whether there can be a decision; null if unknown. */
const isReached = async (ask: Ask, model: Model): Promise<boolean | null> => {
  const { status } = await sought(ask, model, DECIDES);
  return status === "unknown" ? null : status === "met";
};

const serverOf = ({ shared }: Agreement, node: string): string =>
  shared ? /\d*$/.exec(node)![0] : node;

/** A node that takes the first step leads. */
const serversOf = (agreement: Agreement, { initial, steps }: Counterexample): readonly Server[] => {
  const nodes = Object.keys(initial);
  const servers = [...groupedBy(nodes, (node) => serverOf(agreement, node)).values()];
  const leader = servers.find((server) => server.includes(steps[0]!.node!))!;
  return [leader, ...servers.filter((server) => server !== leader)];
};

/** True if all are, false if one is not, and otherwise null. */
const always = (answers: readonly (boolean | null)[]): boolean | null => {
  if (answers.includes(false)) return false;
  return answers.includes(null) ? null : true;
};

const mostStopped = (
  servers: readonly Server[],
  remaining: readonly Remaining[],
): number | null => {
  for (let stopped = 1; stopped < servers.length; stopped++) {
    const left = remaining.filter((one) => one.servers.length === servers.length - stopped);
    const decide = always(left.flatMap((one) => one.decide));
    if (decide !== true) return decide === null ? null : stopped - 1;
  }
  return servers.length - 1;
};

/** One server that is cut off from the others, and who can decide then. */
interface Cut {
  readonly server: Server;
  readonly after: number;
  readonly itDecides: boolean | null;
  readonly othersDecide: boolean | null;
}

const isOthers = ({ servers }: Remaining, server: Server, all: readonly Server[]): boolean =>
  servers.length === all.length - 1 && !servers.includes(server);

/** While no message passes, a side decides as if the other had stopped. */
const cutsIn = (servers: readonly Server[], remaining: readonly Remaining[]): readonly Cut[] =>
  servers.flatMap((server) => {
    const alone = remaining.find((one) => one.servers.length === 1 && one.servers[0] === server)!;
    const others = remaining.find((one) => isOthers(one, server, servers))!;
    return alone.decide.map((itDecides, after) => ({
      server,
      after,
      itDecides,
      othersDecide: others.decide[after]!,
    }));
  });

/** Two sides can only decide differently if both decide. */
const lostBy = async (
  cuts: readonly Cut[],
  leader: Server,
  agree: (cut: Cut) => Promise<CheckReport>,
): Promise<Pick<ComparedProtocol, "loss" | "disagreement">> => {
  let isKnown = true;
  for (const cut of cuts.filter(({ itDecides, othersDecide }) => itDecides && othersDecide)) {
    const { counterexample, stopped } = await agree(cut);
    if (counterexample !== null) {
      const disagreement = { after: cut.after, run: withoutPlace(counterexample) };
      return { loss: "agreement", disagreement };
    }
    isKnown &&= stopped === null;
  }
  return { loss: isKnown ? lossOfDecisions(cuts, leader) : null, disagreement: null };
};

const lossOfDecisions = (cuts: readonly Cut[], leader: Server): Loss | null => {
  const larger = always(cuts.map(({ othersDecide }) => othersDecide));
  const smaller = always(cuts.map(({ itDecides }) => itDecides));
  const leading = always(
    cuts.map(({ server, itDecides, othersDecide }) =>
      server === leader ? itDecides : othersDecide,
    ),
  );
  if ([larger, smaller, leading].includes(null)) return null;
  if (larger) return smaller ? "nothing" : "smaller-side";
  return leading ? "side-without-leader" : "any-side";
};
