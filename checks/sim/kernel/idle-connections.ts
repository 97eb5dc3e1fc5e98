/**
 * Offers the fault `disconnect` for TCP connections on which no data is in flight. Such a break
 * loses no message, but ends what lasts as long as the connection: a session, a lock, a subscription.
 *
 * A break commutes with the steps of other hosts. So it is offered only as virtual time is about to
 * advance, and only if one of the connection's hosts has just taken a step, or takes the next.
 *
 * The choice `idle db #3=disconnect app 2` breaks, at the third offer for the server `db`, the second
 * connection that `app` has opened to it.
 */
import { increase } from "../../base/collections.ts";
import type { ChoiceOptions } from "./choices.ts";
import { isReady } from "./event-loop.ts";
import { faultsOf } from "./faults.ts";
import type { Machine, Run, SimEvent } from "./interfaces.ts";
import type { Link } from "./link.ts";

export interface BreakableConnection {
  /** The link from the client to the server. */
  readonly link: Link;
  /** `busy` while a segment is in flight. A connection that has `ended` stays so. */
  readonly state: () => "idle" | "busy" | "ended";
  /** Sends RST to both ends. */
  readonly reset: () => void;
}

/** The connections that one host has accepted. */
interface Accepted {
  /** The open connections, by the value of the choice that breaks each. */
  readonly open: Map<string, BreakableConnection>;
  /** The number of connections that each client has opened so far. */
  readonly counts: Map<Machine, number>;
}

export class IdleConnections {
  readonly #run: Run;
  readonly #byServer = new Map<Machine, Accepted>();
  /** The disconnections that the search may choose from at the current step. */
  #offered: string[] = [];
  #lastOfferAt = -1;
  readonly #options: ChoiceOptions = {
    kind: "io",
    menu: () => [this.#offered],
    allows: (value) => this.#offered.includes(value),
  };

  constructor(run: Run) {
    this.#run = run;
  }

  /** Records an established connection, if the fault may hit it. */
  add(connection: BreakableConnection): void {
    const { from, to } = connection.link;
    if (!this.#run.compatibility.breaksIdleConnections) return;
    if (faultsOf(this.#run).hostChargedFor(connection.link) === null) return;

    const create = (): Accepted => ({ open: new Map(), counts: new Map() });
    const { open, counts } = this.#byServer.getOrInsertComputed(to, create);
    increase(counts, from);
    open.set(`disconnect ${from.name} ${counts.get(from)}`, connection);
  }

  /**
   * Lets the search break idle connections, if the run now waits. Returns whether it broke any.
   * @param next the earliest pending event, if there is one.
   */
  offerBefore(next: SimEvent | undefined): boolean {
    if (this.#byServer.size === 0) return false;
    const { now, choices, isSuspended } = this.#run;
    const waits = next === undefined || (next.due > now && !(next.machine && isReady(next)));
    if (!waits || !choices.isOpen || isSuspended || now === this.#lastOfferAt) return false;

    const since = this.#lastOfferAt;
    const isActive = (host: Machine): boolean => host.loop.lastAt > since || host === next?.machine;
    this.#lastOfferAt = now;

    let hasBroken = false;
    for (const [server, { open }] of this.#byServer)
      if (this.#offer(server, open, isActive)) hasBroken = true;
    return hasBroken;
  }

  #offer(server: Machine, open: Accepted["open"], isActive: (host: Machine) => boolean): boolean {
    const { choices } = this.#run;
    const faults = faultsOf(this.#run);
    const chargedName = (link: Link): string => faults.hostChargedFor(link)!.name;

    this.#offered = [];
    for (const [value, { link, state }] of open) {
      if (state() === "ended") open.delete(value);
      const isDue = state() === "idle" && (isActive(link.from) || isActive(server));
      if (isDue && faults.budgets.allows("disconnect", chargedName(link)))
        this.#offered.push(value);
    }
    if (this.#offered.length === 0) return false;

    const value = choices.choose(choices.point(`idle ${server.name}`, this.#options));
    if (value === null) return false;

    const { link, reset } = open.get(value)!;
    open.delete(value);
    faults.budgets.spend("disconnect", chargedName(link));
    reset();
    return true;
  }
}

const createIdleConnections = (run: Run): IdleConnections => new IdleConnections(run);

export const idleConnectionsOf = (run: Run): IdleConnections =>
  run.extension(createIdleConnections);
