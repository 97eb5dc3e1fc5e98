/**
 * The entry point `strategos/sim`. The simulator runs ordinary asynchronous code on hosts with
 * virtual clocks, network and disks.
 */
export {
  asyncAdapter,
  type AsyncAdapter,
  type AsyncNode,
  type AsyncNodeOf,
  type NodeHost,
  type StartAsyncNode,
} from "./conform/async/async-adapter.ts";
export { explainedBy, type ExplainedByOptions } from "./validate/explained-by.ts";
export { logRaft, type RaftState } from "./sim/consensus/log-raft.ts";
export {
  assertWorldHolds as assertHolds,
  assertWorldViolates as assertViolates,
} from "./assertions/worlds.ts";
export type {
  WorldBounds,
  WorldFaults,
  WorldViolation,
  WorldOptions,
  WorldReport,
} from "./results/world-report.ts";
export type {
  App,
  AppClient,
  AppOptions,
  AppRequestOptions,
  AppResponse,
  ServiceHandler,
  ServiceReply,
  ServiceRequest,
} from "./sim/app/options.ts";
export { consensus } from "./sim/consensus/consensus.ts";
export type {
  AsyncNodeStorage,
  ConsensusNode,
  ConsensusOptions,
  NodeStorage,
  Replica,
  ReplicaStatus,
} from "./sim/consensus/options.ts";
export type { Disk, DiskContents } from "./sim/disk/disk.ts";
export { redisMain as redis, searchWorld as simulate } from "./sim/library.ts";
export type { Postgres, PostgresOptions } from "./sim/postgres/options.ts";
export type { Redis, RedisOptions, RedisValue } from "./sim/redis/real/options.ts";
export type { RaceOptions, RaceRequest } from "./sim/serial/options.ts";
export type {
  RealServer,
  ServerClient,
  ServerDriver,
  ServerEvent,
  ServerHandle,
  ServerHost,
  ServerProgram,
} from "./sim/servers/driver.ts";
export { world } from "./sim/world/world.ts";
export type {
  Host,
  HostMain,
  HostOptions,
  Remote,
  World,
  WorldBuilder,
} from "./sim/world/world.ts";
