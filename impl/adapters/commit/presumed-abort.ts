/** Conformance adapter for presumed abort: maps node ids, and keeps each log across restarts. */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import type { Step } from "../../step.ts";
import { carryOut, sitesOf } from "../../sites.ts";
import {
  Coordinator,
  type CoordinatorRecord,
  type Kind,
  type Message,
  Participant,
  type ParticipantRecord,
} from "../../commit/presumed-abort.ts";

const TAGS: Readonly<Record<Kind, string>> = {
  prepare: "Prepare",
  yes: "Yes",
  no: "No",
  commit: "Commit",
  abort: "Abort",
  ack: "Ack",
  inquiry: "DecisionRequest",
};
const KINDS = new Map(Object.entries(TAGS).map(([kind, tag]) => [tag, kind as Kind]));

type Sites = ReturnType<typeof sitesOf>;

const siteNumbers = (context: Context): Sites => sitesOf(context, "coordinator", "participant");

const sendBy =
  ({ idsOf }: Sites) =>
  ({ to, kind }: Message): Send => ({ to: idsOf(to), tag: TAGS[kind], payload: {} });

const runCoordinator = (
  sites: Sites,
  core: Coordinator,
  log: readonly CoordinatorRecord[],
): RunningNode => {
  const { ids, siteOf, idsOf } = sites;
  const disk = [...log];
  const handle = ({ tag, from }: NodeEvent): Step<Message, CoordinatorRecord> => {
    if (tag === "Begin") return core.begin();
    if (tag === "VoteTimeout") return core.voteTimeout();
    return core.receive(siteOf(from), KINDS.get(tag)!);
  };
  return {
    sent: carryOut(core.wake(), disk, sendBy(sites)),
    take: (event) => carryOut(handle(event), disk, sendBy(sites)),
    state: () => {
      const responded = new Set(idsOf(core.responded));
      return {
        phase: core.phase,
        log: disk.at(-1) === "commit" ? "commit" : "empty",
        yes: core.phase === "collecting" ? responded : new Set(),
        acknowledged: core.phase === "committed" ? responded : new Set(),
      };
    },
    restarted: () => runCoordinator(sites, Coordinator.recover(ids.length - 1, disk), disk),
  };
};

const runParticipant = (
  sites: Sites,
  site: number,
  core: Participant,
  log: readonly ParticipantRecord[],
): RunningNode => {
  const { ids, siteOf } = sites;
  const disk = [...log];
  const handle = ({ tag, from }: NodeEvent): Step<Message, ParticipantRecord> => {
    if (tag === "GiveUp") return core.giveUp();
    if (tag === "DecisionTimeout") return core.wake();
    return core.receive(siteOf(from), KINDS.get(tag)!);
  };
  return {
    sent: carryOut(core.wake(), disk, sendBy(sites)),
    take: (event) => carryOut(handle(event), disk, sendBy(sites)),
    state: () => ({ phase: core.phase, log: disk.at(-1) ?? "empty" }),
    restarted: () =>
      runParticipant(sites, site, Participant.recover(site, ids.length - 1, disk), disk),
  };
};

const coordinator: StartNode = (context) => {
  const sites = siteNumbers(context);
  return runCoordinator(sites, new Coordinator(sites.ids.length - 1), []);
};

const participant: StartNode = (context) => {
  const sites = siteNumbers(context);
  const site = sites.siteOf(context.self);
  return runParticipant(sites, site, new Participant(site, sites.ids.length - 1), []);
};

const adapter: Adapter = { roles: { coordinator, participant } };
export default adapter;
