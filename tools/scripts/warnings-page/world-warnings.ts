/** Explains each kind of warning about a world. The texts are here to keep them out of the bundles. */
import type { WorldWarning } from "../../../checks/sim/kernel/caveats.ts";

export const EXPLAINED_WORLD_WARNINGS: {
  readonly [Warning in WorldWarning as Warning["kind"]]: {
    readonly title: string;
    readonly example: Warning;
    readonly meaning: string;
    readonly remedy: string;
  };
} = {
  "unknown-host": {
    title: "An unknown host",
    example: {
      kind: "unknown-host",
      host: "app",
      target: "api.example.com",
      known: ["app", "db"],
      isOutside: true,
    },
    meaning:
      "The code connects to a name that no host of the world has. The properties may hold only " +
      "because the call fails.",
    remedy: "Correct the name, add the host, or answer for an outside API with `w.service`.",
  },
  "unknown-local-port": {
    title: "Nothing at a local port",
    example: { kind: "unknown-local-port", host: "app", port: 6379 },
    meaning: "The application connects to a port of `localhost` at which the world has no server.",
    remedy: "Add that server to the world, and give the application its address in `env`.",
  },
  "second-port": {
    title: "An application with two ports",
    example: { kind: "second-port", host: "app", called: 9090, other: 3000 },
    meaning:
      "The application starts several HTTP servers, and its clients call the first one that " +
      "listens.",
    remedy: "Give `w.app` the option `port`.",
  },
  "remote-instance": {
    title: "An instance from a remote call",
    example: { kind: "remote-instance", remote: "db", type: "Money" },
    meaning:
      "A method behind `host.remote` returns an instance of a class without `async` methods. " +
      "You may mean it as a plain value, but each of its methods becomes a remote call that " +
      "returns a promise.",
    remedy: "Return plain data, and build the instance in the caller.",
  },
  "unawaited-result": {
    title: "A remote result that is not awaited",
    example: { kind: "unawaited-result", method: "db.balance.isZero" },
    meaning:
      "A synchronous method of an instance from `host.remote` has returned a value, but its caller " +
      "got a promise, and did not await it. In a condition, a promise counts as true.",
    remedy: "Return plain data, and build the instance in the caller. Or await the call.",
  },
  "shared-promise": {
    title: "A promise that two hosts share",
    example: { kind: "shared-promise", host: "client", settler: "server" },
    meaning:
      "Two hosts communicate through memory, which real processes cannot. No delay or network " +
      "fault is tried on that path.",
    remedy: "Put the shared object behind `host.remote`, or poll.",
  },
  "missing-project-file": {
    title: "A file of the project that a host misses",
    example: { kind: "missing-project-file", host: "app", path: ".env" },
    meaning: "The host runs in the folder `/`, and looks there for a file that your project has.",
    remedy: "Give the host the option `cwd`, or start it with `w.app`.",
  },
  "unused-replacement": {
    title: "A replacement without effect",
    example: { kind: "unused-replacement", name: "./mailer.js" },
    meaning: "No run has loaded a module that the option `replace` names.",
    remedy:
      "Correct the name, or delete the entry. If the module is loaded late, let the world reach " +
      "that code.",
  },
  "unfinished-host": {
    title: "A host that never finishes",
    example: { kind: "unfinished-host", host: "client", isWaiting: true, isWorking: false },
    meaning:
      "The host's function returned in no run, so its last statements were never tested. The " +
      'text may also say that it "did not return in any run".',
    remedy:
      "Find what the function waits for. If it only needs more time, raise `duration`. " +
      "If it is meant to wait for ever, as a server does, start it without awaiting it. " +
      "If it is a worker's loop, state with `w.sometimes` what it achieves.",
  },
  "hung-host": {
    title: "A host that hangs in some runs",
    example: { kind: "hung-host", host: "worker", token: "TOKEN" },
    meaning:
      "The host's function returns in some runs. In this one it still waits when nothing is " +
      "left to happen but heartbeats, as after a lost wake-up, or it polls for ever.",
    remedy:
      "Replay the token to see what it waits for. If it may wait for ever, as a candidate for a " +
      "lock does, do not await that.",
  },
  "undone-goal": {
    title: "A goal that a later timer undoes",
    example: { kind: "undone-goal", property: "the order is kept", token: "TOKEN" },
    meaning:
      "An `eventually` property holds at the usual end of a run. It is false again once the " +
      "prolonged run has fired the pending timers, such as that of a clean-up.",
    remedy: "Replay the token to see the timer. If it is meant to do that, set a `duration`.",
  },
  "unrelated-error": {
    title: "An uncaught error beside the selected properties",
    example: { kind: "unrelated-error", reason: "probe throws Error: too slow", token: "TOKEN" },
    meaning:
      "A search for certain properties has met an uncaught error, and has gone on. The error ends " +
      "its host's process, so the rest of that run tests less.",
    remedy: "Replay the token to see the error, and fix it.",
  },
  "unreached-timer": {
    title: "A timer beyond the end of the run",
    example: { kind: "unreached-timer", host: "worker", ms: 3_600_000 },
    meaning:
      "A run ends while a long timer is pending, although it was prolonged, so it does not test the " +
      "timer's callback. Or the timer fires only at the very end, where no fault or delay meets its I/O.",
    remedy: "Set a `duration` that is longer than the timer, or shorten the timer in the test.",
  },
  "unexplained-body": {
    title: "A body that no serial order gives",
    example: {
      kind: "unexplained-body",
      requests: "take and take at once",
      difference: "reply #1 has body.ticket = 2 instead of 1",
      token: "TOKEN",
    },
    meaning:
      "Two concurrent requests of `w.races` leave the right data, but one gets a body that it gets " +
      "in no serial order. That may be a ticket that is handed out twice, or only another wording.",
    remedy: "Set the option `bodies`, or put the harmless field in `ignore`.",
  },
  "shared-value": {
    title: "One random value in two replies",
    example: {
      kind: "shared-value",
      requests: "login and login at once",
      difference: "login.body.token",
      token: "TOKEN",
    },
    meaning:
      "Both requests get the same random value, although each gets its own in a serial order. " +
      "One client may have got the other's token.",
    remedy: "If the requests may share the value, `ignore` its field. If not, the run is a race.",
  },
  "unexplained-redis": {
    title: "An order or expiry in Redis that no serial order leaves",
    example: {
      kind: "unexplained-redis",
      requests: "edit and edit at once",
      difference: "redis:jobs",
      token: "TOKEN",
    },
    meaning:
      "Redis has the right values, but a list or stream has them in another order, or a key has " +
      "lost or gained its expiry.",
    remedy:
      "If that is harmless, `ignore` it, as in `redis:jobs.position` or `redis:cart.expires`.",
  },
  "unexplained-after-fault": {
    title: "Calls or keys that a fault has left incomplete",
    example: {
      kind: "unexplained-after-fault",
      requests: "pay and its retry",
      difference: "api.example.com/emails",
      token: "TOKEN",
    },
    meaning:
      "After a fault, the outside calls or the data in Redis do not fit PostgreSQL's rows, as when " +
      "an order is stored and its e-mail is never sent.",
    remedy: "Make the effect recoverable, as with an outbox, or `ignore` it if it may be lost.",
  },
  "repeated-call": {
    title: "A repeated call that may be a write",
    example: {
      kind: "repeated-call",
      requests: "signUp and signUp at once",
      difference: "api.example.com/verify",
      token: "TOKEN",
    },
    meaning:
      "A run sends a POST more often than any serial order does. The endpoint is named like a " +
      "read, but its name may also mean a write, such as sending a code.",
    remedy: "If it changes nothing, `ignore` it. If it does, the run is a race.",
  },
  "failed-retry": {
    title: "A retry that fails",
    example: {
      kind: "failed-retry",
      requests: "pay and its retry",
      difference: "500",
      token: "TOKEN",
    },
    meaning:
      "The request takes effect once, but its retry gets a server error or no reply, so the client " +
      "never learns the result.",
    remedy:
      "Answer a repeated request with its first reply, or refuse it with a status such as 409.",
  },
  "aborted-start": {
    title: "An interrupted set-up",
    example: { kind: "aborted-start", message: "(the error of the interrupted program)" },
    meaning:
      "The search was stopped while a program of its set-up, such as a migrator, was running. " +
      "The warning is the error that names this program. The world is not at fault.",
    remedy: "Raise the timeout.",
  },
  "slow-step": {
    title: "A step that outlasts the timeout",
    example: { kind: "slow-step" },
    meaning:
      "The search's timeout cut a step off before its own `stepTimeout`. The step may be an " +
      "endless loop, or only slow.",
    remedy: "Raise the search's timeout above `stepTimeout`, or make the step faster.",
  },
  "unconfirmed-violation": {
    title: "An unconfirmed violation",
    example: { kind: "unconfirmed-violation", property: "exclusive", token: "TOKEN" },
    meaning:
      "The simulator repeats a failing run before it reports it, and the search was stopped " +
      "before that.",
    remedy: "Replay the token, or raise the timeout.",
  },
  "problem-after-failure": {
    title: "An early end of the search for further failures",
    example: { kind: "problem-after-failure", message: "(the reason)", token: "TOKEN" },
    meaning:
      "After it had found a failure, the search met a run that cannot be simulated. There may " +
      "be more failures than the report lists.",
    remedy: "Replay the token, remove the cause, and search again.",
  },
  "token-without-phases": {
    title: "A token of version 1",
    example: { kind: "token-without-phases" },
    meaning:
      "The token's run violates a property, but not when it is replayed with the phases of " +
      "Node's event loop. So the violation may be impossible on Node.",
    remedy: "Search again without the token, and keep the new token if the violation is found.",
  },
};
