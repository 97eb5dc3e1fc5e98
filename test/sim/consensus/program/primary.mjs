// A stepped program in which n1 always leads, and sends its whole log to the others.
//
//     node primary.mjs [VARIANT]    a variant adds one feature or one mistake
import { writeSync } from "node:fs";
import { createInterface } from "node:readline";

const variant = process.argv[2];
const LARGE = "18446744073709551615";
const nodes = new Map();
let runs = 0;
let runOfError = 0;

/** @param {string} line */
function handle(line) {
  const { id, src, dest, time, body } = JSON.parse(line);
  let output = variant === "byte-order-mark" ? "\uFEFF" : "";
  /** @type {(to: string, body: unknown) => void} */
  const send = (to, body) => void (output += `${JSON.stringify({ src: dest, dest: to, body })}\n`);
  /** @type {(type: string, fields?: object) => void} */
  const tell = (type, fields) => send("sim", { type, ...fields });
  const reply = (fields = {}) => tell(`${body.type}_ok`, { in_reply_to: body.msg_id, ...fields });

  if (body.type === "init")
    nodes.set(dest, {
      ...body,
      log: body.storage.log ?? [],
      due: time + 50,
      requests: 0,
      writing: 0,
    });
  const node = nodes.get(dest);
  const isLeader = node?.node_id === "n1";
  const broadcast = () => {
    const padding = variant === "large" ? `${LARGE}${"é".repeat(50_000)}` : "";
    const log = node.log.slice(0, node.log.length - node.writing);
    for (const peer of node.node_ids.slice(1)) send(peer, { log, nonce: "NONCE", padding });
  };

  if (src === "sim" && body.type !== "init" && "msg_id" in body && body.msg_id !== ++node.requests)
    tell("exception", { text: "the requests do not count from 1" });

  if (src !== "sim") {
    if (!line.includes(`"nonce":${LARGE},`) || /[^\dé]/.test(body.padding))
      tell("exception", { text: "a message has changed" });
    for (const command of body.log.slice(node.log.length)) {
      node.log.push(command);
      tell("apply", { command });
    }
  } else if (body.type === "reset") {
    runs++;
    if (variant === "dies-in-second-run" && runs === 2) process.exit(4);
    // A replay has fewer runs than this, and so survives.
    if (variant === "dies-in-shrinking" && runOfError > 0 && runs > 7) process.exit(3);
    reply({ version: variant === "version-1" ? 1 : 2 });
  } else if (body.type === "init") {
    const operations =
      variant === "pulls" ? [] : ["propose", "read", "compact", "remove_member", "add_member"];
    if (variant === "exits") operations.push("transfer_leadership");
    if (body.msg_id === undefined) tell("exception", { text: "init has no msg_id" });
    if (variant !== "no-init") reply({ operations });
    tell("status", { term: 1, [variant === "typo" ? "isLeader" : "is_leader"]: isLeader });
    tell("restore", { commands: node.log });
    if (variant === "dies-in-shrinking" && node.log.length > 2) {
      runOfError = runs;
      tell("exception", { text: "cannot recover" });
    }
    if (variant === "pid") tell("log", { text: `${process.pid}` });
    if (variant === "leaks" && runs > 1) tell("log", { text: "again" });
    if (variant === "leaks-late" && runs > 5) tell("log", { text: "again" });
  } else if (body.type === "tick") {
    if (time < node.due) tell("exception", { text: "an early tick" });
    node.due = time + 50;
    if (isLeader) broadcast();
    if (isLeader && variant === "pulls") tell("next_command");
  } else if (body.type === "finished") {
    // The command is acknowledged even if its write has failed.
    node.writing--;
    tell("apply", { command: node.log[body.in_reply_to] });
  } else if (body.type === "transfer_leadership") {
    tell("exit", { code: 7 });
    tell("exception", { text: "a line after the exit" });
  } else if (body.type === "propose" && variant === "slow-writes") {
    node.writing++;
    tell("begin_write", { msg_id: node.log.push(body.command) - 1, key: "log", value: node.log });
  } else if (body.type === "propose" && variant === "refuses-all") {
    tell("error", { in_reply_to: body.msg_id, text: "the disk is full" });
  } else if (body.type === "propose" && variant === "refuses" && body.msg_id % 2 === 1) {
    tell("error", { in_reply_to: body.msg_id, code: 11 });
  } else if (body.command !== undefined) {
    if (variant === "throws") tell("exception", { text: "KeyError: 7" });
    if (variant === "garbage") output += "proposing\n";
    if (variant === "two-dones") tell("done", { in_reply_to: id });
    if (variant === "wrong-reply") tell("propose_ok", { in_reply_to: 999 });
    if (variant === "rejects") {
      writeSync(2, "no quorum\n");
      process.exit(64);
    }
    if (variant === "dies") {
      writeSync(2, "out of luck\n");
      process.exit(3);
    }

    node.log.push(body.command);
    if (variant === "sends-first") broadcast();
    if (variant === "replies-first") reply();
    tell("write", { key: "log", value: node.log });
    tell("apply", { command: body.command });
    tell("log", { text: `stored ${body.command}` });
    if (body.type === "propose") reply();
  } else if (body.type === "read")
    reply({ value: variant === "stale" ? [] : node.log.slice(0, node.log.length - node.writing) });
  else if (body.type === "compact") tell("snapshot");
  else if (variant === "ignores-spares" || node.node_ids.includes(body.member)) reply();

  tell("done", { in_reply_to: id, next_tick: node?.due });
  process.stdout.write(output.replaceAll('"NONCE"', LARGE));
}

createInterface({ input: process.stdin }).on("line", handle);
