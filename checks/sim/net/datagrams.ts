/**
 * The operating system's part of UDP, as on Linux: bound ports, multicast groups, and the routing of
 * datagrams. All hosts share the network 10.0.0.0/8. Each copy of a broadcast travels on its own, so
 * it may be lost or delayed for one receiver only.
 */
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import { sendMessage } from "../kernel/messages.ts";
import {
  addressOf,
  isLoopback,
  isWildcard,
  LOOPBACK,
  machineAt,
  warnOfUnknownHost,
} from "./addresses.ts";
import type { Address, NetErrorCode } from "./errors.ts";
import { describeBytes } from "./labels.ts";

const MAX_PAYLOAD = 65_507;
const EPHEMERAL_PORTS = { first: 32_768, count: 28_232 };

const isMulticast = (address: string): boolean =>
  /^(?:22[4-9]\.|23\d\.|ff[\da-f]{2}:)/i.test(address);

const isBroadcast = (address: string): boolean => /^(?:255|10)\.255\.255\.255$/.test(address);

const createPorts = () => ({ bound: new Set<DatagramPort>(), assigned: 0 });

interface PortOwner {
  readonly reusesAddress: boolean;
  readonly isIpv6Only: boolean;
  readonly onDatagram: (data: Buffer, from: Address) => void;
  /** Called when a connected port learns that nobody listens at its peer's address. */
  readonly onRefused: () => void;
}

/** One UDP socket. IPv4 addresses have their plain form here, even for an IPv6 socket. */
export class DatagramPort {
  local: Address | null = null;
  peer: Address | null = null;
  mayBroadcast = false;
  loopsMulticast = true;
  multicastTtl = 1;
  /** Whether the system's socket exists. Node creates it at the first bind, even if that fails. */
  isCreated = false;
  /** The sources that each joined group admits. A group without any admits all sources. */
  readonly #groups = new Map<string, Set<string>>();
  #reusesAddress: boolean;
  readonly #incarnation: Incarnation;
  readonly #owner: PortOwner;

  constructor(incarnation: Incarnation, owner: PortOwner) {
    this.#incarnation = incarnation;
    this.#owner = owner;
    this.#reusesAddress = owner.reusesAddress;
  }

  /** Binds to an address, where port 0 stands for any free port. Returns the error, if any. */
  bind({ address, port }: Address): NetErrorCode | null {
    const { machine, number } = this.#incarnation;
    this.isCreated = true;
    if (machineAt(machine, address) !== machine && !isMulticast(address) && !isBroadcast(address))
      return "EADDRNOTAVAIL";
    if (this.local !== null) return "EINVAL";

    const ports = this.#incarnation.extension(createPorts);
    const usersOf = (wanted: number) =>
      [...ports.bound].filter(({ local }) => local!.port === wanted);
    const { first, count } = EPHEMERAL_PORTS;
    for (let tries = 0; port === 0; tries++) {
      if (tries === count) return "EADDRINUSE";
      // A restarted process gets other ports, so late replies to its predecessor miss it.
      const candidate = first + ((1_000 * number + ports.assigned++) % count);
      if (usersOf(candidate).length === 0) port = candidate;
    }

    const conflicts = (other: DatagramPort) =>
      !(other.#reusesAddress && this.#reusesAddress) &&
      (other.#covers(other.local!.address, address) || this.#covers(address, other.local!.address));
    if (usersOf(port).some(conflicts)) return "EADDRINUSE";

    this.local = { address, port };
    ports.bound.add(this);
    return null;
  }

  /** Binds a socket that does not exist yet to any free port, as libuv does before it joins a group. */
  bindImplicitly(wildcard: string): NetErrorCode | null {
    if (this.isCreated) return null;
    this.#reusesAddress = true;
    return this.bind({ address: wildcard, port: 0 });
  }

  /** Joins a group, for one source or for all. Returns the error, if any. */
  join(group: string, source?: string): NetErrorCode | null {
    if (!isMulticast(group)) return "EINVAL";
    if (source === undefined && this.#groups.has(group)) return "EADDRINUSE";

    const sources = this.#groups.getOrInsertComputed(group, () => new Set<string>());
    if (source === undefined) return null;
    if (sources.has(source)) return "EADDRNOTAVAIL";
    sources.add(source);
    return null;
  }

  /** Leaves a group, or drops one of its sources. Returns the error, if any. */
  leave(group: string, source?: string): NetErrorCode | null {
    if (source === undefined) return this.#groups.delete(group) ? null : "EADDRNOTAVAIL";

    const sources = this.#groups.get(group);
    if (sources === undefined) return "EINVAL";
    if (!sources.delete(source)) return "EADDRNOTAVAIL";
    if (sources.size === 0) this.#groups.delete(group);
    return null;
  }

  close(): void {
    this.#incarnation.extension(createPorts).bound.delete(this);
  }

  /** Sets the only address with which this port exchanges datagrams. Returns the error, if any. */
  connect(peer: Address): NetErrorCode | null {
    if (isBroadcast(peer.address) && !this.mayBroadcast) return "EACCES";
    this.peer = destinationOf(peer);
    return null;
  }

  /** The address from which a datagram to `to` comes. */
  sourceFor(to: Address): Address {
    const { address, port } = this.local!;
    if (!isWildcard(address) && !isMulticast(address) && !isBroadcast(address))
      return { address, port };
    if (!isLoopback(to.address)) return { address: addressOf(this.#incarnation.machine), port };
    return { address: to.address === "::1" ? "::1" : LOOPBACK, port };
  }

  /** Sends a datagram, whose bytes the caller must not change. Returns the error, if any. */
  send(data: Buffer, target: Address): NetErrorCode | null {
    const { run, machine, isAlive } = this.#incarnation;
    const to = destinationOf(target);
    const from = this.sourceFor(to);
    if (data.length > MAX_PAYLOAD) return "EMSGSIZE";
    if (isBroadcast(to.address) && !this.mayBroadcast) return "EACCES";
    if (!isAlive) return null;

    const isUnicast = !isMulticast(to.address) && !isBroadcast(to.address);
    const staysLocal = isLoopback(from.address);
    if (isUnicast && staysLocal && machineAt(machine, to.address) !== machine) return "EINVAL";

    run.mixData(data);
    for (const receiver of this.#machinesAt(to.address)) {
      if (staysLocal && receiver !== machine) continue;
      const deliver = (process: Incarnation | null): void => {
        const ports = process === null ? [] : DatagramPort.#receivers(process, from, to, isUnicast);
        for (const port of ports) if (port.#isOpen) port.#owner.onDatagram(Buffer.from(data), from);
        if (ports.length === 0 && isUnicast) this.#refuse(receiver, to);
      };
      const packet = { label: () => describeBytes(data), deliver, sharesPoll: () => true };
      sendMessage(machine, receiver, packet, receiver === machine ? "reliable" : "unreliable");
    }
    return null;
  }

  get #isOpen(): boolean {
    return this.#incarnation.isAlive && this.#incarnation.extension(createPorts).bound.has(this);
  }

  /** Whether this port, if it is bound to `local`, receives what is sent to `address`. */
  #covers(local: string, address: string): boolean {
    if (!isWildcard(local)) return local === address;
    return address.includes(":") ? local === "::" : local !== "::" || !this.#owner.isIpv6Only;
  }

  #machinesAt(address: string): readonly Machine[] {
    const { run, machine } = this.#incarnation;
    const hosts = [...run.machines.values()].filter(({ main }) => main !== null);
    if (isBroadcast(address)) return hosts;
    if (isMulticast(address))
      return hosts.filter((host) =>
        host === machine ? this.loopsMulticast : this.multicastTtl > 0,
      );

    const receiver = machineAt(machine, address);
    if (receiver === null) warnOfUnknownHost(this.#incarnation, address);
    return receiver === null ? [] : [receiver];
  }

  /** Returns the ICMP error "port unreachable", which only a connected socket notices. */
  #refuse(receiver: Machine, to: Address): void {
    const notices = () => this.#isOpen && this.peer !== null && isSameAddress(this.peer, to);
    if (!notices()) return;
    const deliver = (): void => {
      if (notices()) this.#owner.onRefused();
    };
    const label = () => `port ${to.port} is unreachable`;
    sendMessage(receiver, this.#incarnation.machine, { label, deliver }, "unreliable");
  }

  static #receivers(process: Incarnation, from: Address, to: Address, isUnicast: boolean) {
    const bound = [...process.extension(createPorts).bound];
    const admitsSource = (port: DatagramPort): boolean => {
      const sources = port.#groups.get(to.address);
      return sources === undefined || sources.size === 0 || sources.has(from.address);
    };
    const hasJoined = (port: DatagramPort) => port.#groups.has(to.address) && admitsSource(port);
    // Once one socket has joined a group, Linux delivers to all sockets at the port.
    if (isMulticast(to.address) && !bound.some(hasJoined)) return [];

    const ports = bound.filter(
      (port) =>
        port.local!.port === to.port &&
        port.#covers(port.local!.address, to.address) &&
        admitsSource(port) &&
        isSameAddress(port.peer ?? from, from),
    );
    // A unicast goes to the most specific socket, and among equals to the latest.
    const rankOf = ({ local, peer }: DatagramPort) =>
      peer ? 2 : isWildcard(local!.address) ? 0 : 1;
    return isUnicast ? ports.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(-1) : ports;
  }
}

const isSameAddress = (a: Address, b: Address): boolean =>
  a.address === b.address && a.port === b.port;

/** As a destination, a wildcard stands for the loopback address. */
const destinationOf = ({ address, port }: Address): Address => {
  if (!isWildcard(address)) return { address, port };
  return { address: address === "::" ? "::1" : LOOPBACK, port };
};
