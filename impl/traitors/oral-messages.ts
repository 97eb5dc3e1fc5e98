/**
 * Oral Messages, OM(m): Lamport, Shostak & Pease, "The Byzantine Generals Problem" (1982), section
 * 3. It tolerates m traitors among more than 3m generals, in synchronous rounds (`rounds.ts`).
 *
 * The commander sends its order to every lieutenant. If m > 0, each lieutenant relays what it has
 * received, as the commander of OM(m - 1) among the others, and then obeys the majority of its own
 * value and those relayed to it.
 *
 * Invariant: all loyal lieutenants decide on the same order, which is the commander's if the
 * commander is loyal.
 *
 * Example: in OM(1), a loyal commander orders three lieutenants to attack. Lieutenant 3 is a
 * traitor, and relays "retreat". The other two each hold attack, attack and retreat, so both
 * attack.
 */
import { codecOf, Natural, NO_VALUES, Schema as S, variant } from "../codec.ts";
import { define } from "../define.ts";
import type { Group } from "../parts/group.ts";
import { ATTACK, Commander, Lieutenant, type Report, RETREAT } from "./oral-messages/generals.ts";
import {
  decideRequests,
  type General,
  Order,
  ROUND_DEFAULTS,
  RoundOptions,
  Rounds,
  type RoundTypes,
} from "./rounds.ts";

export type { Order, RoundOptions as Options };

const Message = variant("report", { round: Natural, path: S.Array(Natural), order: Order });
export type Message = typeof Message.Type;

const codeOf = (order: Order) => (order === "attack" ? ATTACK : RETREAT);
const orderOf = (code: Report["order"]): Order => (code === ATTACK ? "attack" : "retreat");

export class OralGeneral implements General<Message> {
  readonly #role: Commander | Lieutenant;

  constructor({ self, size }: Group, { m, order }: RoundOptions) {
    this.#role =
      self === 0 ? new Commander(size - 1, codeOf(order)) : new Lieutenant(self, size - 1, m);
  }

  get decision(): Order | null {
    const code = this.#role instanceof Commander ? this.#role.order : this.#role.decision;
    return code === null ? null : orderOf(code);
  }

  /** Every order that was received or defaulted, with the lieutenants that relayed it. */
  get heard(): readonly Pick<Message, "path" | "order">[] {
    if (this.#role instanceof Commander) return [];
    return Array.from(this.#role.heard(), ({ path, order }) => ({ path, order: orderOf(order) }));
  }

  receive(from: number, { round, path, order }: Message) {
    if (this.#role instanceof Lieutenant) this.#role.receive(round, from, path, codeOf(order));
    return [];
  }

  endRound(round: number) {
    return this.#role
      .endRound(round)
      .map(({ to, path, order }) => ({ to, kind: "report" as const, path, order: orderOf(order) }));
  }
}

export default define<RoundOptions, RoundTypes<Message>, Rounds<Message, OralGeneral>>({
  name: "oral-messages",
  links: "reliable",
  isCrashStop: true,
  codecs: { message: codecOf(Message), record: NO_VALUES, request: decideRequests },
  options: RoundOptions,
  defaults: ROUND_DEFAULTS,
  core: (boot, options) => new Rounds(boot, options, (group) => new OralGeneral(group, options)),
});
