/**
 * Routes the messages of one phase to the actors. The traitors choose for each kind of message whether
 * their twins' messages go out, or are replaced by a lie that is made from a message of that kind.
 */
import { getOrCreate, increase } from "../../../base/collections.ts";
import type { Dice } from "./dice.ts";
import { Liar } from "./liar.ts";
import { type BulkActor, type BulkRun, type Letter, LIE, type BulkStep } from "./run.ts";

/** The most lies that the traitors make from one kind of message in a phase. */
const MAX_TWISTS = 2;

export class Post {
  /** Every letter of the phase, in order. */
  readonly letters: Letter[] = [];
  /** The actors that have got a letter, or have moved, since they last read their inbox. */
  readonly awake = new Set<number>();
  readonly #run: BulkRun;
  readonly #dice: Dice;
  readonly #liar: Liar;
  readonly #lieChance: number;
  /** The forged messages that are out. The twins of a traitor mostly send the same. */
  readonly #told: Set<number> | null;
  /** For each kind of message, whether the traitors lie about it in this phase. */
  readonly #liesAbout = new Map<string, boolean>();
  /** For each kind of message, how often a lie about it has been due. */
  readonly #twists = new Map<string, number>();
  /** For each kind of message that awaits a lie, a real one, and those of twins that are withheld. */
  readonly #pending = new Map<string, { readonly model: number; readonly withheld: Letter[] }>();
  #latest: BulkStep | null = null;

  /** @param isSplit whether the twins of a traitor are heard by different nodes. */
  constructor(run: BulkRun, dice: Dice, lieChance: number, isSplit: boolean) {
    this.#run = run;
    this.#dice = dice;
    this.#liar = new Liar(run, dice);
    this.#lieChance = run.traitors.size === 0 ? 0 : lieChance;
    this.#told = isSplit ? null : new Set();
  }

  get awaitsLies(): boolean {
    return this.#pending.size > 0;
  }

  /** @param twin the twin that has sent the messages; null if loyal nodes have. */
  send(sends: readonly number[], twin: BulkActor | null, cause: BulkStep | null): void {
    const run = this.#run;
    const { envelopes } = run.memos.machine;
    this.#latest = cause;
    for (const envelope of sends) {
      const sender = envelopes.sender(envelope);
      const author = twin ?? run.loyal.find(({ node }) => node.index === sender);
      const pending = author?.isCutOff ? undefined : this.#pendingFor(envelope, twin !== null);
      const receiver = envelopes.receiver(envelope);
      if (twin !== null && receiver !== sender && this.#told?.has(envelope)) continue;

      for (const { index, node } of run.actors) {
        if (node.index !== receiver) continue;
        if (twin !== null && receiver === sender && index !== twin.index) continue;
        const letter = { envelope, to: index, from: author?.index ?? index, cause };
        if (twin !== null && receiver !== sender && pending) pending.withheld.push(letter);
        else this.#deliver(letter);
      }
      if (twin !== null) this.#told?.add(envelope);
    }
  }

  /** Replaces the inboxes of the loyal nodes by all that loyal nodes have in flight to them. */
  recallAll(): void {
    const { loyal, point, memos } = this.#run;
    for (const actor of loyal)
      actor.inbox = [...point.position.world.inboxes[actor.node.index]!].flatMap((envelope) => {
        const sender = memos.machine.envelopes.sender(envelope);
        const from = loyal.findIndex(({ node }) => node.index === sender);
        return from < 0 ? [] : [{ envelope, to: actor.index, from, cause: null }];
      });
  }

  /** Tells the lies that are due. The twins' messages go out where no lie is found. */
  twist(): void {
    for (const [tag, { model, withheld }] of this.#pending) {
      increase(this.#twists, tag);
      const hasLied = this.#twists.get(tag)! <= MAX_TWISTS && this.#tell(() => model, false);
      if (!hasLied) for (const letter of withheld) this.#deliver(letter);
      else if (this.#dice.chance(0.3)) this.#tell(() => model, false);
    }
    this.#pending.clear();
  }

  /** Tells a lie that is made from any earlier message, or from none. Returns whether it has. */
  invent(): boolean {
    const dice = this.#dice;
    const sent: (readonly number[])[] = [];
    for (let point = this.#run.point; point.before !== null; point = point.before)
      if (point.sends.length > 0) sent.push(point.sends);
    const drawModel = () => (dice.chance(0.3) ? null : (dice.pick(dice.pick(sent) ?? []) ?? null));
    return this.#tell(drawModel, dice.chance(0.7));
  }

  #tell(drawModel: () => number | null, mustAnswer: boolean): boolean {
    const { actors, memos } = this.#run;
    const copies = this.#liar.lie(drawModel, mustAnswer);
    for (const envelope of copies)
      for (const { index, node } of actors)
        if (node.index === memos.machine.envelopes.receiver(envelope))
          this.#deliver({ envelope, to: index, from: LIE, cause: this.#latest });
    return copies.length > 0;
  }

  #pendingFor(envelope: number, isOfTwin: boolean) {
    if (this.#lieChance === 0) return undefined;
    const { tag } = this.#run.memos.machine.envelopes.type(envelope);
    // A kind that a twin sends first may be one that only the traitor may send, as a leader.
    const chance = this.#lieChance * (isOfTwin ? 2 : 1 / 2);
    if (!getOrCreate(this.#liesAbout, tag, () => this.#dice.chance(chance))) return undefined;
    return getOrCreate(this.#pending, tag, () => ({ model: envelope, withheld: [] }));
  }

  #deliver(letter: Letter): void {
    this.#run.actors[letter.to]!.inbox.push(letter);
    this.letters.push(letter);
    this.awake.add(letter.to);
  }
}
