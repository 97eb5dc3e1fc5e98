/**
 * The simulated `node:dgram`: Node's arguments, states and errors, on the ports of `datagrams.ts`.
 * Node's own class cannot be reused, since its constructor opens a real handle.
 */
import { AsyncResource } from "node:async_hooks";
import type { BindOptions, SocketOptions } from "node:dgram";
import { addAbortListener, EventEmitter } from "node:events";
import { type AddressInfo, isIP, isIPv4 } from "node:net";
import { refusingFunction } from "../builtins/refusing.ts";
import { deliverFromThreadPool } from "../builtins/thread-pool.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { LOOPBACK, portOf, resolveHostName, warnOfUnknownHost } from "./addresses.ts";
import { DatagramPort } from "./datagrams.ts";
import {
  type Address,
  bufferSizeError,
  datagramError,
  hostNotFoundError,
  nodeError,
} from "./errors.ts";

/** Linux's default size of a socket's buffers. The simulated ones never overflow. */
const BUFFER_SIZE = 212_992;

type Callback = (error?: Error | null, bytes?: number) => void;

interface Membership {
  readonly group: string;
  readonly source?: string;
  /** The address of a network interface. Only its form matters, since a host has one interface. */
  readonly via: string | undefined;
}

class DatagramSocket extends EventEmitter {
  static {
    for (const name of ["bindSync", "connectSync"])
      Reflect.set(this.prototype, name, refusingFunction(`node:dgram.Socket.${name}`));
  }

  readonly type: string;
  readonly #incarnation: Incarnation;
  readonly #options: SocketOptions;
  readonly #port: DatagramPort;
  #state: "unbound" | "binding" | "bound" | "closed" = "unbound";
  #isConnecting = false;
  /** The operations that wait until the socket is bound. */
  readonly #queue: (() => void)[] = [];
  readonly #bufferSizes = { recv: BUFFER_SIZE, send: BUFFER_SIZE };

  constructor(incarnation: Incarnation, type: unknown, listener: unknown) {
    super();
    const options = (typeof type === "object" && type !== null ? type : { type }) as SocketOptions;
    if (options.type !== "udp4" && options.type !== "udp6") {
      const message = "Bad socket type specified. Valid types are: udp4, udp6";
      throw nodeError("ERR_SOCKET_BAD_TYPE", message, TypeError);
    }
    for (const name of ["reusePort", "receiveBlockList", "sendBlockList"])
      if (Reflect.get(options, name))
        incarnation.refuse(
          unsupportedFeature(`the option ${name} of a UDP socket is not simulated`),
        );

    this.type = options.type;
    this.#incarnation = incarnation;
    this.#options = options;
    const scope = new AsyncResource("SimDatagram", { requireManualDestroy: true });
    const emit = (name: string, ...args: unknown[]) =>
      scope.runInAsyncScope(() => this.emit(name, ...args));
    this.#port = new DatagramPort(incarnation, {
      reusesAddress: Boolean(options.reuseAddr),
      isIpv6Only: Boolean(options.ipv6Only),
      onDatagram: (data, from) => {
        if (this.#state === "bound")
          emit("message", data, { ...this.#infoOf(from), size: data.length });
      },
      onRefused: () => emit("error", datagramError("recvmsg", "ECONNREFUSED")),
    });

    if (isCallback(listener)) this.on("message", listener);
    if (options.signal) addAbortListener(options.signal, () => void this[Symbol.asyncDispose]());
  }

  bind(...args: unknown[]): this {
    this.#assertOpen();
    if (this.#state !== "unbound")
      throw nodeError("ERR_SOCKET_ALREADY_BOUND", "Socket is already bound");
    const [first, second] = args.filter((argument) => !isCallback(argument));
    const isOptions = typeof first === "object" && first !== null;
    const options = (isOptions ? first : { port: first, address: second }) as BindOptions;
    if (options.fd !== undefined)
      this.#incarnation.refuse(unsupportedFeature("binding to a file descriptor is not simulated"));

    const callback = args.find(isCallback);
    if (callback) this.once("listening", callback);
    this.#state = "binding";
    this.#lookUp(options.address || this.#wildcard, (failure, address) => {
      const local = { address, port: Number(options.port) & 0xffff };
      const error = failure ?? this.#attempt("bind", local, (at) => this.#port.bind(at));
      this.#state = error ? "unbound" : "bound";
      const queued = this.#queue.splice(0);
      if (error) {
        if (callback) this.off("listening", callback);
        return void this.emit("error", error);
      }
      const { recvBufferSize, sendBufferSize } = this.#options;
      if (recvBufferSize) this.setRecvBufferSize(recvBufferSize);
      if (sendBufferSize) this.setSendBufferSize(sendBufferSize);
      this.emit("listening");
      for (const operation of queued) operation();
    });
    return this;
  }

  connect(given: unknown, ...rest: unknown[]): void {
    const port = remotePortOf(given);
    const host = this.#hostOf(rest[0]);
    if (this.#isConnecting || this.#port.peer !== null) throw alreadyConnected();

    const callback = rest.find(isCallback);
    if (callback) this.once("connect", callback);
    const finish = (failure: Error | null, address: string): void => {
      const error =
        failure ?? this.#attempt("connect", { address, port }, (to) => this.#port.connect(to));
      this.#isConnecting = false;
      if (error === null) return process.nextTick(() => this.emit("connect"));
      if (callback) this.off("connect", callback);
      this.#fail(error, callback);
    };
    this.#isConnecting = true;
    this.#whenBound(() => this.#lookUp(host, finish));
  }

  disconnect(): void {
    if (this.#port.peer === null) throw notConnected();
    this.#port.peer = null;
  }

  /** Takes `(message[, offset, length][, port][, address][, callback])`. */
  send(message: unknown, ...rest: unknown[]): void {
    const { peer } = this.#port;
    const callback = rest.find(isCallback);
    const args = rest.filter((argument) => !isCallback(argument));
    const hasRange = peer === null ? Boolean(args[2] || args[3]) : typeof args[1] === "number";
    const chunks = hasRange ? [sliceOf(message, args[0], args[1])] : [message].flat().map(bytesOf);
    const transmit = (to: Address): void => {
      const data = Buffer.concat(chunks);
      const error = this.#attempt("send", to, (target) => this.#port.send(data, target));
      // Node reports the system's error to the callback only.
      if (callback) process.nextTick(() => (error ? callback(error) : callback(null, data.length)));
    };

    if (peer !== null) {
      if (args[2] || args[3]) throw alreadyConnected();
      return this.#whenBound(() => transmit(this.#infoOf(peer)));
    }
    const port = remotePortOf(args[hasRange ? 2 : 0]);
    const host = this.#hostOf(args[hasRange ? 3 : 1]);
    this.#whenBound(() =>
      this.#lookUp(host, (error, address) =>
        error ? this.#fail(error, callback) : transmit({ address, port }),
      ),
    );
  }

  sendto(message: unknown, ...rest: unknown[]): void {
    this.send(message, ...rest);
  }

  close(callback?: unknown): this {
    if (isCallback(callback)) this.on("close", callback);
    if (this.#queue.length > 0) {
      this.#queue.push(() => this.close());
      return this;
    }

    this.#assertOpen();
    this.#state = "closed";
    this.#port.close();
    process.nextTick(() => this.emit("close"));
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#state !== "closed") await new Promise((resolve) => this.close(resolve));
  }

  address(): AddressInfo {
    const { local, peer } = this.#createdPort("getsockname");
    if (local === null) return this.#infoOf({ address: this.#wildcard, port: 0 });
    return this.#infoOf(peer === null ? local : this.#port.sourceFor(peer));
  }

  remoteAddress(): AddressInfo {
    this.#assertOpen();
    if (this.#port.peer === null) throw notConnected();
    return this.#infoOf(this.#port.peer);
  }

  setBroadcast(flag: unknown): void {
    this.#createdPort("setBroadcast").mayBroadcast = Boolean(flag);
  }

  setTTL(ttl: number): number {
    assertTtl("setTTL", ttl, 1);
    this.#createdPort("setTTL");
    return ttl;
  }

  setMulticastTTL(ttl: number): number {
    assertTtl("setMulticastTTL", ttl, 0);
    this.#createdPort("setMulticastTTL").multicastTtl = ttl;
    return ttl;
  }

  setMulticastLoopback(flag: unknown): unknown {
    this.#createdPort("setMulticastLoopback").loopsMulticast = Boolean(flag);
    return flag;
  }

  /** Changes nothing, since a host has one interface. */
  setMulticastInterface(): void {
    this.#createdPort("setMulticastInterface");
  }

  addMembership(group: string, via?: string): void {
    this.#changeMembership("addMembership", "join", { group, via });
  }

  dropMembership(group: string, via?: string): void {
    this.#changeMembership("dropMembership", "leave", { group, via });
  }

  addSourceSpecificMembership(source: string, group: string, via?: string): void {
    this.#changeSources("addSourceSpecificMembership", "join", { group, source, via });
  }

  dropSourceSpecificMembership(source: string, group: string, via?: string): void {
    this.#changeSources("dropSourceSpecificMembership", "leave", { group, source, via });
  }

  setRecvBufferSize(size: number): void {
    this.#bufferSize("recv", size);
  }

  setSendBufferSize(size: number): void {
    this.#bufferSize("send", size);
  }

  getRecvBufferSize(): number {
    return this.#bufferSize("recv", 0);
  }

  getSendBufferSize(): number {
    return this.#bufferSize("send", 0);
  }

  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  /** Does nothing, since a simulated process never exits for being idle. */
  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  #assertOpen(): void {
    if (this.#state === "closed") throw nodeError("ERR_SOCKET_DGRAM_NOT_RUNNING", "Not running");
  }

  #createdPort(syscall: string): DatagramPort {
    this.#assertOpen();
    if (!this.#port.isCreated) throw datagramError(syscall, "EBADF");
    return this.#port;
  }

  /** Sets the size of a buffer, which Linux doubles, and returns it. The size 0 only reads it. */
  #bufferSize(buffer: "recv" | "send", size: number): number {
    if (size >>> 0 !== size) {
      const message = "Buffer size must be a positive integer";
      throw nodeError("ERR_SOCKET_BAD_BUFFER_SIZE", message, TypeError);
    }
    if (this.#state === "closed")
      throw new TypeError("Cannot read properties of null (reading 'bufferSize')");
    const syscall = `uv_${buffer}_buffer_size`;
    if (size >= 2 ** 31) throw bufferSizeError(syscall, "EINVAL");
    if (!this.#port.isCreated) throw bufferSizeError(syscall, "EBADF");

    if (size > 0) this.#bufferSizes[buffer] = 2 * size;
    return this.#bufferSizes[buffer];
  }

  #whenBound(operation: () => void): void {
    this.#assertOpen();
    if (this.#state === "unbound") this.bind();
    if (this.#state === "bound") operation();
    else this.#queue.push(operation);
  }

  #changeSources(syscall: string, change: "join" | "leave", membership: Membership): void {
    const { group, source } = membership;
    this.#assertOpen();
    if (typeof source !== "string") throw wrongType("sourceAddress", "of type string");
    if (typeof group !== "string") throw wrongType("groupAddress", "of type string");
    if (isIP(group) === 0 || isIP(source) !== isIP(group)) throw datagramError(syscall, "EINVAL");
    this.#changeMembership(syscall, change, membership);
  }

  /**
   * On an unbound socket, this takes a free port, even if the change then fails. Node does not
   * notice: the socket does not listen, and its next `bind`, `send` or `connect` fails.
   */
  #changeMembership(syscall: string, change: "join" | "leave", membership: Membership): void {
    const { group, source, via } = membership;
    this.#assertOpen();
    if (!group)
      throw nodeError(
        "ERR_MISSING_ARGS",
        'The "multicastAddress" argument must be specified',
        TypeError,
      );
    if (isIP(group) === 0) throw datagramError(syscall, "EINVAL");

    const isValidInterface = typeof via !== "string" || isIP(via) === isIP(group);
    const code =
      this.#port.bindImplicitly(this.#wildcard) ??
      (isValidInterface
        ? this.#port[change](group.toLowerCase(), source?.toLowerCase())
        : "EINVAL");
    if (code !== null) throw datagramError(syscall, code);
  }

  get #wildcard(): string {
    return this.type === "udp4" ? "0.0.0.0" : "::";
  }

  #hostOf(given: unknown): string {
    if (!given || isCallback(given)) return this.type === "udp4" ? LOOPBACK : "::1";
    if (typeof given !== "string") throw wrongType("address", "of type string");
    return given;
  }

  /** Resolves a name in the socket's address family. The answer is dropped if the socket closes. */
  #lookUp(host: string, then: (error: Error | null, address: string) => void): void {
    const answer: typeof then = (error, address) => {
      if (this.#state !== "closed") then(error ?? null, address);
    };
    const { lookup } = this.#options;
    if (lookup) return lookup(host, (this.type === "udp4" ? 4 : 6) as never, answer);
    if (isIP(host) !== 0) return process.nextTick(() => answer(null, host));

    const address = resolveHostName(this.#incarnation.run, host);
    if (address === null) warnOfUnknownHost(this.#incarnation, host);
    deliverFromThreadPool(this.#incarnation, `DNS answers for ${host}`, () => {
      if (address === null) answer(hostNotFoundError(host), host);
      else if (this.type === "udp4") answer(null, address);
      else answer(null, address === LOOPBACK ? "::1" : `::ffff:${address}`);
    });
  }

  /** Makes a system call with an address of the socket's family, and returns its error or null. */
  #attempt(syscall: string, at: Address, call: DatagramPort["bind"]): Error | null {
    const address = at.address.toLowerCase().replace(/^::ffff:(?=\d+\.)|%.*/g, "");
    const code =
      this.type === `udp${isIP(at.address)}` ? call({ address, port: at.port }) : "EINVAL";
    return code && datagramError(syscall, code, at);
  }

  #fail(error: Error, callback: Callback | undefined): void {
    process.nextTick(() => (callback ? callback(error) : this.emit("error", error)));
  }

  #infoOf({ address, port }: Address): AddressInfo {
    if (this.type === "udp4") return { address, family: "IPv4", port };
    return { address: isIPv4(address) ? `::ffff:${address}` : address, family: "IPv6", port };
  }
}

const isCallback = (value: unknown): value is Callback => typeof value === "function";

const alreadyConnected = () => nodeError("ERR_SOCKET_DGRAM_IS_CONNECTED", "Already connected");

const notConnected = () => nodeError("ERR_SOCKET_DGRAM_NOT_CONNECTED", "Not connected");

const wrongType = (name: string, expected: string): Error =>
  nodeError("ERR_INVALID_ARG_TYPE", `The "${name}" argument must be ${expected}.`, TypeError);

const assertTtl = (syscall: string, ttl: unknown, least: number): void => {
  if (typeof ttl !== "number") throw wrongType("ttl", "of type number");
  if (ttl < least || ttl > 255) throw datagramError(syscall, "EINVAL");
};

const remotePortOf = (given: unknown): number => {
  const port = portOf(given);
  if (port > 0) return port;
  throw nodeError("ERR_SOCKET_BAD_PORT", "Port should be > 0 and < 65536.", RangeError);
};

/** Views a chunk without copying it: as in Node, a change before the datagram leaves is sent too. */
const bytesOf = (chunk: unknown): Buffer => {
  if (typeof chunk === "string") return Buffer.from(chunk);
  if (ArrayBuffer.isView(chunk))
    return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  throw wrongType("buffer", "of type string or an instance of Buffer, TypedArray, or DataView");
};

const sliceOf = (message: unknown, offset: unknown, length: unknown): Buffer => {
  const bytes = bytesOf(message);
  const start = Number(offset) >>> 0;
  const end = start + (Number(length) >>> 0);
  if (end <= bytes.length) return bytes.subarray(start, end);
  const text = `"${start > bytes.length ? "offset" : "length"}" is outside of buffer bounds`;
  throw nodeError("ERR_BUFFER_OUT_OF_BOUNDS", text, RangeError);
};

export const dgramModule = (incarnation: Incarnation): object => {
  class Socket extends DatagramSocket {
    constructor(type: unknown, listener: unknown) {
      super(incarnation, type, listener);
    }
  }
  return { Socket, createSocket: (type: unknown, listener: unknown) => new Socket(type, listener) };
};
