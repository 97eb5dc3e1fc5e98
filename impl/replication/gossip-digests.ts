/**
 * Anti-entropy gossip: every node owns a small key-value state, such as its address and load, and
 * learns the states of all others. Nodes reconcile by digests, as in section 3.2 of van Renesse et
 * al., "Efficient Reconciliation and Flow Control for Anti-Entropy Protocols" (2008).
 *
 * The request `write` sets a key of the node's own state, and `read` gives a key of any node's, as
 * far as it is known. Nothing is durable: as in Cassandra, a restart begins a new generation, whose
 * state replaces the old one everywhere.
 */
import { match } from "ts-pattern";
import { codecOf, Natural, NO_VALUES, Positive, Schema as S, variant } from "../codec.ts";
import {
  after,
  type Boot,
  type Core,
  done,
  type Input,
  type Output,
  output,
  type Timer,
} from "../core.ts";
import { define } from "../define.ts";
import { Group } from "../parts/group.ts";
import { aboutPeer } from "../parts/timeouts.ts";
import { Gossip } from "./gossip-digests/gossip.ts";
import { Change, Content } from "./gossip-digests/values.ts";

export { Gossip, HEARTBEAT } from "./gossip-digests/gossip.ts";
export type { Change, Content, Digest } from "./gossip-digests/values.ts";

const { key, value } = Change.fields;
const Request = S.Union(variant("write", { key, value }), variant("read", { site: Natural, key }));

export interface GossipTypes {
  readonly message: Content;
  readonly record: never;
  readonly request: typeof Request.Type;
  /** The key's value; null if it is unknown. */
  readonly result: string | null;
}

const Options = S.Struct({
  maxChanges: S.Int.pipe(S.between(1, 32)),
  suspectAfter: Positive,
  /** The milliseconds between heartbeats, and on average between exchanges with some peer. */
  interval: Positive,
});
export type Options = typeof Options.Type;

export class GossipNode implements Core<GossipTypes> {
  readonly gossip: Gossip;
  readonly #group: Group;
  readonly #interval: number;

  constructor(boot: Boot<GossipTypes>, options: Options) {
    this.#group = new Group(boot);
    this.#interval = options.interval;
    this.gossip = new Gossip(boot.self, boot.incarnation, this.#group.size, options);
  }

  begin(): Output<GossipTypes> {
    const timers = this.#group.others.map((peer) => this.#gossipTimer(peer));
    return output({ timers: [after("beat", this.#interval), ...timers] });
  }

  take(input: Input<GossipTypes>): Output<GossipTypes> {
    const { gossip } = this;
    return match(input)
      .returnType<Output<GossipTypes>>()
      .with({ kind: "message" }, ({ from, message }) => output(gossip.receive(from, message)))
      .with({ kind: "timer", name: "beat" }, () => {
        gossip.beat();
        return output({ timers: [after("beat", this.#interval)] });
      })
      .with({ kind: "timer" }, ({ name }) => {
        const [, peer] = aboutPeer(name);
        return output({ ...gossip.gossipWith(peer), timers: [this.#gossipTimer(peer)] });
      })
      .with({ kind: "request" }, ({ id, request }) => {
        if (request.kind === "write") gossip.write(request.key, request.value);
        const site = request.kind === "write" ? this.#group.self : request.site;
        return output({ events: [done(id, gossip.read(site, request.key))] });
      })
      .with({ kind: "link" }, { kind: "flush" }, { kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    const suspected = this.#group.others.filter((peer) => this.gossip.isSuspected(peer));
    return { digest: this.gossip.digest, suspected };
  }

  /** A random timer for each peer amounts to choosing peers at random. */
  #gossipTimer(peer: number): Timer {
    return { name: `gossip:${peer}`, after: [1, 2 * this.#interval * this.#group.others.length] };
  }
}

export default define<Options, GossipTypes, GossipNode>({
  name: "gossip-digests",
  links: "lossy",
  codecs: { message: codecOf(Content), record: NO_VALUES, request: codecOf(Request) },
  options: Options,
  defaults: { maxChanges: 16, suspectAfter: 20, interval: 100 },
  core: (boot, options) => new GossipNode(boot, options),
});
