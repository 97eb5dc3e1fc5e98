/**
 * Serves one simulated client of the real Redis: reads its commands, runs their translations on a
 * real connection, and sends back the replies. Each command or whole transaction is one step of the
 * simulation, so the search can interleave other clients even within a pipeline.
 */
import { catchError } from "../../../base/errors.ts";
import { WORK_LABELS } from "../../../results/session-labels.ts";
import { bufferOf } from "../../servers/client.ts";
import type { ServerClient, ServerEvent } from "../../servers/driver.ts";
import { withoutTimeout } from "./blocking.ts";
import {
  encodeReply,
  isErrorFrame,
  itemsIn,
  type RespFrame,
  statusFrame,
  textIn,
} from "./frames.ts";
import { commandLabel, framesLabel } from "./labels.ts";
import {
  findCommandIn,
  redisRefusal,
  REFUSED_COMMANDS,
  rejectionAssumptionFor,
  VOLATILE_COMMANDS,
  volatileAssumption,
} from "./limits.ts";
import type { RedisLink, RedisWords } from "./link.ts";
import type { RedisLockstep, RedisPeer } from "./lockstep.ts";
import { inStableOrder } from "./replies.ts";
import { ErrorReply, Requests } from "../resp.ts";
import { type CommandTranslation, CommandTranslator } from "./translator.ts";

const SUBSCRIPTION = /^[ps]?(?:un)?subscribe$/;
const ENDS_TRANSACTION = /^(?:exec|discard|reset)$/;

const reviseReply = ({ revise }: CommandTranslation, reply: RespFrame): RespFrame =>
  revise?.(reply) ?? reply;

export class RedisSession implements RedisPeer {
  /** The connection's `CLIENT ID` on the real server. It varies between runs. */
  readonly realId: string;
  /** The client id that simulated code sees in place of `realId`. It is the same in a replay. */
  readonly id: number;
  readonly #lockstep: RedisLockstep;
  readonly #client: ServerClient;
  readonly #link: RedisLink;
  readonly #translator: CommandTranslator;
  readonly #requests = new Requests();
  /**
   * The commands since MULTI; null outside a transaction. They are held back until EXEC, since they
   * must be translated with the virtual time at which they run.
   */
  #queued: RedisWords[] | null = null;
  #blocked: { readonly command: CommandTranslation; readonly timer: ServerEvent | null } | null =
    null;
  /** The number of subscriptions: to channels and patterns, and to shard channels. */
  #subscriptions = { plain: 0, shard: 0 };
  /** Wakes this session when the next key expires, if its client is to be notified of expiries. */
  #expiryTimer: { readonly time: number; readonly event: ServerEvent } | null = null;
  #output: RespFrame[] = [];
  /** Whether replies are held back, because an injected fault has made the current command slow. */
  #isSlow = false;
  /**
   * Whether the pending replies may differ between runs, so that the determinism check must skip
   * them.
   */
  #isVolatile = false;
  /**
   * Whether a command has already run in the current step, so that the next must wait for a new
   * step.
   */
  #isStepUsed = false;

  static async serve(lockstep: RedisLockstep, client: ServerClient): Promise<void> {
    const [link, realId] = await lockstep.instance.connect();
    const session = new RedisSession(lockstep, client, link, realId);
    lockstep.sessions.add(session);
    try {
      while (await session.#serveNext());
      session.#flush();
    } finally {
      lockstep.sessions.delete(session);
      session.#blocked?.timer?.cancel();
      session.#expiryTimer?.event.cancel();
      await lockstep.instance.disconnect(link, realId, session.isBlocked);
    }
  }

  constructor(lockstep: RedisLockstep, client: ServerClient, link: RedisLink, realId: string) {
    this.#lockstep = lockstep;
    this.#client = client;
    this.#link = link;
    this.realId = realId;
    this.id = ++lockstep.connections;
    this.#translator = new CommandTranslator(lockstep, this.id);
  }

  get isBlocked(): boolean {
    return this.#blocked !== null;
  }

  get #isSubscribed(): boolean {
    return this.#subscriptions.plain + this.#subscriptions.shard > 0;
  }

  /** Whether the server may push published messages or cache invalidations to this client. */
  get #receivesPushes(): boolean {
    return this.#isSubscribed || this.#translator.isTracking;
  }

  async forwardUnblockedReply(): Promise<void> {
    const { command, timer } = this.#blocked!;
    this.#blocked = null;
    timer?.cancel();
    this.#output.push(reviseReply(command, (await this.#link.take(1))[0]!));
    this.#flush();
    // Commands may have arrived while the client was blocked, as in BLPOP. Schedule a step that
    // wakes this session to run them. A trace shows the empty label as "continues".
    if (!this.#requests.isEmpty || this.#client.hasInput) this.#client.schedule("");
  }

  async forwardPushes(): Promise<void> {
    if (this.#receivesPushes) this.#output.push(...inStableOrder(await this.#link.drain([])));
    this.#flush();

    const { expiry, now } = this.#lockstep;
    const isNotifiedOfExpiry =
      this.#translator.isTracking || (this.#isSubscribed && expiry.notifies);
    const time = isNotifiedOfExpiry ? expiry.nextExpiryAt + 1 : Infinity;
    if (time === (this.#expiryTimer?.time ?? Infinity)) return;

    this.#expiryTimer?.event.cancel();
    const delay = Math.max(0, time - now);
    this.#expiryTimer =
      time < Infinity ? { time, event: this.#client.schedule("expires keys", delay) } : null;
  }

  /**
   * Runs one command, or waits for one event. Returns false when the connection is to be closed.
   */
  async #serveNext(): Promise<boolean> {
    const client = this.#client;
    const lockstep = this.#lockstep;
    if (this.#expiryTimer?.event.isDue) {
      this.#expiryTimer = null;
      await lockstep.expireDueKeys(client);
      await this.forwardPushes();
    }
    if (this.#blocked?.timer?.isDue) {
      await lockstep.instance.control.call("CLIENT", "UNBLOCK", this.realId);
      await this.forwardUnblockedReply();
    }

    if (this.isBlocked && !client.isOpen) return false;
    const words = this.isBlocked ? null : catchError(ErrorReply, () => this.#requests.next());
    if (words instanceof ErrorReply) return this.#endWith({ type: "-", value: words.message });
    if (words !== null) return words.length === 0 || this.#handle(words);

    this.#flush();
    if (this.isBlocked || !client.hasInput) await client.wait();
    else {
      const bytes = await client.read();
      if (bytes === null) return false;
      this.#requests.add(bufferOf(bytes).toString("latin1"));
    }
    this.#isStepUsed = false;
    return true;
  }

  #endWith(reply: RespFrame): false {
    this.#output.push(reply);
    return false;
  }

  async #handle(words: RedisWords): Promise<boolean> {
    const client = this.#client;
    const lockstep = this.#lockstep;
    const name = words[0]!.toLowerCase();
    this.#checkSupported(words);
    lockstep.keyUses.record(words, lockstep.instance.flagsOf(words));
    if (name === "quit") return this.#endWith(statusFrame("OK"));
    if (await this.#tryQueueInTransaction(name, words)) return true;

    if (this.#isStepUsed) {
      this.#flush();
      await client.step(WORK_LABELS["runs-next"] + commandLabel(words));
    }
    this.#isStepUsed = true;

    await lockstep.expireDueKeys(client);
    const delay = client.slowness();
    this.#isSlow = delay > 0;
    const hasScripts = await this.#run(name, words);
    this.#noteVersionRejections(name);

    // Pass the command's effects on to other clients, unless it only reads. With keyspace
    // notifications on, even a read has effects: reading a missing key publishes a `keymiss` event.
    const isReadOnly = lockstep.instance.flagsOf(words)?.has("readonly") === true;
    if (!isReadOnly || hasScripts || lockstep.expiry.keyspaceEvents !== "")
      await lockstep.propagateEffects(client, hasScripts);

    if (delay === 0) return true;
    const end = client.schedule(`ends the slow ${commandLabel(words)}`, delay);
    while (!end.isDue) await client.wait();
    this.#isSlow = false;
    return true;
  }

  #checkSupported(words: RedisWords): void {
    const refused = findCommandIn(REFUSED_COMMANDS, words);
    if (refused !== undefined) throw redisRefusal(refused);
    this.#lockstep.checkForUnknown(words);
    const volatile = findCommandIn(VOLATILE_COMMANDS, words);
    if (volatile === undefined) return;
    this.#lockstep.host.assume(volatileAssumption(volatile));
    this.#isVolatile = true;
  }

  /**
   * Adds an assumption to the verdict if the latest reply is an error that a newer version of Redis
   * might not give. After EXEC, the reply to each command of the transaction is examined.
   */
  #noteVersionRejections(name: string): void {
    const reply = this.#output.at(-1);
    if (reply === undefined || this.isBlocked) return;

    for (const error of [reply, ...(name === "exec" ? itemsIn(reply) : [])].filter(isErrorFrame)) {
      const assumption = rejectionAssumptionFor(name, textIn(error));
      if (assumption !== null) this.#lockstep.host.assume(assumption);
    }
  }

  /**
   * Whether the client is subscribed under RESP2. Redis then rejects most commands with an error
   * that names the command, so they must be sent untranslated.
   */
  get #isRestricted(): boolean {
    return this.#isSubscribed && this.#translator.protocol === 2;
  }

  /**
   * Handles MULTI, or queues a command in the open transaction. Returns false if the command must
   * run now.
   */
  async #tryQueueInTransaction(name: string, words: RedisWords): Promise<boolean> {
    const { instance } = this.#lockstep;
    const flags = instance.flagsOf(words);
    if (this.#queued === null) {
      if (name !== "multi" || flags === undefined || this.#isRestricted) return false;
      this.#queued = [];
      this.#output.push(statusFrame("OK"));
      return true;
    }

    if (name === "exec" || (ENDS_TRANSACTION.test(name) && flags !== undefined)) return false;
    if (SUBSCRIPTION.test(name)) throw redisRefusal(name, " in a transaction");
    this.#queued.push(words);
    const isValid = flags?.has("no_multi") === false && name !== "multi" && name !== "watch";
    // An invalid command is tried in a discarded transaction, to get the server's own error for it.
    const trial = isValid ? [] : await instance.control.exchange([["MULTI"], words, ["DISCARD"]]);
    this.#output.push(trial[1] ?? statusFrame("QUEUED"));
    return true;
  }

  /**
   * Rewrites a command to use virtual time, and runs it on the real server. Returns whether that
   * involved a Lua script.
   */
  async #run(name: string, words: RedisWords): Promise<boolean> {
    if (name === "reset" && words.length === 1) this.#subscriptions = { plain: 0, shard: 0 };
    if (SUBSCRIPTION.test(name) || this.#isRestricted) {
      await this.#subscribe(words);
      return false;
    }

    const queued = this.#queued;
    this.#queued = null;
    const blocking = withoutTimeout(words);
    const commands: CommandTranslation[] = [];
    for (const commandWords of [
      ...(name === "exec" ? (queued ?? []) : []),
      blocking?.words ?? words,
    ])
      commands.push(await this.#translator.translate(commandWords));

    if (blocking !== null) await this.#block(commands[0]!, blocking.ms);
    else await this.#execute(commands, queued !== null);
    return commands.some((command) => command.words[0]!.startsWith("EVALSHA"));
  }

  /**
   * Runs one command, or a whole transaction, whose last command is then EXEC, DISCARD or RESET.
   */
  async #execute(commands: readonly CommandTranslation[], isTransaction: boolean): Promise<void> {
    const batch = [...(isTransaction ? [["MULTI"]] : []), ...commands.map(({ words }) => words)];
    const frames = await (this.#receivesPushes
      ? this.#link.drain(batch)
      : this.#link.exchange(batch));
    const replies = frames.filter(({ type }) => type !== ">");
    let reply = reviseReply(commands.at(-1)!, replies.at(-1)!);
    if (isTransaction && itemsIn(reply).length > 0) {
      const accepted = commands.filter((_, index) => !isErrorFrame(replies[index + 1]!));
      reply = {
        ...reply,
        value: itemsIn(reply).map((item, index) => reviseReply(accepted[index]!, item)),
      };
    }
    // Send the server's push messages (RESP3 type `>`) after the reply, so that a cache
    // invalidation never precedes the value that it invalidates.
    this.#output.push(reply, ...inStableOrder(frames.filter(({ type }) => type === ">")));
  }

  async #subscribe(words: RedisWords): Promise<void> {
    const frames = await this.#link.drain([words]);
    for (const frame of frames) {
      const [kind = "", , count] = itemsIn(frame).map(textIn);
      if (SUBSCRIPTION.test(kind))
        this.#subscriptions[/^s(?:un)?subscribe/.test(kind) ? "shard" : "plain"] = Number(count);
    }
    this.#output.push(...(words.length === 1 ? inStableOrder(frames) : frames));
  }

  /** Waits until the server has answered a blocking command, or has blocked the client. */
  async #block(command: CommandTranslation, ms: number): Promise<void> {
    const link = this.#link;
    const lockstep = this.#lockstep;
    const name = command.words[0]!;
    if (this.#receivesPushes)
      throw redisRefusal(name, " on a connection that subscribes or tracks keys");

    link.send([command.words]);
    while (link.inbox.length === 0)
      if ((await lockstep.blockedAmong([this])).size > 0) {
        const timer = ms > 0 ? this.#client.schedule(`${name.toUpperCase()} times out`, ms) : null;
        this.#blocked = { command, timer };
        return;
      }
    this.#output.push(reviseReply(command, link.inbox.shift()!));
  }

  #flush(): void {
    const frames = this.#output;
    if (frames.length === 0 || this.#isSlow) return;
    this.#output = [];
    const bytes = Buffer.from(frames.map(encodeReply).join(""), "latin1");
    this.#client.write(bytes, () => framesLabel(frames), this.#isVolatile ? "" : bytes);
    this.#isVolatile &&= this.#queued !== null;
  }
}
