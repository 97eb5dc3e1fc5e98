/**
 * The ring election of Tanenbaum & Van Steen ("Distributed Systems", 2nd ed., section 6.5.1). The
 * highest live node becomes leader, and the request `leader` is answered with it.
 *
 * It needs a perfect failure detector: a node whose link has been down for `timeout` must have
 * crashed, and never returns.
 */
import { match } from "ts-pattern";
import { codecOf, NO_VALUES, Positive, Schema as S, variant } from "../codec.ts";
import { type Boot, type Core, type Input, type Output, output } from "../core.ts";
import { define } from "../define.ts";
import { Group } from "../parts/group.ts";
import { aboutPeer, Timeouts } from "../parts/timeouts.ts";
import { Waiting } from "../parts/waiting.ts";
import { Frame, Member, type Posting } from "./token-ring-election/member.ts";

export { type Frame, Member, type Posting };

export interface TokenRingTypes {
  readonly message: Frame;
  readonly record: never;
  readonly request: { readonly kind: "leader" };
  readonly result: number;
}

const Options = S.Struct({ timeout: Positive });
export type Options = typeof Options.Type;

export class TokenRingNode implements Core<TokenRingTypes> {
  readonly member: Member;
  readonly #group: Group;
  readonly #timeout: number;
  readonly #timeouts = new Timeouts();
  readonly #waiting = new Waiting<number>();

  constructor(boot: Boot<TokenRingTypes>, { timeout }: Options) {
    this.#group = new Group(boot);
    this.#timeout = timeout;
    this.member = new Member(boot.self, this.#group.size);
  }

  take(input: Input<TokenRingTypes>): Output<TokenRingTypes> {
    return match(input)
      .returnType<Output<TokenRingTypes>>()
      .with({ kind: "message" }, ({ message }) =>
        posted(this.#isValid(message) ? this.member.receive(message) : null),
      )
      .with({ kind: "timer" }, ({ name }) => posted(this.member.reportDown(aboutPeer(name)[1])))
      .with({ kind: "request" }, ({ id }) => output({ events: this.#waiting.add(id) }))
      .with({ kind: "link" }, (link) => output(this.#group.link(link)))
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    return { leader: this.member.leader, down: this.member.down() };
  }

  #isValid(frame: Frame): boolean {
    const nodes = frame.kind === "election" ? frame.members : [frame.leader, ...frame.informed];
    return nodes.length <= this.#group.size + 1 && nodes.every((node) => this.#group.has(node));
  }

  #flush(): Output<TokenRingTypes> {
    const silent = this.#group.others.filter((peer) => !this.#group.isUp(peer));
    return output({
      timers: this.#timeouts.update(silent.map((peer) => [`silence:${peer}`, this.#timeout])),
      events: this.#waiting.answers(this.member.leader),
    });
  }
}

const posted = (posting: Posting | null): Output<TokenRingTypes> =>
  output({ messages: posting === null ? [] : [{ to: [posting.to], ...posting.frame }] });

export default define<Options, TokenRingTypes, TokenRingNode>({
  name: "token-ring-election",
  links: "reliable",
  isCrashStop: true,
  codecs: { message: codecOf(Frame), record: NO_VALUES, request: codecOf(variant("leader", {})) },
  options: Options,
  defaults: { timeout: 2000 },
  core: (boot, options) => new TokenRingNode(boot, options),
});
