/** The public function `consensus`. Like `world`, it does not load the simulator. */
import { callerFile, type World, worldInFile } from "../world/world.ts";
import { defaultBoundsOf } from "./bounds.ts";
import type { ConsensusOptions } from "./options.ts";
import { type ContractSettings, contractSettingsOf, worldDefaultsIn } from "./settings.ts";

interface ConsensusWorld extends World {
  readonly contract?: ContractSettings;
}

/**
 * Makes a world that tests an implementation of a replicated log, such as Raft, Multi-Paxos or
 * PBFT, or of a leader election. The world brings its own clients, properties and faults.
 *
 * @throws UsageError for an invalid option.
 * @example
 * ```ts
 * import { consensus } from "strategos/sim";
 *
 * export default consensus({
 *   electionTimeout: 150,
 *   async start({ id, peers, send, storage, apply, host }) {
 *     const { Raft } = await host.import("./raft.js");
 *     const raft = new Raft({ id, peers, send, storage, apply });
 *     return {
 *       receive: (from, message) => raft.receive(from, message),
 *       propose: (command) => raft.propose(command),
 *       status: () => ({ term: raft.term, isLeader: raft.role === "leader" }),
 *     };
 *   },
 * });
 * ```
 * @category Testing consensus
 */
export const consensus = (options: ConsensusOptions): World => {
  const contract = contractSettingsOf(options);
  const defaults = defaultBoundsOf(contract);
  const faults = { ...defaults.faults, ...contract.faults };
  const { setup = () => {} } = contract;

  const bounds = { ...defaults, ...worldDefaultsIn(contract), faults };
  const world: ConsensusWorld = { ...worldInFile(callerFile(consensus), setup, bounds), contract };
  return world;
};

/** The options from which `consensus` has made a world; undefined for any other world. */
export const contractOf = (world: ConsensusWorld): ContractSettings | undefined => world.contract;
