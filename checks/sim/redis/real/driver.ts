/**
 * The driver of `w.redis`, which puts a real `redis-server` behind a simulated host. Runs stay
 * deterministic because the server executes one command at a time while virtual time stands still
 * (`session.ts`, `lockstep.ts`), and because commands that use its clock or randomness are
 * rewritten (`translator.ts`, `prelude.ts`).
 */
import { BOOLEAN, isText, type Rule, enforceOptionRules } from "../../../base/options.ts";
import type { BuiltInServerHost, RealServer } from "../../servers/driver.ts";
import type { AnyDriver } from "../../servers/running.ts";
import { isErrorFrame, type RespFrame, textIn } from "./frames.ts";
import { RedisInstance } from "./instance.ts";
import { commandDescriber } from "./labels.ts";
import { findCommandIn, redisRefusal, REFUSED_COMMANDS, VOLATILE_COMMANDS } from "./limits.ts";
import { RedisLockstep } from "./lockstep.ts";
import type { RedisOptions, RedisValue } from "./options.ts";
import { ONE_COMMAND } from "./prelude.ts";
import { RedisSession } from "./session.ts";
import { redisLocksteps } from "./snapshot.ts";

const PORT = 6379;

const RULES: Readonly<Record<keyof RedisOptions, Rule>> = {
  name: ["the name of a host", isText],
  persistent: BOOLEAN,
};

/** @throws UsageError for an invalid option. */
export const redisDriver = (options: RedisOptions) => {
  const { name = "redis", persistent = false } = enforceOptionRules(options, "w.redis", RULES);
  const start = () => startRedis(persistent);
  return {
    name,
    url: `redis://${name}:${PORT}`,
    driver: {
      port: PORT,
      start,
      describer: commandDescriber,
      fullDescriber: () => commandDescriber(true),
    } as AnyDriver,
    identity: String(persistent),
  };
};

type Query = (string | number)[];

/** The read-only commands whose replies change as time passes, even without writes. */
const TIME_DEPENDENT = /^(?:p?ttl|xpending)$/i;

const startRedis = async (isPersistent: boolean): Promise<RealServer<Query, RedisValue>> => {
  const instance = await RedisInstance.start();
  let lockstep: RedisLockstep;
  return {
    reset: (host) => {
      lockstep = new RedisLockstep(instance, host as BuiltInServerHost);
      redisLocksteps.set(host, lockstep);
      return instance.restart(false);
    },
    serve: (client) => RedisSession.serve(lockstep, client),
    crash: () => {
      if (isPersistent)
        lockstep.host.assume({ kind: "durable-redis", server: lockstep.host.name }, "pass");
      return lockstep.crash(isPersistent);
    },
    query: (...query) => runPropertyQuery(lockstep, query),
    version: (name) => {
      const isTimed =
        TIME_DEPENDENT.test(String(name)) || lockstep.now > lockstep.expiry.nextExpiryAt;
      return isTimed ? undefined : lockstep.writes;
    },
    stop: () => instance.stop(),
  };
};

/**
 * Answers a property's `redis.query`. The command runs inside a Lua script, where it cannot block,
 * gets a RESP2 reply, and sees virtual time.
 */
const runPropertyQuery = async (lockstep: RedisLockstep, query: Query): Promise<RedisValue> => {
  const { instance, expiry, now } = lockstep;
  const words = (query.length === 0 ? [""] : query).map((word) =>
    Buffer.from(String(word)).toString("latin1"),
  );
  const refused = findCommandIn(REFUSED_COMMANDS, words) ?? findCommandIn(VOLATILE_COMMANDS, words);
  if (refused !== undefined) throw redisRefusal(refused, " in a query");
  if (instance.flagsOf(words)?.has("readonly") === false)
    throw new Error(
      `a query may only read, and ${words[0]!.toUpperCase()} is not a read-only command`,
    );
  lockstep.checkForUnknown(words);

  const digest = textIn(await instance.load(ONE_COMMAND));
  const command = lockstep.scriptCommand(digest, ["0", ...words], 0);
  // Run PFCOUNT on a copy of the data. It writes a cached count into its key, which would abort the
  // transaction of a client that has called WATCH on that key.
  const reply = await expiry.runOnLiveKeys(now, command, /^pfcount$/i.test(words[0]!));
  instance.notes.length = 0;
  if (isErrorFrame(reply)) throw new Error(textIn(reply));
  return valueOf(reply);
};

const valueOf = ({ type, value }: RespFrame): RedisValue => {
  if (value === null || type === "_") return null;
  if (typeof value !== "string") return value.map(valueOf);
  return type === ":" ? Number(value) : Buffer.from(value, "latin1").toString();
};
