/**
 * Conformance adapter for PBFT's `Replica` and `Client`. It holds all private keys, so it can turn
 * the model's abstract signatures into real ones. In the model, a certificate includes its request
 * and a stable checkpoint its state, so the adapter supplies those at once.
 */
import { adapt, field } from "../../adapter.ts";
import { codecOf, NO_VALUES, Schema as S } from "../../codec.ts";
import { type Core, type Input, output, type Protocol } from "../../core.ts";
import { Client } from "../../traitors/pbft/client.ts";
import { type Content, type Message, PbftMessage } from "../../traitors/pbft/messages.ts";
import { Replica } from "../../traitors/pbft/replica.ts";
import * as values from "./pbft/values.ts";
import { batchOf, type Letter, letterIn, listIn, type Node } from "./pbft/values.ts";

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

  constructor(node: Node) {
    this.#node = node;
    const { nodes, traitors, window, interval, slots } = node.parameters;
    const limits = { window, interval, batchLengthMax: 1, snapshotAfter: Infinity };
    const group = { replicas: nodes, faulty: traitors, ...limits };
    const keys = values.keysIn(node)[node.self]!;

    this.replica = new Replica(node.self, group, keys, values.letterService(this.letters));
    this.clients = Array.from({ length: node.self >= nodes ? slots : 0 }, () => {
      const client = new Client(node.self, group, keys, 1);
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
    const { replica } = this;
    const { requests, slots, views } = this.#node.parameters;
    if (input.kind === "timer") return replica.view + 1 < views ? replica.timeout().messages : [];

    if (input.kind === "request") {
      const { request } = input.request;
      const slot = replica.nextSlot;
      if ((request !== "a" && requests < 2) || slot === null || slot > slots) return [];
      return replica.propose(batchOf(request, this.#node, { slot })).messages;
    }

    if (input.kind !== "message") return [];
    const { from, message } = input;
    if (message.kind !== "reply") return replica.receive(from, message as Content).messages;
    this.clients[message.number - 1]!.receive(from, { ...message, number: 1 });
    return [];
  }

  /**
   * Gives the replica the batches and the state that a `Server` would fetch from other replicas.
   */
  #supply(): readonly Message[] {
    const { replica } = this;
    const node = this.#node;
    for (const { slot, digest } of replica.wanted) {
      const batch = batchOf(letterIn(digest, node), node, { slot });
      replica.receive(node.self === 0 ? 1 : 0, { kind: "batch", slot, batch });
    }

    if (replica.missing === null) return [];
    const batches = values.batchesOf(listIn(replica.missing.digest, node), node);
    return replica.install({ chunks: null, batches: batches.slice(replica.state.slot) }).messages;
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
  const { view, checkpoints, agreements } = replica;
  const requestOf = ({ digest }: { digest: string }) => letterIn(digest, node);
  const votesIn = (poll: "prepares" | "commits") =>
    [...agreements].flatMap(([slot, agreement]) =>
      node.votesIn(agreement[poll].votes, (vote) => ({ view, slot, request: requestOf(vote) })),
    );
  const checkpointVotes = [...checkpoints.polls].flatMap(([slot, { votes }]) =>
    node.votesIn(votes, ({ digest }) => ({ slot, state: listIn(digest, node) })),
  );

  return {
    view,
    phase: replica.isChanging ? "changing" : "normal",
    executed: [...letters],
    stable: values.checkpoint.certificate.toModel(checkpoints.stable, node),
    accepted: new Map(replica.accepted.map((order) => [order.slot, requestOf(order)])),
    committed: new Set([...agreements.keys()].filter((slot) => agreements.get(slot)!.isPrepared)),
    prepared: values.prepared.toModel([...replica.certificates.values()], node),
    prepares: new Set(votesIn("prepares")),
    commits: new Set(votesIn("commits")),
    checkpoints: new Set(checkpointVotes),
    changes: new Set(
      node.votesIn(replica.changes, (change) => values.unsignedChange.toModel(change, node)),
    ),
  };
};

const clientState = ({ clients }: ModelCore, { votesIn }: Node) => ({
  told: new Map(clients.flatMap(({ result }, at) => (result === null ? [] : [[at + 1, result]]))),
  replies: new Set(
    clients.flatMap(({ results }, at) =>
      votesIn(results, (request) => ({ slot: at + 1, request })),
    ),
  ),
});

/** The model's traitors can file a certificate under another slot, which no message can express. */
const isExpressible = ({ prepared }: { prepared: ReadonlyMap<number, { slot: number }> }) =>
  [...prepared].every(([slot, certificate]) => certificate.slot === slot);

export default adapt(protocolOf, {
  inputs: {
    ViewChange: ({ vote }) => (isExpressible(vote) ? null : []),
    NewView: ({ changes }) => ([...changes].every(isExpressible) ? null : []),
  },
  messages: {
    "pre-prepare": {
      batch: field("request", { toCore: batchOf, toModel: ([request]) => request!.operation }),
    },
    prepare: field("vote", values.prepare.vote),
    commit: { digest: values.request },
    checkpoint: field("vote", values.checkpoint.vote),
    stable: { stable: values.checkpoint.certificate },
    "view-change": { change: field("vote", values.change) },
    "new-view": { changes: values.changes },
    reply: { incarnation: 1, number: field("slot"), result: field("request") },
  },
  roles: { replica: replicaState, client: clientState },
});
