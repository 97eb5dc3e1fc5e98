/**
 * Measures the cost and fault tolerance of an agreement protocol for `strategos compare`. It finds
 * a shortest fault-free run to a decision, then checks after each step which subsets of servers can
 * still decide if all others crash.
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

/** A set of surviving servers, and whether they can decide once all other servers have crashed. */
export interface Remaining {
  readonly servers: readonly Server[];
  /** Entry i: whether a survivor can decide if the others crash after step i; null if unknown. */
  readonly decide: readonly (boolean | null)[];
}

/** The cost of a network partition: which side can no longer decide, or agreement itself. */
export type Loss = "nothing" | "smaller-side" | "side-without-leader" | "any-side" | "agreement";

/** A run in which the two sides decide differently, after a partition that follows step `after`. */
interface Disagreement {
  readonly after: number;
  readonly run: Counterexample;
}

export interface ComparedProtocol extends Lies {
  readonly model: string;
  readonly because: string;
  /**
   * Each server's nodes. The server that takes the first step is the leader, and is listed first.
   */
  readonly servers: readonly Server[];
  /**
   * A shortest fault-free run to a decision; null if none was found, and then so are the metrics.
   */
  readonly run: Counterexample | null;
  /** The number of inter-server messages in the run; `chain` is their longest causal chain. */
  readonly messages: number | null;
  readonly chain: number | null;
  /** The message count of a second decision, under the same leader if any; null if unknown. */
  readonly next: number | null;
  /** The outcome for each non-empty proper subset of surviving servers, smallest first. */
  readonly remaining: readonly Remaining[];
  /** The number of crashes tolerated, of any servers and at any step; null if unknown. */
  readonly mayStop: number | null;
  /** Whether the other servers can decide whenever the leader crashes; null if unknown. */
  readonly withoutLeader: boolean | null;
  /** The worst effect of partitioning off any one server at any step; null if unknown. */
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

/** @param runCheck the model checker, or a cache of its reports. */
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
    // Partitions do not work with the reduction `countsVotes`; dropping it keeps the verdict.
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

/** Counts the messages of a second decision, starting from the state after the first. */
const nextIn = async (ask: Ask, after: Model, agreement: Agreement): Promise<number | null> => {
  const { scenario, again } = agreement;
  const parameters = { ...scenario.parameters, ...again };
  const model = { ...after, scenarios: { next: { ...scenario, parameters } } };
  const twice = decidingModel(model, agreement, () => true, 2);
  const { witness } = await sought(ask, twice, DECIDES);
  return witness && messagesIn(witness, (node) => serverOf(agreement, node)).messages;
};

/**
 * Checks after each step whether the survivors can decide. A step by a node that then crashes
 * cannot affect them, so the previous result is reused.
 */
const eachMoment = async (
  moments: readonly Model[],
  { steps }: Counterexample,
  down: readonly string[],
  canDecide: (moment: Model) => Promise<boolean | null>,
): Promise<readonly (boolean | null)[]> => {
  const decide: (boolean | null)[] = [];
  for (const [after, moment] of moments.entries()) {
    const isAsBefore = after > 0 && down.includes(steps[after - 1]!.node!);
    // The run ends with a decision, so no check is needed after its last step.
    const hasDecided = after === steps.length;
    decide.push(isAsBefore ? decide[after - 1]! : hasDecided || (await canDecide(moment)));
  }
  return decide;
};

/** Whether a decision is reachable in the model; null if the search was incomplete. */
const isReached = async (ask: Ask, model: Model): Promise<boolean | null> => {
  const { status } = await sought(ask, model, DECIDES);
  return status === "unknown" ? null : status === "met";
};

const serverOf = ({ shared }: Agreement, node: string): string =>
  shared ? /\d*$/.exec(node)![0] : node;

/** Groups nodes into servers, with the leader (the server that takes the first step) first. */
const serversOf = (agreement: Agreement, { initial, steps }: Counterexample): readonly Server[] => {
  const nodes = Object.keys(initial);
  const servers = [...groupedBy(nodes, (node) => serverOf(agreement, node)).values()];
  const leader = servers.find((server) => server.includes(steps[0]!.node!))!;
  return [leader, ...servers.filter((server) => server !== leader)];
};

/** Three-valued AND, where null means unknown. */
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

/** A partition that isolates one server after a given step, and which side can still decide. */
interface Cut {
  readonly server: Server;
  readonly after: number;
  readonly itDecides: boolean | null;
  readonly othersDecide: boolean | null;
}

const isOthers = ({ servers }: Remaining, server: Server, all: readonly Server[]): boolean =>
  servers.length === all.length - 1 && !servers.includes(server);

/** Derives partition results from crash results: to each side, the other looks crashed. */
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

/** Classifies the effect of partitions. Agreement is checked only where both sides can decide. */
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
