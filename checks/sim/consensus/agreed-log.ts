/**
 * Checks the safety of a replicated log. The first correct node that applies a command at an index
 * fixes that entry of the *agreed log*, and all that follows is compared with it. Indices count
 * commands from 1, so they leave out the implementation's no-ops and configurations.
 */
import { describeInput } from "../../base/options.ts";
import { truncated } from "../../base/text.ts";
import { faultsOf } from "../kernel/faults.ts";
import { mark } from "../kernel/marks.ts";
import type { AgreedEntry, ObservedNode } from "../world/consensus-state.ts";
import {
  AGREEMENT,
  AT_MOST_ONCE,
  DURABILITY,
  ONLY_PROPOSED,
  type Violations,
} from "./violations.ts";

export interface ClientCommand {
  readonly command: string;
  /** The position of the proposal in the order of all requests and responses. */
  readonly start: number;
  /** Whether all faults were over when the command was proposed. */
  readonly isAfterFaults: boolean;
  /** The indices at which the command is in the agreed log. */
  readonly indices: number[];
  acknowledged?: { readonly node: string; readonly at: number };
  /** Called when the command enters the agreed log. */
  onCommit?: (() => void) | undefined;
}

const MAX_TEXT = 80;

export class AgreedLog {
  readonly entries: AgreedEntry[] = [];
  readonly proposals = new Map<string, ClientCommand>();
  /** The lowest index of a command that was proposed after the faults; infinite if there is none. */
  recoveryIndex = Infinity;
  /** How many commands have been acknowledged. */
  acknowledgements = 0;
  /** The acknowledged commands that no node has applied yet. */
  readonly #owed = new Set<ClientCommand>();
  readonly #violations: Violations;
  readonly #clientsRepeat: boolean;
  #clock = 0;
  /** Only a command that is proposed from this position on counts for `recoveryIndex`. */
  #recoveryStart = 0;

  /** @param clientsRepeat whether clients or liars may propose a command more than once. */
  constructor(violations: Violations, clientsRepeat: boolean) {
    this.#clientsRepeat = clientsRepeat;
    this.#violations = violations;
  }

  get missing(): readonly string[] {
    return [...this.#owed].map(({ command }) => command);
  }

  /** Returns the next position in the order of all requests and responses. */
  tick(): number {
    return this.#clock++;
  }

  /** Forgets `recoveryIndex`, until a command that is proposed from now on is committed. */
  awaitNewCommand(): void {
    this.#recoveryStart = this.#clock;
    this.recoveryIndex = Infinity;
  }

  newCommand(isAfterFaults: boolean): string {
    const command = `c${this.proposals.size + 1}`;
    this.proposals.set(command, { command, start: this.tick(), isAfterFaults, indices: [] });
    return command;
  }

  acknowledge({ name, isByzantine }: ObservedNode, command: string): void {
    const proposal = this.proposals.get(command)!;
    if (isByzantine || proposal.acknowledged !== undefined) return;

    proposal.acknowledged = { node: name, at: this.tick() };
    this.acknowledgements++;
    if (proposal.indices.length === 0) this.#owed.add(proposal);
  }

  /**
   * Returns how long a log a read must see if it begins at the logical time `start`: long enough for
   * every command acknowledged before then, and at least `least`. An acknowledged command that no
   * node has applied counts as lying just beyond the log's end.
   */
  acknowledgedLength(start: number, least: number): number {
    const { entries, proposals } = this;
    const precedes = ({ acknowledged }: ClientCommand) => (acknowledged?.at ?? start) < start;
    for (const owed of this.#owed) if (precedes(owed)) return Math.max(least, entries.length + 1);

    for (let index = entries.length; index > least; index--) {
      const proposal = proposals.get(entries[index - 1]!.command);
      if (proposal?.indices[0] === index && precedes(proposal)) return index;
    }
    return least;
  }

  /** Checks that a running node may have a command at an index. Lower indices come first. */
  check(node: ObservedNode, how: AgreedEntry["how"], command: string, index: number): void {
    const agreed = this.entries[index - 1];
    if (node.isByzantine || (agreed !== undefined && agreed.command === command)) return;

    const proposal = this.proposals.get(command);
    const text = proposal ? command : truncated(describeInput(command), MAX_TEXT);
    const deed = `${node.name} ${how} ${text}`;
    if (proposal === undefined)
      this.#violations.add(ONLY_PROPOSED, `${deed} at index ${index}, which no client proposed`);
    if (agreed !== undefined)
      return this.#violations.add(AGREEMENT, `${this.#describe(index)}, and ${deed} there`);

    this.entries.push({ command, node: node.name, how });
    mark(node.machine.incarnation!, "commit", `commits ${text} at index ${index}`);
    if (proposal === undefined) return;

    proposal.indices.push(index);
    proposal.onCommit?.();
    if (proposal.isAfterFaults && proposal.start >= this.#recoveryStart)
      this.recoveryIndex = Math.min(this.recoveryIndex, index);
    this.#checkAcknowledgements(proposal, `${deed} at index ${index}`);
    if (proposal.indices.length === 1) return;

    this.#violations.add(
      AT_MOST_ONCE,
      `${deed} at index ${proposal.indices[0]}, and again at ${index}`,
    );
    const { run } = node.machine;
    const wasSentTwice = this.#clientsRepeat || faultsOf(run).budgets.used.has("duplicate");
    run.assume({ kind: wasSentTwice ? "duplicated-commands" : "repeated-commands" }, "pass");
  }

  /** A command must follow all commands that were acknowledged before it was proposed. */
  #checkAcknowledgements(proposal: ClientCommand, deed: string): void {
    this.#owed.delete(proposal);
    for (const { command, acknowledged } of this.#owed) {
      if (acknowledged!.at > proposal.start) continue;
      const promise = `${acknowledged!.node} acknowledged ${command} before ${proposal.command} was proposed`;
      this.#violations.add(DURABILITY, `${promise}, but ${deed} without it`);
    }
  }

  #describe(index: number): string {
    const { command, node, how } = this.entries[index - 1]!;
    const { acknowledged, indices } = this.proposals.get(command) ?? {};
    const isAcknowledged = acknowledged !== undefined && indices?.[0] === index;
    const source = isAcknowledged ? `${acknowledged.node} acknowledged` : `${node} ${how}`;
    return `${source} ${command} at index ${index}`;
  }
}
