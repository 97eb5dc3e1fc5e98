/**
 * Translates one simulated client's commands into the commands that the real Redis gets. Commands
 * that use time or randomness are wrapped in a Lua script (see `prelude.ts`), and client ids and
 * script digests are mapped. It also tracks the connection's protocol version, database and CLIENT
 * TRACKING.
 */
import {
  bulkFrame,
  integerFrame,
  isErrorFrame,
  itemsIn,
  type RespFrame,
  statusFrame,
  textIn,
} from "./frames.ts";
import { OPEN_SETTINGS, scriptDigest, SPARE_DATABASE } from "./instance.ts";
import { luaAssumptionFor, findCommandIn, redisRefusal } from "./limits.ts";
import type { RedisWords } from "./link.ts";
import type { RedisLockstep } from "./lockstep.ts";
import { ONE_COMMAND, TRANSLATED_COMMANDS } from "./prelude.ts";
import { restoreResp3Types, stableClientList, stableInfo, stableSettings } from "./replies.ts";

export interface CommandTranslation {
  readonly words: RedisWords;
  /** Converts the real server's reply into the reply for the simulated client. */
  readonly revise?: (reply: RespFrame) => RespFrame;
}

/**
 * Translates a command whose reply the simulator supplies itself. The real server gets a PING
 * instead, so that within MULTI the command still has an element in the reply to EXEC.
 */
const fixedReply = (reply: RespFrame): CommandTranslation => ({
  words: ["PING"],
  revise: () => reply,
});

const onSuccess = (words: RedisWords, update: () => unknown): CommandTranslation => ({
  words,
  revise: (reply) => {
    if (!isErrorFrame(reply)) update();
    return reply;
  },
});

const WITH_SUBCOMMANDS = new Set(
  `script|load script|exists script|flush config|get config|set client|id client|list client|info
  client|unblock client|tracking`.split(/\s+/),
);

/**
 * For these commands, the most words (name and arguments) with which they cannot have a time
 * option, and so need no translation to virtual time. `SET key value NX` has four words, while an
 * expiry needs five: `SET key value EX 10`.
 */
const TIMELESS_UP_TO = new Map([
  ["set", 4],
  ["xpending", 3],
]);

const UNORDERED = /^(?:keys|[shz]?scan|smembers|sinter|sunion|sdiff)$/;

/** Matches the sections of INFO that clients read for the facts which `stableInfo` keeps. */
const STATIC_SECTION = /^(?:server|persistence|replication|cluster|keyspace)$/i;

export class CommandTranslator {
  protocol = 2;
  /**
   * Whether CLIENT TRACKING is on, so that the server sends invalidations for keys that the client
   * read.
   */
  isTracking = false;
  #database = "0";
  readonly #lockstep: RedisLockstep;
  readonly #id: number;

  constructor(lockstep: RedisLockstep, id: number) {
    this.#lockstep = lockstep;
    this.#id = id;
  }

  async translate(words: RedisWords): Promise<CommandTranslation> {
    const { instance, scripts } = this.#lockstep;
    // Pass on an unknown command, or one with the wrong arity, so that the server reports the
    // error.
    if (instance.flagsOf(words) === undefined) return { words };

    const name = findCommandIn(WITH_SUBCOMMANDS, words) ?? words[0]!.toLowerCase();
    switch (name) {
      case "eval":
      case "eval_ro":
        return this.#translateEval(words, words[1]);
      case "evalsha":
      case "evalsha_ro":
        return this.#translateEval(words, scripts.get(words[1]!.toLowerCase()));
      case "script|load":
        return fixedReply(await this.#load(words[2]!));
      case "script|exists": {
        const known = words.slice(2).map((digest) => Number(scripts.has(digest.toLowerCase())));
        return fixedReply({ type: "*", value: known.map(integerFrame) });
      }
      case "script|flush":
        scripts.clear();
        return fixedReply(statusFrame("OK"));
      // XREADGROUP may block, so it cannot be wrapped in the Lua script that supplies virtual time.
      // It runs as it is, and its delivery times are converted to virtual time afterwards.
      case "xreadgroup":
        return { words, revise: (reply) => this.#noteGroups(words, reply) };
      default:
        if (!TRANSLATED_COMMANDS.has(name)) return this.#translateServerCommand(name, words);
        this.#nameOrderAssumption(name);
        return words.length <= (TIMELESS_UP_TO.get(name) ?? 0)
          ? { words }
          : this.#wrapInScript(name, words);
    }
  }

  /** The order of keys follows the run's seed, except in the runs of old replay tokens. */
  #nameOrderAssumption(name: string): void {
    const { host } = this.#lockstep;
    if (!UNORDERED.test(name)) return;
    if (!host.compatibility.scansByCursor) host.assume({ kind: "key-order" }, "pass");
    else if (name.endsWith("scan")) host.assume({ kind: "no-repeated-keys" }, "pass");
  }

  #translateServerCommand(name: string, words: RedisWords): CommandTranslation {
    switch (name) {
      case "auth":
        // Accept any credentials, so that clients can keep their production configuration: the
        // server's user `default` takes any password. With too many arguments, Redis reports the
        // error.
        return { words: words.length > 3 ? words : ["AUTH", "default", words.at(-1)!] };
      case "hello":
        return this.#translateHello(words);
      case "select":
        // The spare database is the simulator's own. Selecting -1 gets the out-of-range error that
        // a server with the usual 16 databases would give.
        if (words[1] === String(SPARE_DATABASE)) return { words: ["SELECT", "-1"] };
        return onSuccess(words, () => (this.#database = words[1]!));
      case "reset":
        return onSuccess(words, () => {
          this.protocol = 2;
          this.isTracking = false;
          this.#database = "0";
        });
      case "info":
        if (!words.slice(1).every((section) => STATIC_SECTION.test(section)))
          this.#lockstep.host.assume({ kind: "partial-info" });
        return { words, revise: stableInfo };
      case "config|get":
        return { words, revise: stableSettings };
      case "config|set":
        return this.#translateConfigSet(words);
      default:
        return name.startsWith("client|") ? this.#translateClientCommand(name, words) : { words };
    }
  }

  #translateClientCommand(name: string, words: RedisWords): CommandTranslation {
    const sessions = [...this.#lockstep.sessions];
    const realId = (id: string): string =>
      sessions.find((session) => `${session.id}` === id)?.realId ?? "0";
    if (name === "client|id") return fixedReply(integerFrame(this.#id));
    if (name === "client|unblock") return { words: words.with(2, realId(words[2]!)) };
    if (name === "client|tracking") {
      if (words.some((word) => /^(?:redirect|bcast)$/i.test(word)))
        throw redisRefusal(words.join(" "));
      return onSuccess(words, () => (this.isTracking = words[2]!.toLowerCase() === "on"));
    }

    const ids = new Map(sessions.map((session) => [session.realId, session.id]));
    const hasIds = words[2]?.toLowerCase() === "id";
    return {
      words: hasIds ? [...words.slice(0, 3), ...words.slice(3).map(realId)] : words,
      revise: (reply) => stableClientList(reply, ids),
    };
  }

  #translateHello(words: RedisWords): CommandTranslation {
    const authIndex = words.findIndex(
      (word, index) => index < words.length - 2 && /^auth$/i.test(word),
    );
    const revise = (reply: RespFrame): RespFrame => {
      if (isErrorFrame(reply)) return reply;
      this.protocol = reply.type === "%" ? 3 : 2;
      const fields = itemsIn(reply);
      const idIndex = fields.findIndex((field) => textIn(field) === "id");
      return { ...reply, value: fields.with(idIndex + 1, integerFrame(this.#id)) };
    };
    // In `HELLO 3 AUTH user password`, replace the user by `default`, which takes any password.
    return { words: authIndex === -1 ? words : words.with(authIndex + 1, "default"), revise };
  }

  #translateConfigSet(words: RedisWords): CommandTranslation {
    const names = words.map((word, index) =>
      index >= 2 && index % 2 === 0 ? word.toLowerCase() : null,
    );
    const forbidden = names.find((name) => name !== null && !OPEN_SETTINGS.has(name));
    if (forbidden !== undefined) throw redisRefusal(`config set ${forbidden}`);

    const eventsIndex = names.indexOf("notify-keyspace-events");
    return eventsIndex === -1
      ? { words }
      : onSuccess(words, () => (this.#lockstep.expiry.keyspaceEvents = words[eventsIndex + 1]!));
  }

  /** Loads a client's script. Returns the SHA-1 of its original source, or the compile error. */
  async #load(source: string): Promise<RespFrame> {
    const loaded = await this.#lockstep.instance.load(source);
    if (isErrorFrame(loaded)) return loaded;
    const digest = scriptDigest(source);
    this.#lockstep.scripts.set(digest, source);
    return bulkFrame(digest);
  }

  /**
   * Translates EVAL or EVALSHA so that the script runs after the Lua prelude, which makes it use
   * virtual time. A command with an unknown digest or too few keys is passed on unchanged, so that
   * the server reports the error.
   */
  async #translateEval(words: RedisWords, source: string | undefined): Promise<CommandTranslation> {
    const lockstep = this.#lockstep;
    if (source === undefined || Number(words[2]) > words.length - 3) return { words };
    const clientDigest =
      source === words[1] ? await this.#load(source) : bulkFrame(words[1]!.toLowerCase());
    if (isErrorFrame(clientDigest)) return fixedReply(clientDigest);

    const assumption = luaAssumptionFor(source);
    if (assumption !== null) lockstep.host.assume(assumption);
    const digest = textIn(await lockstep.instance.load(source));
    const name = /_ro$/i.test(words[0]!) ? "EVALSHA_RO" : "EVALSHA";
    return {
      words: lockstep.scriptCommand(digest, words.slice(2), lockstep.host.random(), name),
      revise: (reply) =>
        isErrorFrame(reply)
          ? { ...reply, value: textIn(reply).replace(digest, textIn(clientDigest)) }
          : reply,
    };
  }

  async #wrapInScript(name: string, words: RedisWords): Promise<CommandTranslation> {
    const lockstep = this.#lockstep;
    const digest = textIn(await lockstep.instance.load(ONE_COMMAND));
    return {
      words: lockstep.scriptCommand(digest, ["0", ...words], lockstep.host.random()),
      revise: (reply) => (this.protocol === 3 ? restoreResp3Types(reply, name, words) : reply),
    };
  }

  /**
   * Records the streams from which an XREADGROUP has read, and returns its reply unchanged. That
   * reply is a list of `[key, entries]` pairs in RESP2, and a map in RESP3.
   */
  #noteGroups(words: RedisWords, reply: RespFrame): RespFrame {
    const group = words[words.findIndex((word) => /^group$/i.test(word)) + 1]!;
    const parts = reply.type === "%" ? itemsIn(reply) : itemsIn(reply).flatMap(itemsIn);
    for (const key of parts.filter(({ type }) => type === "$"))
      this.#lockstep.groupsRead.push([this.#database, textIn(key), group]);
    return reply;
  }
}
