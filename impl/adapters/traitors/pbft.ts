/**
 * Conformance adapter for PBFT. It holds all private keys, so it can turn the model's abstract
 * signatures into real ones, and all snapshots, so it can stand in for state transfer.
 */
import type { NodeId } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, StartNode } from "../../adapter.ts";
import { NOTHING, type Step } from "../../step.ts";
import { sitesOf } from "../../sites.ts";
import { Client } from "../../traitors/pbft/client.ts";
import type { Message } from "../../traitors/pbft/messages.ts";
import { Replica } from "../../traitors/pbft/replica.ts";
import { fromModel, toModel } from "./pbft/messages.ts";
import {
  type Letter,
  letterService,
  NULL,
  type Order,
  type Parameters,
  type Translator,
  translatorOf,
} from "./pbft/translator.ts";

const replica: StartNode<Parameters> = (context) => {
  const { parameters, self } = context;
  const { ids, siteOf, idsOf } = sitesOf(context, "replica", "client");
  const translator = translatorOf(parameters);
  const service = letterService();
  const site = siteOf(self);
  const core = new Replica(site, translator.group, translator.keys[site]!, service);
  const idOf = (one: number): NodeId => ids[one]!;

  /**
   * Proposes a client request, if it and the next sequence number are within the model's bounds.
   */
  const order = (request: Letter): Step<Message> => {
    const slot = core.nextSlot;
    const isInBounds = request === "a" || parameters.requests > 1;
    if (!isInBounds || slot === null || slot > parameters.slots) return NOTHING;
    return core.propose(translator.batchOf({ slot, request }));
  };
  const handle = (event: NodeEvent): Step<Message> => {
    if (event.tag === "Request") return order(event.fields["request"] as Letter);
    if (event.tag === "Timeout") return core.view + 1 < parameters.views ? core.timeout() : NOTHING;
    const content = fromModel(translator, event, siteOf);
    return content === null ? NOTHING : core.receive(siteOf(event.from), content);
  };
  /**
   * Performs PBFT's state transfer at once: in the model, a stable checkpoint includes the state.
   */
  const fetched = (): readonly Message[] =>
    core.missing === null ? [] : core.install(translator.snapshotOf(core.missing.digest)).messages;

  return {
    take: (event) =>
      [...handle(event).messages, ...fetched()]
        .filter(({ to }) => to.every((one) => one in ids))
        .map((message) => ({ to: idsOf(message.to), ...toModel(translator, message, idOf) })),
    state: () => stateOf(core, translator, service.letters, idOf),
  };
};

const stateOf = (
  core: Replica,
  translator: Translator,
  letters: ReadonlyMap<number, Letter>,
  idOf: (site: number) => NodeId,
) => {
  const { view, checkpoints } = core;
  const slots = [...core.agreements];
  const votesIn = (poll: "prepares" | "commits") =>
    slots.flatMap(([slot, agreement]) =>
      Array.from(agreement[poll].votes, ([by, { digest }]) => ({
        by: idOf(by),
        view,
        slot,
        request: translator.letterIn(digest),
      })),
    );
  const ordered = slots.filter(([, { batch }]) => batch !== null);
  return {
    view,
    phase: core.isChanging ? "changing" : "normal",
    executed: Array.from({ length: core.state.slot }, (_, at) => letters.get(at + 1) ?? NULL),
    stable: checkpoints.stable && translator.stableIn(checkpoints.stable),
    accepted: new Map(ordered.map(([slot, { batch }]) => [slot, translator.letterIn(batch!)])),
    committed: new Set(slots.flatMap(([slot, { isPrepared }]) => (isPrepared ? [slot] : []))),
    prepared: new Map(
      Array.from(core.certificates, ([slot, one]) => [slot, translator.orderIn(one)]),
    ),
    prepares: new Set(votesIn("prepares")),
    commits: new Set(votesIn("commits")),
    checkpoints: new Set(
      [...checkpoints.polls].flatMap(([slot, { votes }]) =>
        Array.from(votes, ([by, { digest }]) => ({
          ...translator.stableIn({ slot, digest }),
          by: idOf(by),
        })),
      ),
    ),
    changes: new Set(
      Array.from(core.changes, ([by, change]) => ({
        ...translator.changeIn(change),
        by: idOf(by),
      })),
    ),
  };
};

/** Runs one PBFT client per sequence number, since that is how the model matches replies. */
const client: StartNode<Parameters> = (context) => {
  const { group, keys } = translatorOf(context.parameters);
  const { ids, siteOf } = sitesOf(context, "replica", "client");
  const cores = Array.from({ length: context.parameters.slots }, () => {
    const core = new Client(group.replicas, group, keys.at(-1)!);
    core.invoke("a");
    return core;
  });
  return {
    take: ({ from, fields }) => {
      const { slot, request } = fields as unknown as Order;
      cores[slot - 1]!.receive(siteOf(from), { kind: "reply", number: 1, result: request });
      return [];
    },
    state: () => ({
      told: new Map(
        cores.flatMap(({ result }, at) => (result === null ? [] : [[at + 1, result] as const])),
      ),
      replies: new Set(
        cores.flatMap(({ results }, at) =>
          Array.from(results, ([by, request]) => ({ by: ids[by], slot: at + 1, request })),
        ),
      ),
    }),
  };
};

const adapter: Adapter = { roles: { replica, client } };
export default adapter;
