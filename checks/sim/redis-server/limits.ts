/** The commands that a world cannot follow. `client|kill` is a subcommand, as Redis names it. */
import { words as wordsOf } from "../modules/stand-ins.ts";

const names = (text: string): ReadonlySet<string> => new Set(wordsOf(text));

/** They reach outside the world, defeat lockstep, or keep time where we do not translate it. */
export const REFUSED_COMMANDS = names(`
  replicaof slaveof failover sync psync replconf migrate restore-asking cluster module debug
  shutdown save bgsave bgrewriteaof waitaof monitor acl function fcall fcall_ro script|debug
  config|rewrite client|pause client|reply client|kill pfdebug pfselftest
  hexpire hpexpire hexpireat hpexpireat hgetex hsetex msetex`);

/** Their replies depend on the real clock or process. `xinfo|full` is `XINFO STREAM key FULL`. */
export const VOLATILE_COMMANDS = names(`
  dump lastsave latency lolwut memory slowlog command object|idletime object|freq
  xinfo|consumers xinfo|full`);

/** The name under which a command is in one of these sets, if it is. */
export const nameAmong = (
  set: ReadonlySet<string>,
  words: readonly string[],
): string | undefined => {
  const name = words[0]!.toLowerCase();
  const sub = name === "xinfo" && words.length > 3 ? words[3] : words[1];
  return [name, `${name}|${sub?.slice(0, 20).toLowerCase()}`].find((one) => set.has(one));
};

const spelled = (name: string): string => name.replace("|", " ").toUpperCase();

export const redisRefusal = (name: string, place = ""): Error =>
  new Error(`Redis's command ${spelled(name)}${place} is not simulated`);

export const volatileAssumption = (name: string): string =>
  `nothing depends on the reply to Redis's ${spelled(name)}, which does not follow the simulation`;

export const INFO_ASSUMPTION = "nothing depends on the statistics that Redis's INFO leaves out";

export const ORDER_ASSUMPTION =
  "nothing depends on the order of keys or members, and no scan repeats one";
