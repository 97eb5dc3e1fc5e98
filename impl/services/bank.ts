/**
 * Transfers between two banks over presumed-abort commit. Node 0 coordinates, and nodes 1 and 2
 * keep the accounts. Every node takes transfers and reads of all balances, which are strictly
 * serializable. Nothing is replicated: a request needs all three nodes.
 */
import { match } from "ts-pattern";
import { optionsOf } from "../codec.ts";
import { COORDINATOR } from "../commit/presumed-abort/roles.ts";
import { after, type Boot, type Core, type Input, type Output, type Protocol } from "../core.ts";
import { OutputBuilder } from "../output-builder.ts";
import { BankCoordinator } from "./bank/coordinator.ts";
import { BankParticipant } from "./bank/participant.ts";
import {
  BankOptions,
  type BankRecord,
  BANKS,
  type BankTypes,
  type BankView,
  codecs,
  type Role,
  TICK,
} from "./bank/values.ts";

export type { BankOptions, BankRequest, BankResult, BankTypes, BankView } from "./bank/values.ts";

export interface BankCore extends Core<BankTypes> {
  view(): BankView;
}

const DEFAULTS: BankOptions = {
  accounts: 5,
  balance: 20,
  timeout: 2_000,
  pendingMax: 1_000,
  checkpointAfter: 10_000,
};

/** @throws TypeError for an option that is unknown or wrong */
export const bank = (options: Partial<BankOptions> = {}): Protocol<BankTypes, BankCore> => {
  const name = "bank";
  const all = optionsOf(name, BankOptions, DEFAULTS, options);
  return {
    name,
    links: "lossy",
    codecs,
    start: (boot) => {
      const core = new BankNode(boot, all);
      return { core, output: core.take({ kind: "flush" }) };
    },
  };
};

type Opening = Extract<BankRecord, { kind: "open" }>;

const describe = ({ node, accounts, balance }: Opening): string =>
  `node ${node} with ${accounts} accounts of ${balance}`;

class BankNode implements BankCore {
  readonly #output = new OutputBuilder<BankTypes>();
  readonly #opening: Opening;
  readonly #role: Role;
  readonly #checkpointAfter: number;
  /** The records since the last checkpoint. */
  #records: number;
  #isTicking = false;

  constructor(boot: Boot<BankTypes>, options: BankOptions) {
    const { self, peers, records } = boot;
    const { accounts, balance } = options;
    const nodes = [COORDINATOR, ...BANKS];
    if (String(peers.toSorted((a, b) => a - b)) !== String(nodes) || !nodes.includes(self))
      throw new RangeError(
        `the bank runs on the nodes 0, 1 and 2, not as ${self} of ${peers.join(", ")}`,
      );
    this.#opening = { kind: "open", version: 1, node: self, accounts, balance };
    const [first] = records;
    const recorded = first?.kind === "open" ? describe(first) : "another program";
    if (first === undefined) this.#output.add({ records: [this.#opening] });
    else if (recorded !== describe(this.#opening))
      throw new RangeError(`the log is of ${recorded}, not of ${describe(this.#opening)}`);
    const Node = self === COORDINATOR ? BankCoordinator : BankParticipant;
    this.#role = new Node(boot, options, this.#output);
    this.#records = records.length;
    this.#checkpointAfter = options.checkpointAfter;
  }

  view(): BankView {
    return this.#role.view();
  }

  take(input: Input<BankTypes>): Output<BankTypes> {
    const role = this.#role;
    // Nearly all inputs are messages, for which `match` would cost as much as the work itself.
    if (input.kind === "message") role.receive(input.from, input.message);
    else
      match(input)
        .with({ kind: "request" }, ({ id, request }) =>
          role.request(request, (answer) =>
            this.#output.add({ events: [{ ...answer, kind: "answer", id }] }),
          ),
        )
        .with({ kind: "flush" }, () => this.#flush())
        .with({ kind: "timer" }, () => {
          this.#isTicking = false;
          role.tick();
        })
        .with({ kind: "link" }, ({ peer, up }) => role.link(peer, up))
        .with({ kind: "synced" }, () => {})
        .exhaustive();
    const output = this.#output.take();
    this.#records += output.records.length + output.later.length;
    return output;
  }

  #flush(): void {
    this.#role.flush?.();
    if (this.#role.isWaiting && !this.#isTicking) {
      this.#isTicking = true;
      this.#output.add({ timers: [after("tick", TICK)] });
    }
    if (this.#records < this.#checkpointAfter) return;
    this.#records = 0;
    this.#output.add({ checkpoint: [this.#opening, ...this.#role.checkpoint()] });
  }
}
