/**
 * Binds ports and opens TCP connections. By default a handshake takes two messages: the server
 * accepts when the client's SYN arrives, and its reply completes the client's `connect`. The search
 * can also choose that the server accepts only after the client has connected.
 */
import { AsyncResource } from "node:async_hooks";
import { Link } from "../kernel/link.ts";
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import {
  addressOf,
  isLoopback,
  isWildcard,
  LOOPBACK,
  machineAt,
  warnOfUnknownHost,
} from "./addresses.ts";
import { fillAddressInfo, Endpoint } from "./endpoint.ts";
import { type Address, type NetErrorCode, NO_PORT } from "./errors.ts";
import { tryStopAtTimeout } from "./platform-timeouts.ts";
import { publicationOf, PUBLISHED_PORT } from "./published.ts";

/** Linux's default range of ephemeral ports, from which clients and `listen(0)` get their ports. */
const EPHEMERAL = { first: 32_768, count: 28_232 };
/** The ms after which Linux gives up connecting, having retransmitted its SYN six times. */
const SYN_TIMEOUT = 127_000;
/**
 * The longest delay, in ms, of each message of a handshake in a world with `w.app`. Connection
 * pools give up connecting after a second or more, which only a fault should cause.
 */
const APP_HANDSHAKE_DELAY = 400;

/**
 * Creates the port table of a simulated process: its listening sockets, and the counter from which
 * it takes ephemeral ports. Each restart of the host starts the counter 1,000 higher, so that the
 * new process gets different ports.
 */
const createPortTable = ({ number }: Incarnation) => ({
  listeners: new Set<Listener>(),
  taken: number * 1000,
  /** The ports that clients have asked for with `localPort`. */
  requested: new Set<number>(),
});

const takeEphemeralPort = (incarnation: Incarnation): number => {
  const port = EPHEMERAL.first + (incarnation.extension(createPortTable).taken++ % EPHEMERAL.count);
  return listenersOf(incarnation, port).length > 0 ? takeEphemeralPort(incarnation) : port;
};

export interface BindOptions {
  /** Whether other listeners with this option may have the same port, and share its connections. */
  readonly reusePort?: boolean;
  /** Whether the address `::` leaves out the addresses of IPv4. */
  readonly ipv6Only?: boolean;
}

/** A listening socket. It is the `_handle` of a `net.Server`, so its methods have Node's names. */
export class Listener extends AsyncResource {
  readonly at: Address;
  readonly accept: (endpoint: Endpoint) => void;
  /** Writes the bound address into `out`. As in Node, it is undefined for a Unix socket. */
  readonly getsockname: ((out: object) => number) | undefined;
  /**
   * Set only if a real server, such as PostgreSQL, is behind this port. It numbers the connection
   * of a new client, and creates the function that labels its writes for the trace.
   */
  protocol: (() => Endpoint["session"]) | null = null;
  options: BindOptions = {};
  readonly #listeners: Set<Listener>;

  constructor(incarnation: Incarnation, at: Address, accept: Listener["accept"]) {
    super("SimServer", { requireManualDestroy: true });
    this.at = at;
    this.accept = accept;
    this.getsockname = at.port === NO_PORT ? undefined : (out) => fillAddressInfo(at, out);
    this.#listeners = incarnation.extension(createPortTable).listeners.add(this);
  }

  close(): void {
    this.#listeners.delete(this);
  }

  /** Does nothing, since a simulated process never exits for being idle. */
  ref(): void {}

  unref(): void {}
}

const covers = (bound: string, { ipv6Only }: BindOptions, address: string): boolean =>
  bound === address ||
  (bound === "::" && (ipv6Only !== true || address.includes(":"))) ||
  (bound === "0.0.0.0" && !address.includes(":"));

const listenersOf = (incarnation: Incarnation | null, port: number): Listener[] =>
  [...(incarnation?.extension(createPortTable).listeners ?? [])].filter(
    ({ at }) => at.port === port,
  );

const listenerAt = (incarnation: Incarnation | null, to: Address): Listener | undefined => {
  const isPublished = incarnation !== null && to.port === PUBLISHED_PORT && !isLoopback(to.address);
  const { address, port } = (isPublished ? publicationOf(incarnation).target : null) ?? to;
  const listeners = listenersOf(incarnation, port);
  const exact = listeners.find(({ at, options }) => covers(at.address, options, address));
  // The simulator resolves `localhost` only to 127.0.0.1, whereas real Node would also try ::1. So
  // a connection to 127.0.0.1 falls back to a listener on ::1.
  return exact ?? listeners.find(({ at }) => address === LOOPBACK && at.address === "::1");
};

/** The listeners that may get a connection: several if they share their port by `reusePort`. */
const candidatesFor = (incarnation: Incarnation | null, to: Address): readonly Listener[] => {
  const first = listenerAt(incarnation, to);
  if (first?.options.reusePort !== true) return first === undefined ? [] : [first];
  return listenersOf(incarnation, first.at.port).filter(
    ({ at }) => at.address === first.at.address,
  );
};

/** Linux picks among the listeners of a port by a hash, so the search may pick any of them. */
const chooseListener = (incarnation: Incarnation | null, to: Address): Listener | undefined => {
  const candidates = candidatesFor(incarnation, to);
  if (incarnation === null || candidates.length < 2) return candidates[0];
  const { run, machine } = incarnation;
  const others = candidates.slice(1).map((_, index) => String(index + 2));
  return candidates[Number(run.chooseOutcome(`listener ${machine.name}`, ["1", ...others])) - 1];
};

/**
 * Finds the machine that listens on a Unix socket's path, among the hosts that share `from`'s disk.
 */
const machineListeningAt = (from: Machine, path: Address): Machine | null =>
  from.colocated().find(({ incarnation }) => listenerAt(incarnation, path) !== undefined) ?? null;

export const listen = (
  incarnation: Incarnation,
  at: Address,
  accept: Listener["accept"],
  given: BindOptions = {},
): Listener | NetErrorCode => {
  const { address, port } = at;
  const { reusePort = false, ipv6Only = false } = incarnation.run.compatibility.hasUndici
    ? given
    : {};
  const options = { reusePort, ipv6Only };
  const overlaps = (other: Listener): boolean =>
    !(reusePort && other.options.reusePort) &&
    (covers(other.at.address, other.options, address) ||
      covers(address, options, other.at.address));
  if (port === NO_PORT) {
    if (machineListeningAt(incarnation.machine, at) !== null) return "EADDRINUSE";
  } else if (machineAt(incarnation.machine, address) !== incarnation.machine)
    return "EADDRNOTAVAIL";
  else if (listenersOf(incarnation, port).some(overlaps)) return "EADDRINUSE";

  const bound = port === 0 ? { address, port: takeEphemeralPort(incarnation) } : at;
  return Object.assign(new Listener(incarnation, bound, accept), { options });
};

/** The IP address or path to which a process's connection goes. */
const destinationOf = (incarnation: Incarnation, to: Address): string => {
  const { port } = to;
  const address = isWildcard(to.address) ? LOOPBACK : to.address.replace(/^::ffff:/, "");
  if (!isLoopback(address) || listenerAt(incarnation, { address, port })) return address;
  const server = publicationOf(incarnation).forward?.(port);
  return server === undefined ? address : addressOf(server);
};

/** Checks the address to which a client binds before it connects. Returns null if it is free. */
export const bindClient = (incarnation: Incarnation, from: Address): NetErrorCode | null => {
  const { machine, run } = incarnation;
  if (machineAt(machine, from.address) !== machine) return "EADDRNOTAVAIL";
  if (from.port === 0) return null;
  const overlaps = ({ at, options }: Listener): boolean =>
    covers(at.address, options, from.address) || covers(from.address, {}, at.address);
  if (listenersOf(incarnation, from.port).some(overlaps)) return "EADDRINUSE";

  // Whether Linux lets a port serve again depends on TIME_WAIT, which is not simulated.
  const { requested } = incarnation.extension(createPortTable);
  const setting = "the limits on reusing a localPort";
  if (requested.has(from.port))
    run.assume({ kind: "ignored-setting", host: machine.name, setting }, "pass");
  requested.add(from.port);
  return null;
};

/**
 * Connects an endpoint. Calls back in a later step, unless the endpoint is closed by then.
 * @param from the address to which the client is bound. A wildcard and the port 0 leave the choice.
 */
export const connect = (
  client: Endpoint,
  to: Address,
  from: Address,
  done: (code: NetErrorCode | null) => void,
): void => {
  const { incarnation } = client;
  const { machine } = incarnation;
  const isPath = to.port === NO_PORT;
  const address = destinationOf(incarnation, to);
  const target = isPath ? machineListeningAt(machine, to) : machineAt(machine, address);
  const finishConnect = (code: NetErrorCode | null): void => {
    if (client.isOpen) client.runInAsyncScope(done, null, code);
  };

  if (target === null) {
    if (!isPath) warnOfUnknownHost(incarnation, to.address);
    const code = isPath ? "ENOENT" : "EHOSTUNREACH";
    return client.scheduleInPhase("pending", `cannot reach ${address}`, () => finishConnect(code));
  }

  if (isLoopback(from.address) && target !== machine)
    return client.scheduleInPhase("pending", `cannot reach ${address}`, () =>
      finishConnect("EINVAL"),
    );

  const medium = isPath ? "ipc" : "net";
  const link = new Link(machine, target, medium);
  client.link = link;
  const isConnecting = (): boolean => client.retransmit !== null;
  if (incarnation.run.hasApps)
    link.delayLimit = () => (isConnecting() ? APP_HANDSHAKE_DELAY : client.delayLimit);
  const routed = isLoopback(address) ? address : addressOf(machine);
  const source = isWildcard(from.address) ? routed : from.address;
  client.remote = { address, port: to.port };
  client.local = isPath
    ? to
    : { address: source, port: from.port || takeEphemeralPort(incarnation) };
  client.setTimer(SYN_TIMEOUT, "TCP times out", () => {
    if (!tryStopAtTimeout(incarnation.run, SYN_TIMEOUT)) finishConnect("ETIMEDOUT");
  });

  const deliver = (receiver: Incarnation | null): void => {
    // A client that has given up never completes the handshake.
    if (!client.isOpen) return;
    const listener = chooseListener(receiver, client.remote!);
    const returnLink = new Link(target, machine, medium);
    returnLink.delayLimit = link.delayLimit;
    const refuse = (): void => finishConnect("ECONNREFUSED");
    if (listener === undefined)
      returnLink.send({ label: () => "connection refused", deliver: refuse, isPrompt: true });
    else listener.runInAsyncScope(accept, null, listener, new Endpoint(receiver!), returnLink);
  };

  const accept = (listener: Listener, server: Endpoint, returnLink: Link): void => {
    const asSeenByServer = (at: Address): Address =>
      listener.at.address === "::" && !at.address.includes(":")
        ? { address: `::ffff:${at.address}`, port: at.port }
        : at;
    server.local = asSeenByServer(client.remote!);
    server.remote = asSeenByServer(client.local!);
    server.link = returnLink;
    server.peer = client;
    client.peer = server;
    client.session = listener.protocol?.() ?? null;

    // A listener that closes resets the connections that it has not accepted.
    const hasClosed = (): boolean =>
      !candidatesFor(server.incarnation, client.remote!).includes(listener);
    const completeAccept = (): void => {
      server.resetsOnClose = hasClosed();
      if (server.resetsOnClose) server.close(() => {});
      else if (server.isOpen) listener.runInAsyncScope(listener.accept, null, server);
      server.updateSilenceTimeout();
    };

    const acceptsLate =
      listener.protocol === null &&
      incarnation.run.chooseOtherOrder(`accept ${machine.name}>${target.name}`);
    const establish = (): void => {
      client.clearTimer();
      client.retransmit = null;
      client.exposeToIdleBreaks();
      if (acceptsLate && hasClosed()) return finishConnect("ECONNRESET");
      // If the search has chosen `acceptsLate`, the server accepts only now, after the client has
      // connected. Between machines, that takes one more message. Within one machine, the
      // connection is already in the listen backlog, so the server accepts when it next polls for
      // I/O.
      if (acceptsLate && link.isLocal)
        server.scheduleInPhase("poll", "accept", completeAccept, true);
      else if (acceptsLate && client.isOpen)
        link.send({ label: () => "accept", deliver: completeAccept });
      finishConnect(null);
      client.updateSilenceTimeout();
    };
    returnLink.send({
      label: () => "connected",
      segment: "SYN-ACK",
      deliver: establish,
      isPrompt: true,
    });
    if (!acceptsLate) completeAccept();
  };

  client.retransmit = () => {
    client.peer = null;
    link.send({
      label: () => `connect ${isPath ? address : `:${to.port}`}`,
      segment: "SYN",
      deliver,
    });
  };
  client.retransmit();
};
