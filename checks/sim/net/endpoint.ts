/**
 * One end of a simulated TCP connection: the state that an operating system would keep. Two
 * endpoints exchange segments over two `Link`s, which are ordered and lose nothing, so no sequence
 * numbers are needed. Only what programs can observe is modelled: segment boundaries, backpressure,
 * FIN, RST, and the timeouts for a silent peer.
 *
 * An endpoint is also the `_handle` of a `net.Socket`, so members such as `readStart` and
 * `getsockname` have the names that Node uses.
 */
import { AsyncResource } from "node:async_hooks";
import { withConnection } from "../../results/session-labels.ts";
import type { LoopPhase } from "../kernel/event-loop.ts";
import { faultsOf } from "../kernel/faults.ts";
import { idleConnectionsOf } from "../kernel/idle-connections.ts";
import { type Link, type Packet, watchPartitions } from "../kernel/link.ts";
import type { Death, Incarnation, SimEvent } from "../kernel/interfaces.ts";
import type { Origin } from "../kernel/log.ts";
import { SOCKET_RESOURCE } from "../kernel/request-context.ts";
import { TICK } from "../kernel/time.ts";
import { MERGE_ALL, chooseCuts, chooseReplyCut, offsetOfCut } from "./cuts.ts";
import { type Address, type NetErrorCode, NO_PORT, streamError } from "./errors.ts";
import { describeBytes } from "./labels.ts";

/**
 * TCP window sizes: how many bytes may be sent but unread before a write must wait. `usual` is the
 * default. The search may instead choose the smaller `network` for a connection between machines,
 * or `local` for a connection within one machine.
 */
const WINDOW = { usual: 1 << 20, network: 1 << 16, local: 3 << 16 };

/** Linux retransmits unacknowledged data for this many ms. */
const RETRANSMISSION_TIMEOUT = 924_600;
/** How long keep-alive probes go unanswered before TCP gives up: Node sets ten, one a second. */
const KEEP_ALIVE_PROBING_MS = 10_000;

/** The consumer of the data and errors that a TCP endpoint receives, usually a `net.Socket`. */
export interface EndpointReader {
  /** The ms of silence before the first keep-alive probe; 0 without keep-alive. */
  readonly keepAlive: number;
  /** The maximum number of bytes that the next `read` accepts. */
  readonly capacity: number;
  /** Receives a chunk, or null at the end of the stream. Returns false to pause reading. */
  readonly read: (chunk: Buffer | null) => boolean;
  /**
   * Called when a write that waits for room in the TCP window makes progress, so that the socket
   * restarts its idle timeout.
   */
  readonly touch: () => void;
  readonly fail: (error: Error) => void;
}

type Done = (error?: Error) => void;

interface Segment {
  bytes: Buffer;
  /** Whether all later writes are appended to this segment while it is in flight. */
  mergesLaterWrites?: boolean;
}

/**
 * Creates the set of a process's open endpoints, which are notified of its death and of partitions.
 */
const endpointsOf = (incarnation: Incarnation): Set<Endpoint> => {
  const endpoints = new Set<Endpoint>();
  incarnation.onDeath.add((death) => {
    for (const endpoint of endpoints) endpoint.abandon(death);
  });
  watchPartitions(incarnation.run, () => {
    for (const endpoint of endpoints) endpoint.updateSilenceTimeout();
  });
  return endpoints;
};

/** Writes an address into `out` as Node's native `getsockname` does, and returns 0 for success. */
export const fillAddressInfo = (socketAddress: Address | null, out: object): number => {
  if (socketAddress === null || socketAddress.port === NO_PORT) return 0;
  const { address, port } = socketAddress;
  Object.assign(out, { address, family: address.includes(":") ? "IPv6" : "IPv4", port });
  return 0;
};

/**
 * One end of a TCP connection. It extends `AsyncResource`, so that socket events run in the
 * `AsyncLocalStorage` context in which the connection was opened.
 */
export class Endpoint extends AsyncResource {
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  /** Whether `close` sends RST. */
  resetsOnClose = false;
  isOpen = true;
  /** Sends the SYN again; null once the connection is established. */
  retransmit: (() => void) | null = null;
  local: Address | null = null;
  remote: Address | null = null;
  reader: EndpointReader | null = null;
  peer: Endpoint | null = null;
  /** The link that carries segments from this endpoint to its peer. */
  link: Link | null = null;
  /** With `w.app`, the longest delay in ms that the search tries on this client's connection. */
  delayLimit = Infinity;
  /**
   * Labels this endpoint's writes for the trace. It is set only if the peer is a real server, such
   * as PostgreSQL. Such writes are never split or merged, since that server's parser is not under
   * test.
   */
  session: { readonly connection: number; readonly describe: (bytes: Buffer) => string } | null =
    null;
  readonly incarnation: Incarnation;
  /** The data that has arrived, but that the socket has not read yet. */
  readonly #inbox: Buffer[] = [];
  /** The segment that this endpoint sent last; null once it has arrived. */
  #latestSegment: Segment | null = null;
  /** Bytes that were sent, and that the peer has not read. */
  #outstanding = 0;
  #window = WINDOW.usual;
  /** The rest of a write that waits for room in the TCP window, with the write's callback. */
  #stalled: { readonly rest: Buffer; readonly done: Done } | null = null;
  /** The event loop's `position` at the latest read, to detect a second read in one poll phase. */
  #lastReadPosition = -1;
  #isUpdatingWindow = false;
  #hasSentFin = false;
  #fin: "none" | "received" | "read" = "none";
  /** Why the connection is broken. The next read or write reports it. */
  #error: NetErrorCode | null = null;
  #timer: SimEvent | null = null;
  /**
   * How this endpoint will find out that its peer is unreachable: unacknowledged data times out,
   * keep-alive probes are lost in a partition, or a probe reaches a peer that has dropped the
   * connection. It is null if the peer is reachable, or if nothing would reveal the silence.
   */
  #detection: "retransmission" | "lost probes" | "probe" | null = null;
  /**
   * Whether this end has dropped the connection without FIN or RST, after a power loss or timeout.
   */
  #isLost = false;

  constructor(incarnation: Incarnation) {
    super(SOCKET_RESOURCE, { requireManualDestroy: true });
    this.incarnation = incarnation;
    if (incarnation.isAlive) incarnation.extension(endpointsOf).add(this);
    else this.isOpen = false;
  }

  getAsyncId(): number {
    return this.asyncId();
  }

  getsockname(out: object): number {
    return fillAddressInfo(this.local, out);
  }

  getpeername(out: object): number {
    return fillAddressInfo(this.remote, out);
  }

  readStart(): number {
    this.reading = true;
    if (this.#inbox.length > 0 || this.#fin === "received" || this.#error !== null)
      this.#scheduleRead(false);
    return 0;
  }

  readStop(): number {
    this.reading = false;
    return 0;
  }

  /**
   * Sends bytes, and calls `done` once all fit into the TCP window. As in libuv, bytes that do not
   * fit yet are not copied, but read from the caller's buffer later.
   */
  write(bytes: Buffer, done: Done): void {
    this.bytesWritten += bytes.length;
    this.#write(bytes, done);
  }

  /**
   * Sends a real server's reply, even if the TCP window is full. The search may split it in two.
   * Returns false if the connection is gone.
   */
  push(bytes: Buffer, label: () => string): boolean {
    if (!this.isOpen || this.#error !== null) return false;
    this.#outstanding += bytes.length;

    const cut = chooseReplyCut(this.link!, bytes);
    if (cut !== null) this.#send(bytes.subarray(0, cut), () => `${label()} (its first part)`);
    this.#send(cut === null ? bytes : bytes.subarray(cut), label);
    this.updateSilenceTimeout(true);
    return true;
  }

  /** Lets the fault `disconnect` break this client's established connection while it is idle. */
  exposeToIdleBreaks(): void {
    const ends = [this.peer!, this];
    idleConnectionsOf(this.incarnation.run).add({
      link: this.link!,
      state: () => {
        if (ends.some((end) => !end.isOpen || end.#error !== null)) return "ended";
        return ends.every((end) => end.#isQuiet()) ? "idle" : "busy";
      },
      // The resets come from the network. Unless the search delays one, both arrive at once.
      reset: () => {
        for (const end of ends) end.peer!.#sendReset(0);
      },
    });
  }

  /** Whether a socket has taken this end, and neither its data nor its FIN is in flight. */
  #isQuiet(): boolean {
    const isFinInFlight = this.#hasSentFin && this.peer!.#fin === "none";
    return this.reader !== null && this.#latestSegment === null && !isFinInFlight;
  }

  shutdown(): void {
    if (this.#hasSentFin || this.#error !== null || !this.isOpen) return;
    this.#hasSentFin = true;

    const receive = (peer: Endpoint): void => {
      peer.#fin = "received";
      peer.#passToReader(hangsUp());
    };
    // Whether the peer may read the end of the stream right after the last data, without waiting
    // for the event loop's next poll phase. That needs Linux to report a hang-up, which it does
    // once both ends have sent FIN, or a Unix socket is closed.
    const hangsUp = (): boolean =>
      this.peer!.#hasSentFin || (!this.isOpen && this.local?.port === NO_PORT);
    this.#sendControlSegment("FIN", receive, { sharesPoll: hangsUp });
    this.updateSilenceTimeout(true);
  }

  close(onClosed: () => void): void {
    const stalled = this.#stalled;
    const { run, machine } = this.incarnation;
    const mayReset = this.isOpen && this.#mayHaveUnread() && !this.peer!.link!.isCut;
    this.#close(this.resetsOnClose || (mayReset && run.chooseOtherOrder(`reset ${machine.name}`)));

    this.scheduleInPhase("close", "socket closes", () => {
      stalled?.done();
      onClosed();
    });
  }

  /** Closes the endpoint of a process that has died. */
  abandon(death: Death): void {
    const { run, machine } = this.incarnation;
    if (death === "power-loss") {
      this.#error = "ECONNRESET";
      this.#dropSilently();
    }
    const point = `close ${machine.name}`;
    this.#close(this.#mayHaveUnread() && run.chooseOutcome(point, ["FIN", "RST"]) === "RST");
  }

  /**
   * Whether closing this socket now could send RST instead of FIN, as TCP does if there is unread
   * data. True if data from the peer is in flight, since on a real network it might have just
   * arrived.
   */
  #mayHaveUnread(): boolean {
    return this.#error === null && this.peer !== null && this.peer.#latestSegment !== null;
  }

  /**
   * Runs a callback, in this endpoint's async context, when the event loop next reaches `phase`.
   * @param continues whether it may still run in the current phase.
   */
  scheduleInPhase(phase: LoopPhase, label: string, callback: () => void, continues = false): void {
    const run = (): void => this.runInAsyncScope(callback);
    this.incarnation.schedule(TICK, {
      kind: "immediate",
      phase,
      continues,
      label: () => label,
      run,
    });
  }

  /** Starts a TCP timer. An endpoint has only one timer, so this cancels the previous timer. */
  setTimer(delay: number, label: string, run: () => void): void {
    this.clearTimer();
    this.#timer = this.incarnation.setTimer(delay, () => label, run);
  }

  clearTimer(): void {
    if (this.#timer !== null) this.#timer.isCancelled = true;
    this.#timer = null;
  }

  /**
   * Starts the TCP timeout (retransmission or keep-alive) if the peer has become unreachable, and
   * cancels it if the peer is reachable again. Call it after sending, and when reachability
   * changes. While the peer is reachable, probes and acknowledgements are not simulated, since
   * programs cannot observe them.
   */
  updateSilenceTimeout(hasSent = false): void {
    const { peer, link } = this;
    if (peer === null || this.reader === null || !this.isOpen || this.#error !== null) return;
    if (this.retransmit !== null) return peer.#isLost ? this.retransmit() : undefined;

    const isCut = link!.isCut || peer.link!.isCut;
    const previousDetection = this.#detection;
    if (!isCut && !peer.#isLost) this.#detection = null;
    else if (hasSent || this.#latestSegment !== null || this.#stalled !== null)
      this.#detection = "retransmission";
    else if (previousDetection !== "retransmission" && this.reader.keepAlive > 0)
      this.#detection = isCut ? "lost probes" : "probe";

    if (this.#detection !== previousDetection) this.#restartSilenceTimer();
    if (peer.#isLost && this.#stalled !== null) this.#sendControlSegment("window probe", () => {});
  }

  #restartSilenceTimer(): void {
    const { keepAlive } = this.reader!;
    const giveUpAfter = (delay: number): void =>
      this.setTimer(delay, "TCP times out", () => {
        this.#dropSilently();
        this.runInAsyncScope(() => this.#failConnection("ETIMEDOUT"));
      });

    if (this.#detection === null) this.clearTimer();
    else if (this.#detection === "retransmission") giveUpAfter(RETRANSMISSION_TIMEOUT);
    else if (this.#detection === "lost probes") giveUpAfter(keepAlive + KEEP_ALIVE_PROBING_MS);
    else
      this.setTimer(keepAlive, "TCP keep-alive is due", () => {
        this.#sendControlSegment("keep-alive probe", () => {});
        giveUpAfter(KEEP_ALIVE_PROBING_MS);
      });
  }

  #dropSilently(): void {
    this.#isLost = true;
    this.link?.clear();
    this.peer?.updateSilenceTimeout();
  }

  #sendReset(latency?: number): void {
    const { peer } = this;
    if (peer === null || peer.#error !== null) return;
    const fail = (): void => peer.#failConnection(peer.#fin === "none" ? "ECONNRESET" : "EPIPE");
    this.#sendControlSegment("RST", fail, latency === undefined ? {} : { latency });
  }

  #close(resets: boolean): void {
    if (!this.isOpen) return;
    if (this.#error === null && (resets || this.#inbox.length > 0)) this.#sendReset();
    else this.shutdown();

    this.isOpen = false;
    this.#stalled = null;
    this.clearTimer();
    this.incarnation.extension(endpointsOf).delete(this);
  }

  /** Sends a segment without data, unless the peer is closed and would ignore it. */
  #sendControlSegment(
    kind: "FIN" | "RST" | "window probe" | "window update" | "keep-alive probe",
    handle: (peer: Endpoint) => void,
    timing: Pick<Packet, "sharesPoll" | "latency"> = {},
  ): void {
    const { peer } = this;
    if (peer === null || !(peer.isOpen || peer.#isLost)) return;
    const deliver = (): void => {
      if (peer.#isLost) peer.#sendReset();
      else if (peer.isOpen && peer.#error === null) peer.runInAsyncScope(handle, null, peer);
    };
    const segment = kind === "FIN" ? kind : undefined;
    this.link!.send({ label: () => kind, segment, deliver, ...timing });
  }

  #write(bytes: Buffer, done: Done): void {
    if (!this.isOpen) return;
    if (this.#error !== null) return done(streamError("write", this.#error));

    const { run, machine } = this.incarnation;
    const before = this.#outstanding;
    const after = this.#outstanding + bytes.length;
    const smallWindow = this.link!.isLocal ? WINDOW.local : WINDOW.network;
    const mayStall = this.#window > smallWindow && before <= smallWindow && after > smallWindow;
    if (mayStall && run.chooseOtherOrder(`window ${machine.name}`)) this.#window = smallWindow;

    const room = this.#window - before;
    if (room > 0 && bytes.length > 0) this.#transmit(Buffer.from(bytes.subarray(0, room)));
    if (bytes.length > room) this.#stalled = { rest: bytes.subarray(room), done };
    this.updateSilenceTimeout(bytes.length > 0);
    if (this.#stalled === null) done();
  }

  /** Sends written bytes. The search may append them to the previous segment, or split them. */
  #transmit(bytes: Buffer): void {
    const { run } = this.incarnation;
    this.#outstanding += bytes.length;
    run.mixData(bytes);

    if (this.session !== null) {
      const { connection, describe } = this.session;
      const label = run.log === null ? "" : withConnection(connection, describe(bytes));
      return this.#send(bytes, () => label, { connection, kind: "statement" });
    }

    const latest = this.#latestSegment;
    const merged = latest === null ? null : this.#chooseMerge(latest, bytes);
    const offsets = merged ?? chooseCuts(this.link!, "split", bytes);
    if (offsets === null) return this.#send(bytes, describeBytes);

    const writeLabel = run.log === null ? "" : describeBytes(bytes);
    for (const [index, from] of [0, ...offsets].entries()) {
      const to = offsets[index] ?? bytes.length;
      const part = bytes.subarray(from, to);
      const range = to === from + 1 ? `byte ${to}` : `bytes ${from + 1} to ${to}`;
      if (index === 0 && latest && merged) latest.bytes = Buffer.concat([latest.bytes, part]);
      else this.#send(part, () => `${writeLabel} (${range} of ${bytes.length})`);
    }
  }

  /**
   * Lets the simulator choose whether a write is coalesced with `latest`, the previous TCP segment,
   * which is still in flight. Returns null if not. Otherwise returns the offsets at which to split
   * `bytes`: `[]` appends all bytes to `latest`, and `[3]` appends three and sends the rest as a
   * new segment.
   */
  #chooseMerge(latest: Segment, bytes: Buffer): readonly number[] | null {
    if (latest.mergesLaterWrites) return MERGE_ALL;

    const offsets = chooseCuts(this.link!, "merge", bytes);
    if (offsets === MERGE_ALL) latest.mergesLaterWrites = true;
    // If the simulator is delaying the previous TCP segment, append the whole write to it by
    // default (`[]`), so that the peer reads both together.
    return offsets ?? (this.link!.isHeldBack ? [] : null);
  }

  #send(bytes: Buffer, describe: (bytes: Buffer) => string, session?: Origin["session"]): void {
    const segment = { bytes };
    this.#latestSegment = segment;
    const deliver = (): void => {
      if (this.#latestSegment === segment) this.#latestSegment = null;
      this.peer!.#receive(segment.bytes);
    };
    this.link!.send({ label: () => describe(segment.bytes), deliver, session });
  }

  #receive(bytes: Buffer): void {
    if (!this.isOpen || this.#error !== null) return this.#sendReset();

    const { run } = this.incarnation;
    const isReply = this.session !== null && run.compatibility.breaksIdleConnections;
    const reset = faultsOf(run).chooseDisconnect(this.peer!.link!, isReply && bytes.length > 1);
    if (reset !== null) {
      if (reset !== "RST") this.#inbox.push(bytes.subarray(0, offsetOfCut(reset, bytes.length)));
      this.#sendReset();
      return this.runInAsyncScope(() => this.#failConnection("ECONNRESET"));
    }

    this.#inbox.push(bytes);
    this.runInAsyncScope(() => this.#passToReader());
  }

  /**
   * Schedules the passing of more received data to the socket.
   * @param continues true to read in the event loop's current poll phase, false for the next.
   */
  #scheduleRead(continues: boolean): void {
    this.scheduleInPhase("poll", "socket reads on", () => this.#passToReader(continues), continues);
  }

  /**
   * Passes received data to the socket until it pauses, followed by the end of the stream or an
   * error.
   * @param mayRepeat whether the socket may read although it has already read in this poll phase.
   */
  #passToReader(mayRepeat = false): void {
    const reader = this.reader!;
    const { run, machine } = this.incarnation;
    if (
      run.compatibility.separatesSocketReads &&
      !mayRepeat &&
      this.#lastReadPosition === machine.loop.position
    )
      return this.#scheduleRead(false);

    while (this.isOpen && this.reading && this.#inbox.length > 0) {
      const bytes = this.#inbox.shift()!;
      const { capacity } = reader;
      if (capacity === 0) return reader.fail(streamError("read", "ENOBUFS"));
      const chunk = bytes.length > capacity ? bytes.subarray(0, capacity) : bytes;
      if (chunk !== bytes) this.#inbox.unshift(bytes.subarray(capacity));

      this.bytesRead += chunk.length;
      this.#lastReadPosition = machine.loop.position;
      this.#acknowledge(chunk.length);
      if (!reader.read(chunk)) this.reading = false;

      // Each read is its own step, so that `nextTick` callbacks and microtasks run in between.
      // libuv reads again in the same poll phase only if this read has filled its buffer.
      const hasMore = this.#inbox.length > 0 || this.#fin === "received" || this.#error !== null;
      if (hasMore && run.compatibility.separatesSocketReads)
        return this.#scheduleRead(chunk.length === capacity);
    }

    if (!this.isOpen || !this.reading || this.#fin === "read") return;
    if (this.#fin === "received") {
      this.#fin = "read";
      reader.read(null);
    } else if (this.#error !== null) reader.fail(streamError("read", this.#error));
  }

  /**
   * Makes room in the peer's TCP window for the `length` bytes that this end has just read. A
   * network message is simulated only if a write of the peer is waiting for room. That write
   * resumes once half of the window is free.
   */
  #acknowledge(length: number): void {
    const peer = this.peer!;
    peer.#outstanding -= length;
    if (peer.#stalled === null || peer.#isUpdatingWindow || peer.#outstanding > peer.#window / 2)
      return;

    peer.#isUpdatingWindow = true;
    this.#sendControlSegment("window update", () => peer.#resumeStalledWrite());
  }

  #resumeStalledWrite(): void {
    const stalled = this.#stalled;
    this.#stalled = null;
    this.#isUpdatingWindow = false;
    if (stalled === null) return;
    this.reader!.touch();
    this.#write(stalled.rest, stalled.done);
  }

  #failConnection(code: NetErrorCode): void {
    this.#error = code;
    this.clearTimer();
    this.#passToReader(true);
    this.#resumeStalledWrite();
  }
}
