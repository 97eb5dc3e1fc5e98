/**
 * The state that all connections to the real Redis share in one run. A command can affect other
 * clients, by unblocking them or publishing to them. These effects are collected in a fixed order
 * before the simulation continues, so that the timing of real sockets never influences a run.
 */
import type { ServerClient, BuiltInServerHost } from "../../servers/driver.ts";
import { KeyExpiry } from "./expiry.ts";
import { textIn } from "./frames.ts";
import type { RedisInstance } from "./instance.ts";
import { KeyUses } from "./key-uses.ts";
import { redisRefusal, volatileAssumption } from "./limits.ts";
import type { RedisWords } from "./link.ts";

/**
 * One client's connection to Redis. Through this interface the client gets what other clients'
 * commands cause, such as a published message or the reply to a waiting `BLPOP`.
 */
export interface RedisPeer {
  /** The connection's `CLIENT ID` on the real server, which differs between runs. */
  readonly realId: string;
  /** The deterministic `CLIENT ID` that simulated clients see. */
  readonly id: number;
  readonly isBlocked: boolean;
  /**
   * Sends the simulated client the reply to its blocking command, once the server has unblocked it.
   */
  forwardUnblockedReply(): Promise<void>;
  /** Sends the simulated client its pending replies, published messages and cache invalidations. */
  forwardPushes(): Promise<void>;
}

const STAMP_READ = "redis.call('select', ARGV[1]) redis.stampRead(ARGV[2], ARGV[3])";

export class RedisLockstep {
  readonly instance: RedisInstance;
  readonly host: BuiltInServerHost;
  readonly expiry: KeyExpiry;
  /** The open sessions, in the order in which their clients connected. */
  readonly sessions = new Set<RedisPeer>();
  /** The sources of the scripts that clients have loaded, by their digest. */
  readonly scripts = new Map<string, string>();
  /**
   * The `[database, key, group]` of each XREADGROUP in this step. The delivery times of the entries
   * that were read must still be changed from real to virtual time.
   */
  readonly groupsRead: RedisWords[] = [];
  readonly keyUses = new KeyUses();
  connections = 0;
  /**
   * Counts the events that may have changed data. Properties' queries are cached until it changes.
   */
  writes = 0;

  constructor(instance: RedisInstance, host: BuiltInServerHost) {
    this.instance = instance;
    this.host = host;
    this.expiry = new KeyExpiry(instance.control);
  }

  get now(): number {
    return Math.floor(this.host.now());
  }

  /**
   * Builds the EVALSHA command for a loaded script. It appends the virtual time, a random seed and
   * the salt of the order of keys, for the Lua code that makes each script deterministic.
   * @param rest the usual arguments of EVALSHA: the number of keys, the keys, and the script's
   * arguments.
   */
  scriptCommand(digest: string, rest: RedisWords, random: number, name = "EVALSHA"): RedisWords {
    const micros = Math.floor(this.host.now() * 1000);
    const seed = Math.floor(random * 2 ** 31);
    const salt = this.host.compatibility.scansByCursor ? `${this.host.seed} ` : "";
    return [name, digest, ...rest, String(micros), String(seed), salt];
  }

  /**
   * Adds an assumption to the verdict if the driver does not know a command or one of its options.
   * @throws if the unknown command would use the real clock.
   */
  checkForUnknown(words: RedisWords): void {
    const assumption = this.instance.known.assumptionFor(words);
    if (assumption !== null) this.host.assume(assumption);
  }

  async crash(keepsData: boolean): Promise<void> {
    this.writes++;
    this.scripts.clear();
    this.expiry.keyspaceEvents = "";
    await this.instance.restart(keepsData);
  }

  async expireDueKeys(client: ServerClient): Promise<void> {
    if (this.now <= this.expiry.nextExpiryAt) return;
    await this.expiry.sweep(this.now);
    await this.propagateEffects(client, false);
  }

  /**
   * Asks the server which of these sessions wait in a blocking command, and returns their real ids.
   */
  async blockedAmong(sessions: readonly RedisPeer[]): Promise<Set<string>> {
    const ids = sessions.map(({ realId }) => realId);
    const list = textIn(await this.instance.control.call("CLIENT", "LIST", "ID", ...ids));
    return new Set([...list.matchAll(/id=(\d+) .* flags=\w*b/g)].map(([, id]) => id!));
  }

  /**
   * Passes on the side effects of a Redis command that may have written. The order is fixed, so
   * that runs are deterministic. First, clients that the command has unblocked get their replies.
   * Then the notes from Lua scripts, such as a new expiry time, are handled. Last, clients get
   * their push messages.
   */
  async propagateEffects(client: ServerClient, mayHaveNotes: boolean): Promise<void> {
    this.writes++;
    const waiting = [...this.sessions].filter(({ isBlocked }) => isBlocked);
    if (waiting.length > 0) {
      const blocked = await this.blockedAmong(waiting);
      for (const session of waiting)
        if (!blocked.has(session.realId)) await session.forwardUnblockedReply();
    } else if (mayHaveNotes) await this.instance.control.call("PING");

    for (const group of this.groupsRead.splice(0)) {
      const digest = textIn(await this.instance.load(STAMP_READ));
      await this.instance.control.call(...this.scriptCommand(digest, ["0", ...group], 0));
    }

    for (const note of this.instance.notes.splice(0)) this.#handleScriptNote(note, client);
    for (const session of this.sessions) await session.forwardPushes();
  }

  #handleScriptNote(note: string, client: ServerClient): void {
    const [kind, value = "", ...rest] = note.split(" ");
    if (kind === "command") return this.checkForUnknown([value, ...rest]);
    if (kind === "member")
      return this.host.assume({ kind: "uncontrolled-lua", name: `redis.${value}` });
    if (kind === "refused") throw redisRefusal(value, " in a script");
    if (kind === "volatile") return this.host.assume(volatileAssumption(value));

    if (kind === "expiry")
      this.expiry.nextExpiryAt = Math.min(this.expiry.nextExpiryAt, Number(value));
    // The search should try delays that outlast this time to live or idle time, so that a lock can
    // expire while it is held, say. It picks its delays from the durations of timers, so schedule
    // and cancel a dummy timer of this length.
    const duration = Number(value) - (kind === "expiry" ? this.now : 0);
    if (duration > 0) client.schedule("", duration).cancel();
  }
}
