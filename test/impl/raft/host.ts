/**
 * Runs a Raft server in memory, with a mock disk and a state machine that lists applied entries.
 */
import type { Options } from "../../../impl/consensus/raft/options.ts";
import { Raft } from "../../../impl/consensus/raft/raft.ts";
import type { DiskRecord, Effects } from "../../../impl/consensus/raft/values.ts";
import { formatEntry } from "./format.ts";

interface Written {
  readonly record: DiskRecord;
  readonly isSynced: boolean;
}

export class Host {
  readonly site: number;
  readonly #voters: readonly number[];
  readonly #options: Partial<Options>;
  readonly #Core: typeof Raft;
  #core: Raft;
  #disk: readonly Written[] = [];
  /** The applied entries, formatted as text. */
  #applied: readonly string[] = [];

  /** @param Core the server class to run, possibly a copy with a planted defect */
  constructor(
    site: number,
    voters: readonly number[],
    options: Partial<Options>,
    Core: typeof Raft = Raft,
  ) {
    [this.site, this.#voters, this.#options, this.#Core] = [site, voters, options, Core];
    this.#core = new Core(site, voters, options);
  }

  get core(): Raft {
    return this.#core;
  }

  get applied(): readonly string[] {
    return this.#applied;
  }

  /** Gives the server an input and performs the I/O that it requests, except sending messages. */
  step(input: (core: Raft) => Effects): Effects {
    const effects = input(this.#core);
    this.#disk = [
      ...this.#disk,
      ...effects.records.map((record): Written => ({ record, isSynced: true })),
      ...effects.later.map((record): Written => ({ record, isSynced: false })),
    ];
    if (effects.installed !== null) this.#applied = JSON.parse(String(effects.installed.state));
    this.#applied = [...this.#applied, ...effects.committed.map(formatEntry)];
    return effects;
  }

  /** Fsyncs the asynchronously written records, and reports that to the server. */
  sync(): Effects {
    this.#disk = this.#disk.map(({ record }): Written => ({ record, isSynced: true }));
    return this.step((core) => core.synced(core.log.last));
  }

  /** Replaces the log up to and including `index` with a snapshot of the state machine. */
  compact(index: number): Effects {
    return this.step((core) => core.compact(index, JSON.stringify(this.#applied.slice(0, index))));
  }

  /** Restarts the server from its disk. A power failure loses the records that were not fsynced. */
  restart(losesPower: boolean): void {
    this.#disk = this.#disk.filter(({ isSynced }) => isSynced || !losesPower);
    const records = this.#disk.map(({ record }) => record);
    this.#core = this.#Core.recover(this.site, this.#voters, records, this.#options);
    const { snapshot } = this.#core.log;
    this.#applied = snapshot.index === 0 ? [] : JSON.parse(String(snapshot.state));
  }
}
