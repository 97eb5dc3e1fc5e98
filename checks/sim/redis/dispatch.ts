/** Finds and runs the command that a client or a script sends. */
import { CONNECTION_COMMANDS, SERVER_COMMANDS } from "./client-commands.ts";
import { COLLECTION_COMMANDS } from "./collections.ts";
import { type Command, type Commands, fail, integer, unsupported, wrongArity } from "./command.ts";
import { LIST_COMMANDS } from "./lists.ts";
import { runScript, sha1 } from "./lua.ts";
import { ErrorReply, OK, type Reply, status } from "./resp.ts";
import type { Client } from "./server.ts";
import { SORTED_SET_COMMANDS } from "./sorted-sets.ts";
import { STRING_COMMANDS } from "./strings.ts";

const load = ({ server }: Client, source: string): string => {
  const sha = sha1(source);
  server.scripts.set(sha, source);
  return sha;
};

const evalsha = (client: Client, sha: string, count: string, ...args: string[]): Reply => {
  const keys = integer(count);
  if (keys > args.length) fail("Number of keys can't be greater than number of args");
  if (keys < 0) fail("Number of keys can't be negative");
  const source = client.server.scripts.get(sha.toLowerCase());
  if (source === undefined) return new ErrorReply("NOSCRIPT No matching script. Please use EVAL.");
  const call = ([word = "", ...rest]: readonly string[]): Reply => {
    const name = word.toLowerCase();
    if (!IN_SCRIPTS.has(name)) unsupported(`the command ${word.toUpperCase()} in a script`);
    return attempt(() => bound(client, name, rest)());
  };
  const { database } = client;
  const reply = runScript(source, args.slice(0, keys), args.slice(keys), call);
  client.database = database;
  return reply;
};

const script = (client: Client, word: string, ...args: string[]): Reply => {
  const [name, { scripts }] = [word.toUpperCase(), client.server];
  if (name === "LOAD") return load(client, args[0] ?? wrongArity("script|load"));
  if (name === "EXISTS") return args.map((sha) => Number(scripts.has(sha.toLowerCase())));
  if (name !== "FLUSH") unsupported(`SCRIPT ${name}`);
  scripts.clear();
  return OK;
};

const SCRIPT_COMMANDS: Commands<Client> = {
  eval: [
    -3,
    (client, source, count, ...args) => evalsha(client, load(client, source), count, ...args),
  ],
  evalsha: [-3, evalsha],
  script: [-2, script],
};

const IN_SCRIPTS = new Map<string, Command<Client>>([
  ...Object.entries(SERVER_COMMANDS),
  ...[STRING_COMMANDS, COLLECTION_COMMANDS, LIST_COMMANDS, SORTED_SET_COMMANDS]
    .flatMap((commands) => Object.entries(commands))
    .map(([name, [arity, run]]): [string, Command<Client>] => [
      name,
      [arity, ({ db }, ...args) => run(db, ...args)],
    ]),
]);

const COMMANDS = new Map([
  ...IN_SCRIPTS,
  ...Object.entries({ ...CONNECTION_COMMANDS, ...SCRIPT_COMMANDS }),
]);

const NEVER_QUEUED = new Set(["multi", "exec", "discard", "watch", "quit"]);
const FOR_LISTENERS = /^(?:p?(?:un)?subscribe|ping|quit)$/;

/** Returns an `ErrorReply` that is thrown. */
export const attempt = <T>(run: () => T): T | ErrorReply => {
  try {
    return run();
  } catch (error) {
    if (error instanceof ErrorReply) return error;
    throw error;
  }
};

/** Checks the name and the arity of a command, and returns the function that runs it. */
const bound = (client: Client, name: string, args: readonly string[]): (() => Reply) => {
  const [arity, run] = COMMANDS.get(name) ?? unsupported(`the command ${name.toUpperCase()}`);
  if (arity < 0 ? args.length + 1 < -arity : args.length + 1 !== arity) wrongArity(name);
  return () => attempt(() => run(client, ...args));
};

/** Runs a command, or queues it in the client's transaction. */
export const dispatch = (client: Client, name: string, args: readonly string[]): Reply => {
  const { transaction } = client;
  const run = attempt(() => bound(client, name, args));
  if (run instanceof ErrorReply) {
    if (transaction !== null) transaction.hasFailed = true;
    return run;
  }
  if (client.isListening && !FOR_LISTENERS.test(name)) {
    const allowed = "(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET";
    return new ErrorReply(
      `ERR Can't execute '${name}': only ${allowed} are allowed in this context`,
    );
  }
  if (transaction === null || NEVER_QUEUED.has(name)) return run();
  transaction.queued.push(run);
  return status("QUEUED");
};
