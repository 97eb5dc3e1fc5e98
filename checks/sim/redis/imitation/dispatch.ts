/**
 * Looks up and runs a command of the imitated Redis. EVAL and its relatives are implemented here
 * too, since scripts call back into the table of commands.
 */
import { catchError } from "../../../base/errors.ts";
import { ErrorReply, OK, type Reply, status } from "../resp.ts";
import { CONNECTION_COMMANDS, SERVER_COMMANDS } from "./client-commands.ts";
import { COLLECTION_COMMANDS } from "./collections.ts";
import { type Commands, fail, parseRedisInteger, unsupported, wrongArity } from "./command.ts";
import { LIST_COMMANDS } from "./lists.ts";
import { runScript, sha1 } from "./lua.ts";
import { SCAN_COMMANDS } from "./scans.ts";
import type { Client } from "./server.ts";
import { SORTED_SET_COMMANDS } from "./sorted-sets.ts";
import { STRING_COMMANDS } from "./strings.ts";

const loadScript = ({ server }: Client, source: string): string => {
  const sha = sha1(source);
  server.scripts.set(sha, source);
  return sha;
};

const evalsha = (client: Client, sha: string, count: string, ...args: string[]): Reply => {
  const keyCount = parseRedisInteger(count);
  if (keyCount > args.length) fail("Number of keys can't be greater than number of args");
  if (keyCount < 0) fail("Number of keys can't be negative");
  const source = client.server.scripts.get(sha.toLowerCase());
  if (source === undefined) return new ErrorReply("NOSCRIPT No matching script. Please use EVAL.");

  const call = ([word = "", ...rest]: readonly string[]): Reply => {
    const name = word.toLowerCase();
    if (!CALLABLE_FROM_SCRIPTS.has(name))
      unsupported(`the command ${word.toUpperCase()} in a script`);
    return catchError(ErrorReply, () => prepareCommand(client, name, rest)());
  };

  const { database } = client;
  const reply = runScript(source, args.slice(0, keyCount), args.slice(keyCount), call);
  client.database = database;
  return reply;
};

const script = (client: Client, word: string, ...args: string[]): Reply => {
  const name = word.toUpperCase();
  const { scripts } = client.server;
  if (name === "LOAD") return loadScript(client, args[0] ?? wrongArity("script|load"));
  if (name === "EXISTS") return args.map((sha) => Number(scripts.has(sha.toLowerCase())));
  if (name !== "FLUSH") unsupported(`SCRIPT ${name}`);
  scripts.clear();
  return OK;
};

const evaluate = (client: Client, source: string, count: string, ...args: string[]): Reply =>
  evalsha(client, loadScript(client, source), count, ...args);

const SCRIPT_COMMANDS: Commands<Client> = {
  eval: [-3, evaluate],
  evalsha: [-3, evalsha],
  script: [-2, script],
};

const CALLABLE_FROM_SCRIPTS = new Map(Object.entries(SERVER_COMMANDS));
for (const commands of [
  STRING_COMMANDS,
  COLLECTION_COMMANDS,
  LIST_COMMANDS,
  SORTED_SET_COMMANDS,
  SCAN_COMMANDS,
])
  for (const [name, [arity, run]] of Object.entries(commands))
    CALLABLE_FROM_SCRIPTS.set(name, [arity, ({ db }, ...args) => run(db, ...args)]);

const COMMANDS = new Map([
  ...CALLABLE_FROM_SCRIPTS,
  ...Object.entries({ ...CONNECTION_COMMANDS, ...SCRIPT_COMMANDS }),
]);

const NEVER_QUEUED = new Set(["multi", "exec", "discard", "watch", "quit"]);
const ALLOWED_WHILE_SUBSCRIBED = /^(?:p?(?:un)?subscribe|ping|quit)$/;

/** Checks the name and the arity of a command, and returns the function that runs it. */
const prepareCommand = (client: Client, name: string, args: readonly string[]): (() => Reply) => {
  const [arity, run] = COMMANDS.get(name) ?? unsupported(`the command ${name.toUpperCase()}`);
  if (arity < 0 ? args.length + 1 < -arity : args.length + 1 !== arity) wrongArity(name);
  return () => catchError(ErrorReply, () => run(client, ...args));
};

/** Runs a command, or queues it in the client's transaction. */
export const dispatchRedisCommand = (
  client: Client,
  name: string,
  args: readonly string[],
): Reply => {
  const { transaction } = client;
  const run = catchError(ErrorReply, () => prepareCommand(client, name, args));
  if (run instanceof ErrorReply) {
    if (transaction !== null) transaction.hasFailed = true;
    return run;
  }

  if (client.isResp2Subscriber && !ALLOWED_WHILE_SUBSCRIBED.test(name)) {
    const allowed = "(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET";
    return new ErrorReply(
      `ERR Can't execute '${name}': only ${allowed} are allowed in this context`,
    );
  }

  if (transaction === null || NEVER_QUEUED.has(name)) return run();
  transaction.queued.push(run);
  return status("QUEUED");
};
