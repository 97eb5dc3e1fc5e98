/**
 * The bully election (Tanenbaum & Van Steen, "Distributed Systems", 2nd ed., section 6.5.1). The
 * highest live node becomes leader, and the request `leader` is answered with it.
 *
 * A node is taken to have crashed if it does not respond, or its link is down, for `timeout`. A
 * false suspicion or a network partition produces two leaders.
 */
import { match } from "ts-pattern";
import { codecOf, NO_VALUES, Positive, Schema as S, variant } from "../codec.ts";
import { type Boot, type Core, type Input, type Output, output } from "../core.ts";
import { define } from "../define.ts";
import { Group } from "../parts/group.ts";
import { aboutPeer, Timeouts } from "../parts/timeouts.ts";
import { Waiting } from "../parts/waiting.ts";
import { NOTHING, type Step, send } from "../step.ts";
import { Content, Contender, type Message } from "./bully/contender.ts";

export { Contender, type Message };

export interface BullyTypes {
  readonly message: typeof Content.Type;
  readonly record: never;
  readonly request: { readonly kind: "leader" };
  readonly result: number;
}

const Options = S.Struct({ timeout: Positive });
export type Options = typeof Options.Type;

export class BullyNode implements Core<BullyTypes> {
  readonly contender: Contender;
  readonly #group: Group;
  readonly #timeout: number;
  readonly #timeouts = new Timeouts();
  readonly #waiting = new Waiting<number>();

  constructor(boot: Boot<BullyTypes>, { timeout }: Options) {
    this.#group = new Group(boot);
    this.#timeout = timeout;
    this.contender = new Contender(boot.self, this.#group.size);
    // Its messages follow as the links come up.
    if (boot.incarnation > 1) this.contender.elect();
  }

  take(input: Input<BullyTypes>): Output<BullyTypes> {
    return match(input)
      .returnType<Output<BullyTypes>>()
      .with({ kind: "message" }, ({ from, message }) =>
        output(this.#group.has(from) ? this.contender.receive(from, message.kind) : NOTHING),
      )
      .with({ kind: "timer" }, ({ name }) => output(this.#timedOut(name)))
      .with({ kind: "request" }, ({ id }) => output({ events: this.#waiting.add(id) }))
      .with({ kind: "link" }, (link) =>
        output(this.#group.link(link, () => this.#repeat(link.peer))),
      )
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    const { leader, pending, deputy } = this.contender;
    return { leader, pending, deputy };
  }

  #timedOut(name: string): Step<Message> {
    const [kind, peer] = aboutPeer(name);
    this.#timeouts.reset(name);
    if (kind === "leader-timeout") return this.contender.leaderTimeout(peer);
    if (kind === "alive-timeout") return this.contender.aliveTimeout(peer);
    return this.contender.victoryTimeout(peer);
  }

  /** Repeats what a peer may have missed while its link was down. */
  #repeat(peer: number): Step<Message> {
    if (this.contender.hasWon) return send({ to: [peer], kind: "victory" });
    return this.contender.pending.includes(peer) ? send({ to: [peer], kind: "election" }) : NOTHING;
  }

  #flush(): Output<BullyTypes> {
    const { leader, pending, deputy } = this.contender;
    const timeout = this.#timeout;
    const wanted = pending.map((peer): [string, number] => [`alive-timeout:${peer}`, timeout]);
    // The deputy needs up to one timeout for its own election.
    if (deputy !== null) wanted.push([`victory-timeout:${deputy}`, 2 * timeout]);
    if (leader !== null && !this.#group.isUp(leader))
      wanted.push([`leader-timeout:${leader}`, timeout]);
    return output({ timers: this.#timeouts.update(wanted), events: this.#waiting.answers(leader) });
  }
}

export default define<Options, BullyTypes, BullyNode>({
  name: "bully",
  links: "reliable",
  codecs: { message: codecOf(Content), record: NO_VALUES, request: codecOf(variant("leader", {})) },
  options: Options,
  defaults: { timeout: 500 },
  core: (boot, options) => new BullyNode(boot, options),
});
