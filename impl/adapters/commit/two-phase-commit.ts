/** Conformance adapter for two-phase commit: maps site numbers to the model's node ids. */
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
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
} from "../../commit/two-phase-commit.ts";

const TAGS: Readonly<Record<Kind, string>> = {
  prepare: "Prepare",
  yes: "Yes",
  no: "No",
  commit: "Commit",
  abort: "Abort",
  ack: "Ack",
};
const KINDS = new Map(Object.entries(TAGS).map(([kind, tag]) => [tag, kind as Kind]));

/**
 * @param written the existing log records. Every record is fsynced, so a power failure loses none.
 */
const hostOf = <R>(context: Context, written: readonly R[]) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "coordinator", "participant");
  const log = [...written];
  const sendOf = ({ to, kind }: Message): Send => ({ to: idsOf(to), tag: TAGS[kind], payload: {} });
  return {
    log,
    participants: ids.length - 1,
    siteOf: ({ from }: NodeEvent): number => siteOf(from),
    namesOf: (sites: readonly number[]): ReadonlySet<NodeId> => new Set(idsOf(sites)),
    perform: (output: Step<Message, R>): readonly Send[] => carryOut(output, log, sendOf),
  };
};

const coordinator: StartNode = (context) => {
  const participants = context.nodes["participant"]?.length ?? 0;
  return runCoordinator(context, new Coordinator(participants), []);
};

const runCoordinator = (
  context: Context,
  core: Coordinator,
  written: readonly CoordinatorRecord[],
): RunningNode => {
  const { log, participants, siteOf, namesOf, perform } = hostOf(context, written);
  const handle = (event: NodeEvent): Step<Message, CoordinatorRecord> => {
    if (event.tag === "Begin") return core.begin();
    if (event.tag === "VoteTimeout") return core.voteTimeout();
    return core.receive(siteOf(event), kindOf(event));
  };
  return {
    take: (event) => perform(handle(event)),
    state: () => ({
      phase: core.phase,
      yes: namesOf(core.yes),
      acknowledged: namesOf(core.acknowledged),
    }),
    restarted: () => runCoordinator(context, Coordinator.recover(participants, log), log),
  };
};

const participant: StartNode = (context) => runParticipant(context, new Participant(), []);

const runParticipant = (
  context: Context,
  core: Participant,
  written: readonly ParticipantRecord[],
): RunningNode => {
  const { log, siteOf, perform } = hostOf(context, written);
  const handle = (event: NodeEvent): Step<Message, ParticipantRecord> => {
    if (event.tag === "VoteYes") return core.castVote(true);
    if (event.tag === "VoteNo") return core.castVote(false);
    if (event.tag === "CoordinatorTimeout") return core.prepareTimeout();
    return core.receive(siteOf(event), kindOf(event));
  };
  return {
    take: (event) => perform(handle(event)),
    state: () => ({
      phase: core.phase === "uncertain" ? "prepared" : core.phase,
      vote: core.vote === null ? "none" : core.vote ? "yes" : "no",
    }),
    restarted: () => runParticipant(context, Participant.recover(log), log),
  };
};

const kindOf = ({ tag }: NodeEvent): Kind => {
  const kind = KINDS.get(tag);
  if (kind === undefined) throw new TypeError(`two-phase commit has no message ${tag}`);
  return kind;
};

const adapter: Adapter = { roles: { coordinator, participant } };
export default adapter;
