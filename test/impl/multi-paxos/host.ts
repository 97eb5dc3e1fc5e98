/**
 * Runs a Multi-Paxos server in memory, with a mock disk and a state machine that lists requests.
 */
import { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Options } from "../../../impl/consensus/multi-paxos/options.ts";
import type {
  DiskRecord,
  Effects,
  Request,
  Snapshot,
} from "../../../impl/consensus/multi-paxos/values.ts";

export class Host {
  readonly site: number;
  readonly #recover: (records: readonly DiskRecord[]) => MultiPaxos;
  #core: MultiPaxos;
  #disk: DiskRecord[] = [];
  /** The applied requests, formatted as text. */
  #applied: string[] = [];

  /** @param Core the server class to run, possibly a copy with a planted defect */
  constructor(
    site: number,
    servers: readonly number[],
    options: Partial<Options> = {},
    Core: typeof MultiPaxos = MultiPaxos,
  ) {
    this.site = site;
    this.#recover = (records) => Core.recover(site, servers, records, options);
    this.#core = new Core(site, servers, options);
  }

  get core(): MultiPaxos {
    return this.#core;
  }

  get disk(): readonly DiskRecord[] {
    return this.#disk;
  }

  get applied(): readonly string[] {
    return this.#applied;
  }

  /** Gives the server an input and performs the I/O that it requests, except sending messages. */
  step(input: (core: MultiPaxos) => Effects): Effects {
    const effects = input(this.#core);
    const { records, installed, applied } = effects;
    this.#disk.push(...records);
    if (installed !== null) this.#applied = listIn(installed);
    this.#applied.push(...applied.map(formatRequest));
    return effects;
  }

  /** Returns the last applied log index and the serialized state machine, for a snapshot. */
  takeSnapshot(): Pick<Snapshot, "slot" | "state"> {
    return { slot: this.#core.log.firstUnknown - 1, state: JSON.stringify(this.#applied) };
  }

  /** Compacts the server's log to a snapshot, and drops the disk records that it supersedes. */
  compact({ slot, state } = this.takeSnapshot()): Effects {
    const effects = this.step((core) => core.compact(slot, state));
    this.#disk = [...this.#core.records];
    return effects;
  }

  restart(): void {
    this.#core = this.#recover(this.#disk);
    this.#applied = listIn(this.#core.log.snapshot);
  }
}

const listIn = ({ slot, state }: Snapshot): string[] =>
  slot === 0 ? [] : JSON.parse(String(state));

export const formatRequest = ({ client, number }: Omit<Request, "command">): string =>
  `request ${number} of client ${client}`;
