/**
 * Proof of work, following Nakamoto, "Bitcoin" (2008), sections 4 and 5. A miner stores every valid
 * block, and mines on the longest chain. Blocks have no payload, and a timer stands for the time
 * that real work would take. The request `find` mines a block at once, and is answered with its hash.
 */
import { match } from "ts-pattern";
import { codecOf, Positive, Schema as S, variant } from "../codec.ts";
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
import { aboutPeer } from "../parts/timeouts.ts";
import { Block, Hash, hashOf, Miner } from "./proof-of-work/miner.ts";

export { type Block, hashOf, Miner, solved, START } from "./proof-of-work/miner.ts";

const BATCH_MAX = 500;

const Message = S.Union(
  variant("block", { block: Block }),
  /** Asks for the blocks after the first of these that is on the receiver's chain. */
  variant("get-blocks", { locator: S.Array(Hash).pipe(S.maxItems(64)) }),
  variant("blocks", { blocks: S.Array(Block).pipe(S.maxItems(BATCH_MAX)) }),
);

export interface MinerTypes {
  readonly message: typeof Message.Type;
  readonly record: Block;
  readonly request: { readonly kind: "find" };
  readonly result: string;
}

const Options = S.Struct({
  /** Mining blocks the node, and each zero takes 16 times as long. */
  zeros: S.Int.pipe(S.between(0, 5)),
  switchesOnTies: S.Boolean,
  /** The mean milliseconds between two blocks of this miner. */
  interval: Positive,
});
export type Options = typeof Options.Type;

export class MinerNode implements Core<MinerTypes> {
  readonly miner: Miner;
  readonly #findTimer: Timer;

  constructor({ self, peers, records }: Boot<MinerTypes>, options: Options) {
    this.miner = new Miner(
      self,
      peers.filter((peer) => peer !== self),
      options,
    );
    for (const block of records) this.miner.receive(block);
    this.#findTimer = { name: "find", after: [1, 2 * options.interval] };
  }

  begin(): Output<MinerTypes> {
    return output({ timers: [this.#findTimer] });
  }

  take(input: Input<MinerTypes>): Output<MinerTypes> {
    return match(input)
      .returnType<Output<MinerTypes>>()
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message))
      .with({ kind: "timer", name: "find" }, () => this.#find())
      .with({ kind: "timer" }, ({ name }) => output(this.#ask(aboutPeer(name)[1], this.miner.last)))
      .with({ kind: "request" }, ({ id }) => ({
        ...this.#find(),
        events: [done(id, this.miner.last)],
      }))
      .with({ kind: "link" }, ({ peer, up }) => output({ timers: up ? [catchUp(peer)] : [] }))
      .with({ kind: "flush" }, { kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    return { last: this.miner.last, height: this.miner.height };
  }

  #find(): Output<MinerTypes> {
    const { messages } = this.miner.find();
    const records = messages.map(({ block }) => block);
    return output({ records, messages, timers: [this.#findTimer] });
  }

  #receive(from: number, message: MinerTypes["message"]): Output<MinerTypes> {
    if (message.kind === "get-blocks") {
      const hashes = new Set(message.locator);
      const chain = this.miner.chainTo(this.miner.last);
      const next = chain.findLastIndex((block) => hashes.has(hashOf(block))) + 1;
      const blocks = chain.slice(next, next + BATCH_MAX);
      return output({ messages: [{ to: [from], kind: "blocks", blocks }] });
    }
    const blocks = message.kind === "block" ? [message.block] : message.blocks;
    const later = blocks.filter((block) => this.miner.receive(block));
    const isOrphan = message.kind === "block" && !this.miner.has(message.block.previous);
    const last = blocks.length === BATCH_MAX ? hashOf(blocks.at(-1)!) : null;
    const more = last !== null && this.miner.has(last) ? this.#ask(from, last) : {};
    return output({ later, timers: isOrphan ? [catchUp(from)] : [], ...more });
  }

  /** Describes the chain up to `last` by hashes at distances that double, as Bitcoin does. */
  #ask(peer: number, last: string): Pick<Output<MinerTypes>, "messages"> {
    const chain = this.miner.chainTo(last);
    const locator: string[] = [];
    for (let back = 1; back <= chain.length; back *= 2) locator.push(hashOf(chain.at(-back)!));
    return { messages: [{ to: [peer], kind: "get-blocks", locator }] };
  }
}

/** The delay lets the orphans of one burst share a request. */
const catchUp = (peer: number): Timer => after(`catch-up:${peer}`, 10);

export default define<Options, MinerTypes, MinerNode>({
  name: "proof-of-work",
  links: "lossy",
  codecs: {
    message: codecOf(Message),
    record: codecOf(Block),
    request: codecOf(variant("find", {})),
  },
  options: Options,
  defaults: { zeros: 2, switchesOnTies: false, interval: 1000 },
  core: (boot, options) => new MinerNode(boot, options),
});
