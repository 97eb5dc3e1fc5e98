/** The safety invariants of PBFT, checked on all that its correct nodes send and deliver. */
import type { Answer, Event } from "../../../impl/core.ts";
import type { StateMachine } from "../../../impl/services/state-machine.ts";
import type { PbftMessage } from "../../../impl/traitors/pbft.ts";
import { InvariantViolation } from "../invariant-violation.ts";

/** Lists its commands, one in each chunk. Every result is their number. */
export const ledger = (): StateMachine => {
  let commands: string[] = [];
  return {
    apply: (command) => String(commands.push(command)),
    query: () => String(commands.length),
    snapshot: () => [...commands],
    restore: (chunks) => void (commands = [...chunks]),
  };
};

/** The command of a faulty node's callers, for which nothing is guaranteed. */
export const UNCHECKED = "unchecked";

const assert = (holds: boolean, violation: string): void => {
  if (!holds) throw new InvariantViolation(violation);
};

/** What a replica has told another one, in any incarnation. A host keeps no order between links. */
class Votes {
  view = 0;
  /** The latest view in which it has sent a commit, by sequence number. */
  readonly commits = new Map<number, number>();
}

export class PbftChecker {
  readonly counts = { done: 0, unknown: 0, refused: 0, installs: 0, views: 0 };
  /** The commands of each sequence number from 1, and all of them in order. */
  readonly #slots: string[] = [];
  readonly #commands: string[] = [];
  /** The number of commands up to each sequence number. */
  readonly #lengths = [0];
  readonly #refused = new Set<string>();
  readonly #applied = new Map<number, number>();
  readonly #votes = new Map<string, Votes>();
  /** The digest of each vote by node, view and sequence number, and each node's last checkpoint. */
  readonly #digests = new Map<string, string>();
  readonly #checkpoints = new Map<number, number>();
  /** The highest result that any caller has seen. */
  #seen = 0;

  get slots(): number {
    return this.#slots.length;
  }

  restart(node: number, applied: number): void {
    const checkpoint = this.#checkpoints.get(node) ?? 0;
    assert(applied >= checkpoint, `node ${node} lost the state of its checkpoint ${checkpoint}`);
    this.#applied.set(node, 0);
  }

  take(node: number, event: Exclude<Event, { kind: "answer" }>): void {
    const [{ index }, last] = [event, this.#applied.get(node) ?? 0];
    this.#applied.set(node, index);
    if (event.kind === "install") {
      const expected = this.#commands.slice(0, this.#lengths[index]);
      assert(
        index > last && event.chunks.join() === expected.join(),
        `node ${node} installs a wrong state`,
      );
      this.counts.installs++;
      return;
    }
    assert(index === last + 1, `node ${node} applies ${index} after ${last}`);
    const [own, known] = [event.commands.join(), this.#slots[index - 1]];
    if (known !== undefined)
      return assert(
        own === known,
        `node ${node} applies [${own}] at ${index}, where [${known}] was applied`,
      );
    for (const command of event.commands as readonly string[]) {
      assert(
        command === UNCHECKED || !this.#commands.includes(command),
        `${command} is applied twice`,
      );
      assert(!this.#refused.has(command), `${command} is refused and applied`);
      this.#commands.push(command);
    }
    this.#slots.push(own);
    this.#lengths.push(this.#commands.length);
  }

  /** Notes a write, or a read if null. Returns the function that checks its answer. */
  invoke(command: string | null): (answer: Answer<string>) => void {
    const seen = this.#seen;
    return (answer) => {
      this.counts[answer.outcome]++;
      if (answer.outcome === "refused" && command !== null) {
        assert(!this.#commands.includes(command), `${command} is refused and applied`);
        this.#refused.add(command);
      }
      if (answer.outcome !== "done") return;
      const count = Number(answer.result);
      assert(count >= seen, `a caller gets the stale result ${count} after ${seen}`);
      const isTrue =
        command === null ? count <= this.#commands.length : this.#commands[count - 1] === command;
      assert(isTrue, `a caller gets the wrong result ${count}`);
      this.#seen = Math.max(this.#seen, count);
    };
  }

  /**
   * Checks that a replica never contradicts itself, which few runs would turn into disagreement.
   */
  send(node: number, to: number, message: PbftMessage): void {
    const votes = this.#votes.get(`${node} ${to}`) ?? new Votes();
    this.#votes.set(`${node} ${to}`, votes);
    if (message.kind === "checkpoint")
      this.#checkpoints.set(node, Math.max(this.#checkpoints.get(node) ?? 0, message.slot));
    if (message.kind === "prepare" || message.kind === "commit") {
      const { view, slot, digest } = message;
      assert(view >= votes.view, `node ${node} votes in view ${view}, which it has left`);
      const first = this.#digests.get(`${node} ${view} ${slot}`) ?? digest;
      assert(first === digest, `node ${node} votes for two batches at ${slot}`);
      this.#digests.set(`${node} ${view} ${slot}`, digest);
      votes.view = view;
      if (message.kind === "commit") votes.commits.set(slot, view);
    }
    if (message.kind !== "view-change") return;
    const { view, stable, prepared } = message.change;
    votes.view = Math.max(votes.view, view);
    this.counts.views = Math.max(this.counts.views, view);
    for (const [slot, latest] of votes.commits)
      assert(
        slot <= (stable?.slot ?? 0) ||
          prepared.some((proof) => proof.slot === slot && proof.view >= latest),
        `node ${node} omits its certificate of ${slot}`,
      );
  }
}
