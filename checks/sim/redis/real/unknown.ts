/**
 * Finds the Redis commands and options that the simulator's proxy (the driver) does not know. The
 * driver was written for Redis 7.0. A later server may have further commands, which could read the
 * real clock instead of virtual time. The reply to `COMMAND DOCS` lists the server's commands.
 */
import { chunks } from "../../../base/collections.ts";
import type { WorldAssumption } from "../../kernel/caveats.ts";
import { words as wordsOf } from "../../modules/stand-ins.ts";
import { itemsIn, type RespFrame, textIn } from "./frames.ts";
import { MAX_WORD, redisRefusal, unknownAssumption } from "./limits.ts";
import type { RedisWords } from "./link.ts";

/**
 * Commands that add no assumption to the verdict even if the simulator does not know them. Client
 * libraries send them on connecting, and ignore the error if a server lacks them.
 */
const CONNECTION_SETUP_COMMANDS = new Set([
  "client|setinfo",
  "client|capa",
  "client|maint_notifications",
]);

/**
 * The command options of Redis 7.0, and later options that involve no time. They are listed here
 * because `COMMAND DOCS` often omits the version in which an option was added.
 */
const KNOWN_OPTIONS = new Set(
  wordsOf(`
  absttl acked aclcat after aggregate alpha and any asc async auth bcast before bit block by bybox
  bylex byradius byscore byte ch count db delref desc entriesadded entriesread error ex exat fail
  filterby force freq fromlonlat frommember ft full get group gt id idle idletime idx incr incrby
  justid keepref keepttl km lastid left len limit lt m master match max maxdeletedid maxlen mi min
  minid minmatchlen mkstream module no noack noloop nomkstream normal not novalues nx off on optin
  optout or overflow pattern persist prefix pubsub px pxat rank redirect replace replica
  retrycount rev right samples sat set setname store storedist streams sum sync time timeout type
  version weights withcoord withdist withhash withmatchlen withscore withscores withvalues wrap
  xor xx yes`),
);

const EXPIRY_OPTION = /^(?:ex|px|exat|pxat)$/;

const fieldsOf = (map: RespFrame | undefined): Map<string, RespFrame> =>
  new Map(chunks(itemsIn(map), 2).map(([key, value]) => [textIn(key), value!]));

/** Whether a command or an argument was added after Redis 7.0. */
const isAfterRedis7 = (fields: ReadonlyMap<string, RespFrame>): boolean =>
  Number.parseFloat(textIn(fields.get("since"))) > 7;

/** Collects the option keywords that the driver does not know from an entry of `COMMAND DOCS`. */
const unknownOptionsIn = (parent: ReadonlyMap<string, RespFrame>, isParentNew = false): string[] =>
  itemsIn(parent.get("arguments")).flatMap((argument) => {
    const fields = fieldsOf(argument);
    const option = textIn(fields.get("token")).toLowerCase();
    const isNew = isParentNew || isAfterRedis7(fields);
    const isUnknown = /^[a-z]/.test(option) && (isNew || !KNOWN_OPTIONS.has(option));

    return [...(isUnknown ? [option] : []), ...unknownOptionsIn(fields, isNew)];
  });

/** Whether an `XREADGROUP` has the option `CLAIM`, which compares idle times by the real clock. */
const claimsIdleEntries = ([name, ...rest]: RedisWords): boolean => {
  if (name !== "xreadgroup") return false;

  const options = rest.toSpliced(rest.indexOf("group"), 3);
  return options.slice(0, options.indexOf("streams")).includes("claim");
};

export class KnownCommands {
  /**
   * Has an entry for each command that the driver knows. It lists the options of that command which
   * the running server has, but the driver does not know. A subcommand has a name such as
   * `client|id`.
   */
  readonly #unknownOptions = new Map<string, readonly string[]>();
  /** The commands that have subcommands. */
  readonly #containers = new Set<string>();
  /** The commands that the running server has, whether or not the driver knows them. */
  readonly #serverCommands = new Set<string>();

  /** @param docs the reply to `COMMAND DOCS`. */
  constructor(docs: RespFrame) {
    this.#add(docs);
  }

  /**
   * The Redis commands that have no subcommands, and whose options the simulator all knows. When a
   * Lua script calls such a command, its arguments need not be searched for unknown options.
   */
  get plainNames(): readonly string[] {
    return [...this.#unknownOptions].flatMap(([name, options]) =>
      options.length === 0 && !name.includes("|") && !this.#containers.has(name) ? name : [],
    );
  }

  /**
   * Returns the assumption to add to the verdict if the simulator does not know a Redis command or
   * one of its options; otherwise null.
   * @throws if the unknown command or option would use the server's real clock, as an expiry does.
   */
  assumptionFor(command: readonly string[]): WorldAssumption | null {
    const first = command[0]!.toLowerCase();
    if (this.#unknownOptions.get(first)?.length === 0 && !this.#containers.has(first)) return null;

    const words = command.map((word) => word.slice(0, MAX_WORD).toLowerCase());
    const name = this.#containers.has(first) ? words.slice(0, 2).join("|") : first;
    const options = this.#unknownOptions.get(name);
    if (CONNECTION_SETUP_COMMANDS.has(name)) return null;

    if (options === undefined) {
      const expiry = words.slice(2).find((word) => EXPIRY_OPTION.test(word));
      if (expiry !== undefined && this.#serverCommands.has(name))
        throw redisRefusal(`${name} ${expiry}`);
      return unknownAssumption(name);
    }

    if (options.includes("claim") && claimsIdleEntries(words))
      throw redisRefusal("xreadgroup claim");
    // Arguments are not parsed, so a key or value may be mistaken for an unknown option. At worst,
    // the verdict then names an unnecessary assumption.
    const option = words.slice(1).find((word) => options.includes(word));
    return option === undefined ? null : unknownAssumption(`${name} ${option}`);
  }

  #add(docs: RespFrame | undefined): void {
    for (const [documentedName, entry] of fieldsOf(docs)) {
      const name = documentedName.toLowerCase();
      const fields = fieldsOf(entry);

      this.#serverCommands.add(name);
      if (isAfterRedis7(fields) || textIn(fields.get("group")) === "module") continue;
      this.#unknownOptions.set(name, unknownOptionsIn(fields));
      if (fields.has("subcommands")) this.#containers.add(name);
      this.#add(fields.get("subcommands"));
    }
  }
}
