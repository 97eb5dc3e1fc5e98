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
    remedy: "If that is the wrong server, give `w.app` the option `port`.",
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
  "unreached-timer": {
    title: "A timer beyond the end of the run",
    example: { kind: "unreached-timer", host: "worker", ms: 3_600_000 },
    meaning:
      "A run ends while a long timer is pending, although it was prolonged, so it does not test the " +
      "timer's callback.",
    remedy: "Set a `duration` that is longer than the timer, or shorten the timer in the test.",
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
