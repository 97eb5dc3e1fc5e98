/**
 * With `clients: "any"`, the user has said that followers serve clients. So after the faults, each
 * voter must again give every service that followers give in the fault-free run. A node that does not
 * give it there, such as a witness, is exempt. If it does not even refuse the requests, the result is open.
 */
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { Run } from "../kernel/interfaces.ts";
import { marksOf, MEMBERSHIP_REQUEST, tally } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { Replica } from "./options.ts";
import type { ServedRequests } from "./served.ts";
import type { ContractSettings } from "./settings.ts";

/** The services of a node, each with the words for its lack. */
const LACKS = {
  command: "gets no command of its clients committed",
  acknowledgement: "acknowledges no command",
  read: "answers no read",
};
export type ClientService = keyof typeof LACKS;
const SERVICES: readonly ClientService[] = ["command", "acknowledgement", "read"];

/** The tally which says that followers give a service in the fault-free run. */
export const followerTally = (service: ClientService) => `${service} at follower` as const;
const nodeTally = (service: ClientService, id: string) => `${service} at ${id}` as const;
/** The tallies of a node that owes no service, that leaves requests for it hanging, or gives it in any run. */
const stateTally = (state: "exempt" | "hanging" | "given", service: ClientService, id = "") =>
  `${state} ${service} ${id}` as const;

const DUTIES = {
  command: "serve commands",
  acknowledgement: "acknowledge commands",
  read: "serve reads",
};

/** Names the nodes of which a search with these marks has not required a service. */
export const unservingNodes = (marks: ReadonlyMap<string, number>): WorldAssumption[] =>
  SERVICES.flatMap((service) => {
    const idsIn = (state: "exempt" | "hanging"): string[] => {
      const prefix = stateTally(state, service);
      const kinds = [...marks.keys()].filter((kind) => kind.startsWith(prefix));
      return kinds.map((kind) => kind.slice(prefix.length)).toSorted();
    };
    // The fault-free run may have removed a node before it could serve.
    const hanging = idsIn("hanging").filter((id) => !marks.has(stateTally("given", service, id)));
    const exempt = idsIn("exempt").filter((id) => !hanging.includes(id));
    const duty = DUTIES[service];
    return [
      { kind: "hanging-requests", nodes: hanging, duty } as const,
      { kind: "exempt-nodes", nodes: exempt, duty } as const,
    ].filter(({ nodes }) => nodes.length > 0);
  });

interface OpenRequest {
  readonly id: string;
  readonly operation: keyof Replica;
  readonly since: number;
}

export class NodeService {
  readonly #run: Run;
  readonly #served: ServedRequests;
  readonly #isChecked: boolean;
  readonly #nodes: readonly ObservedNode[];
  readonly #initialIds: readonly string[];
  /** The services given for requests that began after the faults, and after any `awaitAgain`. */
  #given = new Set<string>();
  /** The requests of the fault-free run that have neither an answer nor a refusal. */
  readonly #unanswered = new Set<OpenRequest>();

  constructor(
    run: Run,
    { clients, progress }: ContractSettings,
    served: ServedRequests,
    nodes: readonly ObservedNode[],
    initialIds: readonly string[],
  ) {
    this.#run = run;
    this.#served = served;
    this.#isChecked =
      run.compatibility.hasStrictProgress && clients === "any" && progress === "all";
    this.#nodes = nodes;
    this.#initialIds = initialIds;
  }

  /** Forgets the services so far, and the requests that are under way. */
  awaitAgain(): void {
    this.#given = new Set();
  }

  /** Notes a new request to a node. Returns the function to call for each service that it gets. */
  begin(node: ObservedNode, isAfterFaults: boolean): (service: ClientService) => void {
    if (!this.#isChecked || node.isByzantine) return () => {};

    const given = isAfterFaults ? this.#given : null;
    const { isLeader, term } = node.status;
    return (service) => {
      given?.add(nodeTally(service, node.id));
      const hasFollowed =
        isLeader === false && node.status.isLeader === false && node.status.term === term;
      if (hasFollowed) tally(this.#run, stateTally("given", service, node.id));
      if (!this.#served.isCalibration) return;

      tally(this.#run, nodeTally(service, node.id));
      if (hasFollowed || (isLeader === undefined && this.#isGivenWithoutHandover(service)))
        tally(this.#run, followerTally(service));
    };
  }

  /** Notes that a client calls an operation. Returns the function to call at its answer or refusal. */
  awaitAnswer({ id }: ObservedNode, operation: keyof Replica): () => void {
    if (!this.#isChecked || !this.#served.isCalibration) return () => {};

    const request = { id, operation, since: this.#run.now };
    this.#unanswered.add(request);
    return () => this.#unanswered.delete(request);
  }

  /**
   * Whether a client should ask a node for a service now, since the node owes it. The fault-free run
   * asks each node until it has served, and so finds out what the nodes offer.
   */
  isDue(node: ObservedNode, service: ClientService, isAfterFaults: boolean): boolean {
    if (!this.#isChecked || node.isByzantine) return false;
    const isUnknown =
      this.#served.isCalibration &&
      this.#initialIds.includes(node.id) &&
      !this.#served.has(nodeTally(service, node.id));
    return isUnknown || (isAfterFaults && node.outage === null && this.#owes(node, service));
  }

  /** Names a service that one of these voters owes; null if there is none. */
  stall(voters: readonly ObservedNode[]): string | null {
    for (const node of this.#isChecked ? voters : []) {
      const owed = SERVICES.find((service) => this.#owes(node, service));
      if (owed !== undefined) return `${node.name} ${LACKS[owed]}`;
    }
    return null;
  }

  /** Repeats the tallies of the fault-free run, since the report of a replay has only its own run's. */
  finish(): void {
    for (const kind of SERVICES.map(followerTally))
      if (this.#served.has(kind)) tally(this.#run, kind);

    for (const { id, isByzantine } of this.#isChecked ? this.#nodes : [])
      if (!isByzantine) this.#tallyLacks(id);
  }

  #tallyLacks(id: string): void {
    const lacks = (service: ClientService): boolean =>
      !this.#served.has(nodeTally(service, id)) && !this.#isGivenByAll(service);

    for (const service of SERVICES.filter(lacks)) {
      const isUsual = this.#served.has(followerTally(service));
      // A node may acknowledge a command by applying it, and leave the request without an answer.
      if (service === "acknowledgement" && (!isUsual || lacks("command"))) continue;

      if (isUsual) tally(this.#run, stateTally("exempt", service, id));
      if (this.#initialIds.includes(id) && this.#hangs(id, service === "read" ? "read" : "propose"))
        tally(this.#run, stateTally("hanging", service, id));
    }
  }

  /** Whether a request has been waiting for half of the run. */
  #hangs(id: string, operation: keyof Replica): boolean {
    return this.#unanswered
      .values()
      .some(
        (request) =>
          request.id === id && request.operation === operation && request.since < this.#run.now / 2,
      );
  }

  /**
   * Whether a node has yet to give a service that it gave in the fault-free run. A spare node must
   * give what all initial members gave.
   */
  #owes({ id }: ObservedNode, service: ClientService): boolean {
    const name = nodeTally(service, id);
    if (this.#given.has(name) || !this.#served.has(followerTally(service))) return false;
    return this.#served.has(name) || this.#isGivenByAll(service);
  }

  #isGivenByAll(service: ClientService): boolean {
    return this.#nodes.every(
      ({ id, isByzantine }) =>
        isByzantine || !this.#initialIds.includes(id) || this.#served.has(nodeTally(service, id)),
    );
  }

  /**
   * Infers that followers give a service, for nodes that report no status: all nodes have given it,
   * and no client has moved the leadership.
   */
  #isGivenWithoutHandover(service: ClientService): boolean {
    const { counts } = marksOf(this.#run);
    const mayHaveMoved = counts.has("transfer") || counts.has(MEMBERSHIP_REQUEST);
    return !mayHaveMoved && this.#isGivenByAll(service);
  }
}
