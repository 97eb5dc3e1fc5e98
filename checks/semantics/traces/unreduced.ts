/** Translates a path of a reduced instance into one without the reductions. */
import type { Action } from "../actions.ts";
import { earlierInQueue } from "../network/inbox.ts";
import { Ballots } from "../network/votes.ts";
import { follow, type PlainPath } from "./counterexample.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { Impossible, type World } from "../interpreter/world.ts";

/** The most votes that `deliverVotes` delivers; rules may answer votes with votes for ever. */
const MAX_VOTES = 1_000;

/** A run that grows, with its worlds after 0, 1, 2, ... actions. */
export class UnreducedRun {
  readonly worlds: World[];
  readonly actions: Action[] = [];
  readonly #reduced: Interpreter;
  readonly #plain: Interpreter;
  readonly #path: PlainPath;
  /** The world before each action of the path. */
  readonly #before: readonly World[];
  #taken = 0;

  constructor(reduced: Interpreter, plain: Interpreter, path: PlainPath) {
    this.#reduced = reduced;
    this.#plain = plain;
    this.#path = path;
    this.#before = follow(reduced, path).map(({ world }) => world);
    this.worlds = [plain.start(path.outcomes, path.traitors)];
  }

  get world(): World {
    return this.worlds.at(-1)!;
  }

  /**
   * Follows the path up to so many of its actions. A count of votes becomes their deliveries, and a
   * delivery that overtakes others comes after their drops.
   * @throws Impossible if an action cannot be followed.
   */
  advance(to: number = this.#path.actions.length): void {
    const { instance, envelopes } = this.#reduced;
    const ballots = new Ballots(instance, envelopes);
    for (; this.#taken < to; this.#taken++) {
      const [action, { inboxes, traitors }] = [
        this.#path.actions[this.#taken]!,
        this.#before[this.#taken]!,
      ];
      const { kind, node, subject } = action;
      const isReceived = kind === "deliver" || kind === "discard";
      if (isReceived && ballots.of(subject) !== null && this.#drops("countsVotes")) {
        const votes = ballots.like(subject, inboxes[node]!, traitors);
        // A vote that has been delivered before is held already.
        for (const vote of votes.slice(0, votes.indexOf(subject))) {
          const said = traitors.includes(envelopes.sender(vote)) && { said: "lie" as const };
          this.#try(this.#translated({ kind, node, subject: vote, ...said }));
        }
        this.#try(this.#translated(action));
        continue;
      }
      const place = isReceived && this.#drops("lossy") ? inboxes[node]!.indexOf(subject) : -1;
      for (const lost of place < 0 ? [] : earlierInQueue(inboxes[node]!, place, envelopes))
        this.#take(this.#translated({ kind: "drop", node, subject: lost }));
      this.#take(this.#translated(action));
    }
  }

  /** Delivers the votes in flight, as far as they change anything. */
  deliverVotes(): void {
    const { envelopes } = this.#plain;
    const isVote = ({ kind, node, subject }: Action): boolean =>
      (kind === "deliver" || kind === "discard") &&
      this.#reduced.instance.nodes[node]!.receives[envelopes.tag(subject)]!.votes !== null;
    const changes = (action: Action): boolean =>
      this.#plain.transition(this.world, action).changesState;
    for (let left = MAX_VOTES; left > 0; left--) {
      const next = [...this.#plain.moves(this.world)].find((one) => isVote(one) && changes(one));
      if (next === undefined) return;
      this.#take(next);
    }
  }

  #drops(reduction: "countsVotes" | "lossy"): boolean {
    return this.#reduced.instance.scenario[reduction] !== this.#plain.instance.scenario[reduction];
  }

  /** The action with the plain interpreter's id of its envelope. */
  #translated(action: Action): Action {
    if (!["deliver", "discard", "drop", "duplicate"].includes(action.kind)) return action;
    const { envelopes } = this.#reduced;
    const { node, subject } = action;
    const parts = [envelopes.tag(subject), envelopes.payload(subject)] as const;
    return {
      ...action,
      subject: this.#plain.envelopes.intern(envelopes.sender(subject), node, ...parts),
    };
  }

  #take(action: Action): void {
    this.worlds.push(this.#plain.take(this.world, action).world);
    this.actions.push(action);
  }

  #try(action: Action): void {
    try {
      this.#take(action);
    } catch (error) {
      if (!(error instanceof Impossible)) throw error;
    }
  }
}
