/**
 * The limits of `w.redis`: the commands that end the search as not simulated, and the assumptions
 * that other commands add to the verdict. As in Redis, `client|kill` names the subcommand CLIENT
 * KILL.
 */
import type { WorldAssumption } from "../../kernel/caveats.ts";
import { words as wordsOf } from "../../modules/stand-ins.ts";

const nameSet = (text: string): ReadonlySet<string> => new Set(wordsOf(text));

/**
 * The Redis commands that cannot be simulated, so that the search ends if a client sends one. They
 * have effects outside the simulation, keep the simulator from running one command at a time, or
 * use the real clock in a way that is not translated to virtual time.
 */
export const REFUSED_COMMANDS = nameSet(`
  replicaof slaveof failover sync psync replconf migrate restore-asking cluster module debug
  shutdown save bgsave bgrewriteaof waitaof monitor acl function fcall fcall_ro script|debug
  config|rewrite client|pause client|reply client|kill pfdebug pfselftest
  hexpire hpexpire hexpireat hpexpireat hgetex hsetex msetex`);

/**
 * The Redis commands whose replies depend on the real clock or process, and so may differ between
 * runs. Using one adds an assumption. `xinfo|full` stands for `XINFO STREAM key FULL`.
 */
export const VOLATILE_COMMANDS = nameSet(`
  dump lastsave latency lolwut memory slowlog command object|idletime object|freq
  xinfo|consumers xinfo|full`);

/**
 * Arguments are cut to this length to compare them with command and option names, none of which is
 * longer.
 */
export const MAX_WORD = 24;

/**
 * Returns the entry of `set` that matches a command, such as `save` or `client|kill`, if there is
 * one.
 */
export const findCommandIn = (
  set: ReadonlySet<string>,
  words: readonly string[],
): string | undefined => {
  const name = words[0]!.toLowerCase();
  const subcommand = name === "xinfo" && words.length > 3 ? words[3] : words[1];
  return [name, `${name}|${subcommand?.slice(0, MAX_WORD).toLowerCase()}`].find((candidate) =>
    set.has(candidate),
  );
};

const displayName = (name: string): string => name.replace("|", " ").toUpperCase();

export const redisRefusal = (name: string, place = ""): Error =>
  new Error(`Redis's command ${displayName(name)}${place} is not simulated`);

export const volatileAssumption = (name: string): WorldAssumption => ({
  kind: "volatile-reply",
  command: displayName(name),
});

export const unknownAssumption = (name: string): WorldAssumption => ({
  kind: "unknown-command",
  command: displayName(name),
});

/** Matches the errors with which Redis rejects an option or a Lua global of a later version. */
const REJECTION = /syntax error|Unsupported option|Invalid stream ID|global variable 'server'/;

/**
 * The local Redis may be older than the user's production server, and so reject a valid command,
 * for example with "syntax error". A client library could hide that error. For such an error, this
 * returns the caveat "your server rejects ... too" for the verdict; otherwise null.
 */
export const rejectionAssumptionFor = (name: string, error: string): WorldAssumption | null => {
  const [reason] = REJECTION.exec(error) ?? [];
  return reason === undefined
    ? null
    : { kind: "rejected-command", command: displayName(name), reason };
};

/**
 * Matches the Lua globals by which a script could bypass virtual time: by reading the real clock,
 * or by reaching the original `redis` object instead of the simulator's wrapper.
 */
const UNTRANSLATED_LUA = /\b(?:os(?=\.\w)|_G\b|getfenv\b|loadstring\b|load(?=\s*\())/;

/**
 * Returns an assumption for the verdict if a Lua script could bypass virtual time, and otherwise
 * null.
 */
export const luaAssumptionFor = (source: string): WorldAssumption | null => {
  const [name] = UNTRANSLATED_LUA.exec(source) ?? [];
  return name === undefined ? null : { kind: "uncontrolled-lua", name };
};
