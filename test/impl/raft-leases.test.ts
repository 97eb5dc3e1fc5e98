import { describe, expect, it } from "vitest";
import { ScriptRunner } from "./raft/script.ts";

/**
 * Runs a script in which server 3 is partitioned from leader 1, and tries to be elected and write.
 * Server 1's lease depends on server 2, which acknowledged the last heartbeat.
 */
const played = (...meanwhile: readonly string[]): string => {
  const [request, response] = ["deliver 3>2", "deliver 2>3"];
  // Servers 2 and 3 time out. Server 3 moves to term 2; server 2 learns of that term later.
  const rivals = ["2 lease-timeout", "3 election-timeout", request, response, "lose 3>1"];
  const late = ["2 election-timeout", response];
  const lease = ["1 heartbeat", "lose 1>3", "deliver 1>2", "deliver 2>1"];
  const election = ["3 election-timeout", request, response, request, response];
  const write = ["3 propose x", request, response, request, response];
  const before = ["cluster 1 2 3 eager leaseReads=true", "1 wins", rivals, late, lease].flat();
  const script = [before, meanwhile, election, write, "1 read 7"].flat();
  return new ScriptRunner().play(script.join("\n"));
};

const WRITTEN = /3 applies .* x/;
const READ = "1 serves read 7";

describe("a lease read on a Raft leader", () => {
  it.each([
    ["learns of a newer term", ["deliver 3>2"]],
    [
      "learns of a newer term and gets a duplicate vote request",
      ["repeat 3>2", "deliver 3>2", "deliver 2>3"],
    ],
    ["restarts", ["2 restart"]],
    ["restarts and learns of a newer term", ["2 restart", "deliver 3>2"]],
  ])("is not stale when a follower %s", (_, meanwhile) => {
    const log = played(...meanwhile);
    expect(log).toContain(READ);
    expect(log).not.toMatch(WRITTEN);
  });

  it("must stop before a follower's lease timer fires, since a new leader can then write", () => {
    expect(played("deliver 3>2", "2 lease-timeout")).toMatch(WRITTEN);
  });
});
