/**
 * Conformance adapter for PBFT's `Replica` and `Client`. It holds all private keys, so it can turn
 * the model's abstract signatures into real ones. In the model, a certificate includes its request
 * and a stable checkpoint its state, so the adapter supplies those at once.
 */
import { Schema as S } from "@effect/schema";
import { codecOf, NO_VALUES } from "../../codec.ts";
import { type Core, type Input, output, type Protocol } from "../../core.ts";
import { Client } from "../../traitors/pbft/client.ts";
import { type Content, type Message, PbftMessage } from "../../traitors/pbft/messages.ts";
import { Replica } from "../../traitors/pbft/replica.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";
import {
  type Change,
  type Letter,
  letterService,
  type Order,
  type Parameters,
  type Stable,
  type Translator,
  translatorOf,
} from "./pbft/translator.ts";

type Node = ModelNode<Parameters>;
type Voted<Vote> = { readonly vote: Vote & { readonly by: unknown } };

interface Types {
  readonly message: PbftMessage;
  readonly record: never;
  readonly request: { readonly request: Letter };
  readonly result: never;
}

/** A replica without its server, and one client for each sequence number, as in the model. */
class ModelCore implements Core<Types> {
  readonly letters: Letter[] = [];
  readonly replica: Replica;
  readonly clients: readonly Client[];
  readonly #node: Node;
  readonly #translator: Translator;

  constructor(node: Node) {
    [this.#node, this.#translator] = [node, translatorOf(node)];
    const { group, keys } = this.#translator;
    const isClient = node.self >= group.replicas;
    this.replica = new Replica(node.self, group, keys[node.self]!, letterService(this.letters));
    this.clients = Array.from({ length: isClient ? node.parameters.slots : 0 }, () => {
      const client = new Client(node.self, group, keys[node.self]!, 1);
      client.invoke("a");
      return client;
    });
  }

  view(): object {
    return { executed: this.letters };
  }

  take(input: Input<Types>) {
    if (input.kind === "flush") return output<Types>({ messages: this.#supply() });
    return output<Types>({ messages: this.#handle(input) });
  }

  /** Ignores requests and timeouts that are beyond the model's bounds. */
  #handle(input: Input<Types>): readonly Message[] {
    const [{ replica }, { requests, slots, views }] = [this, this.#node.parameters];
    if (input.kind === "timer") return replica.view + 1 < views ? replica.timeout().messages : [];
    if (input.kind === "request") {
      const [{ request }, slot] = [input.request, replica.nextSlot];
      if ((request !== "a" && requests < 2) || slot === null || slot > slots) return [];
      return replica.propose(this.#translator.batchOf({ slot, request })).messages;
    }
    if (input.kind !== "message") return [];
    const { from, message } = input;
    if (message.kind !== "reply") return replica.receive(from, message as Content).messages;
    this.clients[message.number - 1]!.receive(from, { ...message, number: 1 });
    return [];
  }

  #supply(): readonly Message[] {
    const [{ replica }, translator] = [this, this.#translator];
    const batchOf = (slot: number, request: Letter) => translator.batchOf({ slot, request });
    for (const { slot, digest } of replica.wanted) {
      const batch = batchOf(slot, translator.letterIn(digest));
      replica.receive(this.#node.self === 0 ? 1 : 0, { kind: "batch", slot, batch });
    }
    if (replica.missing === null) return [];
    const all = translator.stableIn(replica.missing).state.map((one, at) => batchOf(at + 1, one));
    return replica.install({ chunks: null, batches: all.slice(replica.state.slot) }).messages;
  }
}

const codecs = {
  message: codecOf(PbftMessage),
  record: NO_VALUES,
  request: codecOf(S.Struct({ request: S.String })),
};

const protocolOf = (node: Node): Protocol<Types, ModelCore> => ({
  name: "pbft",
  links: "reliable",
  codecs,
  start: () => ({ core: new ModelCore(node), output: output() }),
});

const replicaState = ({ replica, letters }: ModelCore, node: Node) => {
  const [{ view, checkpoints, agreements }, the] = [replica, translatorOf(node)];
  const votesIn = (poll: "prepares" | "commits") =>
    [...agreements].flatMap(([slot, agreement]) =>
      Array.from(agreement[poll].votes, ([by, { digest }]) => ({
        ...the.orderIn({ view, slot, digest }),
        by: node.idOf(by),
      })),
    );
  const checkpointVotes = [...checkpoints.polls].flatMap(([slot, { votes }]) =>
    Array.from(votes, ([by, { digest }]) => ({
      ...the.stableIn({ slot, digest }),
      by: node.idOf(by),
    })),
  );
  return {
    view,
    phase: replica.isChanging ? "changing" : "normal",
    executed: [...letters],
    stable: checkpoints.stable && the.stableIn(checkpoints.stable),
    accepted: new Map(replica.accepted.map(({ slot, digest }) => [slot, the.letterIn(digest)])),
    committed: new Set([...agreements.keys()].filter((slot) => agreements.get(slot)!.isPrepared)),
    prepared: the.ordersIn(replica.certificates.values()),
    prepares: new Set(votesIn("prepares")),
    commits: new Set(votesIn("commits")),
    checkpoints: new Set(checkpointVotes),
    changes: new Set(
      Array.from(replica.changes, ([by, one]) => ({ ...the.changeIn(one), by: node.idOf(by) })),
    ),
  };
};

const clientState = ({ clients }: ModelCore, { idOf }: Node) => ({
  told: new Map(clients.flatMap(({ result }, at) => (result === null ? [] : [[at + 1, result]]))),
  replies: new Set(
    clients.flatMap(({ results }, at) =>
      Array.from(results, ([by, request]) => ({ by: idOf(by), slot: at + 1, request })),
    ),
  ),
});

/**
 * A traitor of the model can file a certificate under another slot, which no message can express.
 */
const isExpressible = ({ prepared }: Change): boolean =>
  [...prepared].every(([slot, one]) => one.slot === slot);

export default adapt(protocolOf, {
  roles: { replica: { state: replicaState }, client: { state: clientState } },
  receives: {
    PrePrepare: (order: Order, node) => ({
      kind: "pre-prepare",
      ...order,
      batch: translatorOf(node).batchOf(order),
    }),
    Prepare: ({ vote }: Voted<Order>, node) =>
      translatorOf(node).prepareOf(node.numberOf(vote.by), vote),
    Commit: (order: Order, node) => ({
      kind: "commit",
      ...order,
      digest: translatorOf(node).digestOf(order),
    }),
    Checkpoint: ({ vote }: Voted<Stable>, node) =>
      translatorOf(node).checkpointVoteOf(node.numberOf(vote.by), vote),
    Stable: ({ stable }: { stable: Stable }, node) => ({
      kind: "stable",
      stable: translatorOf(node).checkpointOf(stable),
    }),
    ViewChange: ({ vote }: Voted<Change>, node) =>
      isExpressible(vote)
        ? { kind: "view-change", change: translatorOf(node).changeOf(node.numberOf(vote.by), vote) }
        : null,
    NewView: ({ view, changes }: { view: number; changes: ReadonlySet<Change> }, node) =>
      [...changes].every(isExpressible)
        ? { kind: "new-view", view, changes: translatorOf(node).changesOf([...changes]) }
        : null,
    Reply: ({ slot, request }: Order) => ({
      kind: "reply",
      incarnation: 1,
      number: slot,
      result: request,
    }),
  },
  sends: {
    "pre-prepare": ({ view, slot, batch }) => ({ view, slot, request: batch[0]!.operation }),
    prepare: (vote, node) => ({
      vote: { ...translatorOf(node).orderIn(vote), by: node.idOf(vote.by) },
    }),
    commit: (vote, node) => translatorOf(node).orderIn(vote),
    checkpoint: (vote, node) => ({
      vote: { ...translatorOf(node).stableIn(vote), by: node.idOf(vote.by) },
    }),
    stable: ({ stable }, node) => ({ stable: translatorOf(node).stableIn(stable) }),
    "view-change": ({ change }, node) => ({
      vote: { ...translatorOf(node).changeIn(change), by: node.idOf(change.by) },
    }),
    "new-view": ({ view, changes }, node) => ({
      view,
      changes: new Set(changes.map((change) => translatorOf(node).changeIn(change))),
    }),
    reply: ({ number, result }) => ({ slot: number, request: result }),
  },
});
