/** The assumptions of the contract of `consensus`. */
import { listed } from "../../../base/text.ts";
import { bound, open } from "../../../results/caveats.ts";
import type { AmountOf, TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

export const CONSENSUS_ASSUMPTIONS = {
  twins: bound(() => [
    "Byzantine nodes act like twins, which equivocate and forget, but never send what correct code cannot",
    "for malformed and inconsistent messages, set `liars`",
  ]),
  liars: bound(() => [
    "no violation needs more than malformed or inconsistent copies of a liar's messages",
    "random lies rarely find a fork that needs a fitted certificate, so also check a model of the design",
  ]),
  "failed-liar": bound(() => "a liar may stop with an uncaught error, as one did"),
  "broken-liar": open(() => [
    "the uncaught error that stopped a liar before any lie is no bug of the code",
    "to check that, also search without `liars`",
  ]),
  "opaque-messages": open(() => [
    "no violation needs a lie inside encoded data, though the liars' messages show no number, or have binary fields of varying length",
    "lies see only into objects and JSON, so send that data as JSON",
  ]),
  "real-signatures": open(() => [
    "no violation needs a lie with a valid signature, though the nodes sign or verify by themselves",
    "a real signature rejects every lie, so replace it with node.sign and node.verify",
  ]),
  "unsigned-messages": bound(
    () =>
      "the messages need no signatures, since they show none and no node has called node.verify",
  ),
  "failed-twin": open(() => [
    "the uncaught errors that stopped twins come from their shared identity",
    "to check that, also search without `twins`",
  ]),
  "ordered-links": bound(
    ({ isLossless }: { isLossless: boolean }) =>
      `links never ${isLossless ? "lose, " : ""}duplicate or reorder messages`,
  ),
  "crash-stop": bound(() => "a crashed node never restarts"),
  "durable-state-machine": bound(() => "a crash loses no applied command"),
  "weak-progress": bound(({ isChecked }: { isChecked: boolean }) =>
    isChecked ? "a node that lags need not catch up" : "the cluster need not recover from faults",
  ),
  "unanswered-reads": bound(() => "progress needs no answer to a read"),
  "idle-followers": bound(
    ({ requests }: TextsOf<"requests">) =>
      `a follower need not serve ${listed(requests, "or")}, since none was seen to do so without faults`,
  ),
  "exempt-nodes": bound(
    ({ nodes, duty }: TextsOf<"nodes"> & TextOf<"duty">) =>
      `${listed(nodes)} need not ${duty}, which only other nodes did without faults`,
  ),
  "hanging-requests": open(({ nodes, duty }: TextsOf<"nodes"> & TextOf<"duty">) => [
    `${listed(nodes)} need not ${duty}, though such requests hang there even without faults`,
    'with `clients: "any"`, each node must answer a request or refuse it',
  ]),
  "uncertain-members": bound(
    () =>
      "a node need not catch up once its removal is requested, or until its addition is confirmed, and an interrupted change need not succeed later",
  ),
  "refusing-errors": bound(
    ({ operation }: TextOf<"operation">) =>
      `the errors that \`${operation}\` threw are refusals, and not bugs`,
  ),
  "unread-results": open(({ operation }: TextOf<"operation">) => [
    `the results of \`${operation}\` tell no client of a commit, since none of them is \`true\``,
    "resolve to `true` for a commit, and otherwise to `false`",
  ]),
  "lost-quorum": bound(() => "the cluster need not recover while too many nodes stay down"),
  "no-power-loss": bound(() => [
    "a crash loses no write to a file, even without fsync",
    "to test that, allow the fault `powerLoss`",
  ]),
  "no-outage": bound(() => [
    "the cluster need not serve while a node is lost for good, which no run has tested",
    "that needs a `tolerance` above 0, and a budget for crashes or partitions",
  ]),
  "untested-outages": bound(({ faults }: TextsOf<"faults">) => [
    `no ${listed(faults, "or")} lasts for good`,
    "to test that, name it in `lastingFaults`",
  ]),
  "unchecked-changes": bound(
    () => "progress needs no answer to a membership change while a minority is lost",
  ),
  "unchecked-transfers": bound(() => "a transfer of leadership need not succeed"),
  "kept-storage": bound(() => "a removed node keeps its storage, and is never added again empty"),
  "least-voters": bound(({ count }: AmountOf<"count">) => [
    `the cluster never shrinks below ${count} voters`,
    "to test that, lower `minVoters`",
  ]),
  "long-exchange": open(
    () => "the nodes are meant to keep answering each other, as they did for hundreds of messages",
  ),
  "instant-storage": bound(() => [
    "a write to node.storage takes no time, so no message arrives during it",
    "if the code awaits its writes, use node.asyncStorage",
  ]),
  "instant-program-writes": bound(() => [
    "the program's `write` takes no time and never fails, so no message arrives during it",
    "if the code goes on while it writes, use `begin_write` (in Go, BeginWrite)",
  ]),
  "reliable-storage": bound(() => [
    "no write to the store fails",
    "to test that, allow the fault `diskError`",
  ]),
  "steady-clocks": bound(({ isProgram }: { isProgram: boolean }) => [
    "no read relies on a clock",
    `to test a lease, allow the ${isProgram ? "fault `clockDrift`" : "faults `clockDrift` and `clockJump`"}`,
  ]),
  "monotonic-program": open(() => [
    "the program does not rely on the wall clock, since `clockJump` does not reach a stepped program",
    "remove that fault",
  ]),
  "uninterrupted-goroutines": bound(() => [
    "no goroutine is interrupted between two statements, except before a lock and after a select",
    "to find data races, use Go's race detector",
  ]),
  "no-stalls": bound(() => [
    "no goroutine stalls at a lock or a select, which no run has tested",
    "if the code has any, give `pause` a budget, and renew the package stepped with `init`",
  ]),
  "no-sent-snapshot": bound(() => [
    "no node needs the snapshot of another, since no run has sent one",
    "to test that, keep fewer entries after a compaction",
  ]),
  "blocked-goroutines": bound(
    () => "a goroutine may wait on a channel for ever, as long as the cluster makes progress",
  ),
  "steady-map-order": bound(
    () =>
      "the code does not rely on two loops over a map having the same order, which they have within a step",
  ),
  "real-go-clock": bound(() => [
    "the Go code does not depend on the clock or the timers of the package time, which are real",
    "to simulate them, set `goroutines`",
  ]),
  "no-client-retries": bound(() => [
    "no client sends a command again",
    "to test sessions, set `retries`",
  ]),
  supervisor: bound(() => "a supervisor restarts a node that exits"),
  "repeated-commands": open(() => [
    "a command may enter the log twice, as it did",
    "to forbid that, set `atMostOnce`",
  ]),
  "duplicated-commands": bound(() => [
    "a command that is sent twice may enter the log twice, as it did",
    "to forbid that, set `atMostOnce`",
  ]),
  "leaders-without-terms": bound(() => [
    "two nodes may lead at the same time",
    "to check that, report a `term` or set `exclusiveLeader`",
  ]),
  "untested-features": bound(
    ({ features }: TextsOf<"features">) =>
      `no violation involves ${listed(features, "or")}, which no run has reported`,
  ),
} satisfies WorldCaveatTable;
