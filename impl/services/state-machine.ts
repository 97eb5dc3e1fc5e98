/** The application that a consensus protocol replicates, and the requests of its clients. */
import { codecOf, Schema as S, variant } from "../codec.ts";
import { AdminRequest } from "../consensus/replicated-log.ts";
import type { Codec, Types } from "../core.ts";

/** It must be deterministic, and must not throw: every replica would, again after each restart. */
export interface StateMachine {
  /** Executes a command, and returns the result for the client. */
  apply(command: string): string;
  /** Answers a query, and changes nothing. */
  query(query: string): string;
  /**
   * Captures the state as of this call. The chunks may be read while later commands are applied,
   * and should have at most about a million characters each. All replicas must give the same ones.
   */
  snapshot(): Iterable<string>;
  /** Replaces the state with that of a snapshot. */
  restore(chunks: readonly string[]): void;
}

const ServiceRequest = S.Union(
  variant("write", { command: S.String }),
  variant("read", { query: S.String }),
  ...AdminRequest.members,
);

export type ServiceRequest = typeof ServiceRequest.Type;

export const serviceRequests: Codec<ServiceRequest> = codecOf(ServiceRequest);

/** Any node takes reads and writes, which are linearizable. Its view is a `LogView`. */
export interface ServiceTypes extends Types {
  readonly request: ServiceRequest;
  /** What the state machine returned; empty for other requests. */
  readonly result: string;
}
