/**
 * One reliable broadcast of Bracha, "Asynchronous Byzantine Agreement Protocols" (1987), figure 1.
 * All correct nodes deliver the same value, or none delivers, as long as fewer than a third are
 * faulty. The source takes the request `broadcast`, and any node `deliver`. Both are answered with
 * the value once the node has delivered it. As in the model `reliable-broadcast`, a node echoes only
 * what the source has sent it.
 */
import { match } from "ts-pattern";
import { codecOf, Natural, NO_VALUES, Schema as S, Text, variant } from "../codec.ts";
import { type Boot, type Core, type Input, type Output, output, refused } from "../core.ts";
import { define } from "../define.ts";
import { Group } from "../parts/group.ts";
import { Waiting } from "../parts/waiting.ts";
import {
  Content,
  type Message,
  ReliableBroadcast,
  type Value,
} from "./reliable-broadcast/broadcast.ts";

export { type Content, type Message, ReliableBroadcast, type Value };

const Request = S.Union(variant("broadcast", { value: Text }), variant("deliver", {}));

export interface BroadcastTypes {
  readonly message: Content;
  readonly record: never;
  readonly request: typeof Request.Type;
  readonly result: Value;
}

const Options = S.Struct({
  source: Natural,
  /** The number of Byzantine nodes to tolerate; null for as many as possible. */
  faulty: S.NullOr(Natural),
});
export type Options = typeof Options.Type;

export class BroadcastNode implements Core<BroadcastTypes> {
  readonly broadcast: ReliableBroadcast;
  readonly #group: Group;
  readonly #source: number;
  readonly #waiting = new Waiting<Value>();

  constructor(boot: Boot<BroadcastTypes>, { source, faulty }: Options) {
    this.#group = new Group(boot);
    this.#source = source;
    const sites = this.#group.size;
    if (source >= sites) throw new RangeError(`reliable-broadcast: there is no node ${source}`);
    const group = { sites, source, faulty: faulty ?? Math.floor((sites - 1) / 3) };
    this.broadcast = new ReliableBroadcast(boot.self, group);
  }

  take(input: Input<BroadcastTypes>): Output<BroadcastTypes> {
    const { broadcast } = this;
    return match(input)
      .returnType<Output<BroadcastTypes>>()
      .with({ kind: "message" }, ({ from, message }) => output(broadcast.receive(from, message)))
      .with({ kind: "request" }, ({ id, request }) => this.#request(id, request))
      .with({ kind: "link" }, (link) =>
        output(this.#group.link(link, () => broadcast.repeat(link.peer))),
      )
      .with({ kind: "flush" }, () => output({ events: this.#waiting.answers(broadcast.delivered) }))
      .with({ kind: "timer" }, { kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    const { echoed, ready, delivered } = this.broadcast;
    return {
      hasEchoed: echoed !== null,
      isReady: ready !== null,
      hasDelivered: delivered !== null,
    };
  }

  #request(id: number, request: BroadcastTypes["request"]): Output<BroadcastTypes> {
    if (request.kind === "deliver" || this.#waiting.isFull)
      return output({ events: this.#waiting.add(id) });
    const { messages } = this.broadcast.broadcast(request.value);
    if (messages.length > 0) return output({ messages, events: this.#waiting.add(id) });
    const reason = this.#group.self === this.#source ? "already-broadcast" : "not-source";
    return output({ events: [refused(id, reason)] });
  }
}

export default define<Options, BroadcastTypes, BroadcastNode>({
  name: "reliable-broadcast",
  links: "ordered",
  isCrashStop: true,
  codecs: { message: codecOf(Content), record: NO_VALUES, request: codecOf(Request) },
  options: Options,
  defaults: { source: 0, faulty: null },
  core: (boot, options) => new BroadcastNode(boot, options),
});
