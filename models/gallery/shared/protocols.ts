/** Gallery entries for flaws in published protocols, or in common readings of them. */
import { issue, type FamousBug } from "./famous-bug.ts";

export const ofProtocols: readonly FamousBug[] = [
  {
    name: "two-phase-blocking",
    year: 1981,
    where: "two-phase commit",
    sentence:
      "The coordinator crashes before announcing its decision, and the participants that voted " +
      "yes block until it recovers.",
    report: {
      title: "Skeen, Nonblocking Commit Protocols",
      url: "https://doi.org/10.1145/582318.582339",
    },
    model: "two-phase-commit",
    shown: {
      fails: "coordinator-crashes",
      holds: "coordinator-crashes",
      of: "three-phase-commit",
      because:
        "Two-phase commit itself has this flaw. Three-phase commit does not block on a " +
        "crashed coordinator: the participants decide by a termination protocol.",
    },
  },
  {
    name: "three-phase-split",
    year: 1983,
    where: "three-phase commit",
    sentence:
      "Timeouts mistake a partition for a crash: the side that knows of all votes commits, and " +
      "the other side aborts.",
    report: {
      title: "Skeen & Stonebraker, A Formal Model of Crash Recovery in a Distributed System",
      url: "https://doi.org/10.1109/TSE.1983.236608",
    },
    model: "three-phase-commit",
    shown: {
      fails: "network-falls-apart",
      holds: "network-is-cut",
      because:
        "Three-phase commit itself has this flaw: a timeout that fires when a peer is silent " +
        "cannot distinguish a partition from a crash. With a perfect failure detector, whose " +
        "timeouts fire only after a crash, both sides wait until the partition heals.",
    },
  },
  {
    name: "dueling-proposers",
    year: 2001,
    where: "Paxos",
    sentence:
      "Two proposers keep preempting each other with higher numbers, and no value is ever chosen.",
    report: {
      title: "Lamport, Paxos Made Simple, section 2.4",
      url: "https://lamport.azurewebsites.net/pubs/paxos-simple.pdf",
    },
    model: "dueling-proposers",
    shown: {
      fails: "two-proposers",
      holds: "a-distinguished-proposer",
      because:
        "Paxos itself has this flaw, as does every protocol without clocks. The livelock ends " +
        "once only a distinguished proposer issues proposals.",
    },
  },
  {
    name: "paxos-forgotten-promise",
    year: 2001,
    where: "Paxos",
    sentence:
      "An acceptor does not persist its promise, restarts, and accepts an old proposal " +
      "that it had promised to reject.",
    report: {
      title: "Lamport, Paxos Made Simple, section 2.2",
      url: "https://lamport.azurewebsites.net/pubs/paxos-simple.pdf",
    },
    model: "paxos",
    shown: { bug: "forgets-its-promise" },
  },
  {
    name: "figure-8",
    year: 2013,
    where: "LogCabin, and Figure 8 of the Raft paper",
    sentence:
      "A leader commits an entry of an earlier term because a majority stores it, and then " +
      "a server without that entry is elected, because its last entry has a higher term.",
    report: issue("logcabin/logcabin/issues/44", "commitment of entries from prior terms"),
    model: "figure-8",
    shown: { bug: "commits-old-entries" },
  },
  {
    name: "paxos-accepted-number",
    year: 2015,
    where: "readings of Paxos Made Simple",
    sentence:
      "An acceptor compares a proposal only with its last promise, not with a proposal that it " +
      "accepted without promising: an older proposal replaces a chosen one.",
    report: {
      title: "Stack Overflow 29880949, Contradiction in Lamport's Paxos made simple paper",
      url: "https://stackoverflow.com/questions/29880949",
    },
    model: "paxos",
    shown: { bug: "accepts-without-a-promise" },
  },
  {
    name: "raft-membership",
    year: 2015,
    where: "the dissertation on Raft",
    sentence:
      "A new leader reconfigures before it has committed an entry, while another log has a " +
      "pending change: the two majorities are disjoint, and a committed entry is lost.",
    report: {
      title: "raft-dev, bug in single-server membership changes",
      url: "https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E",
    },
    model: "raft-membership",
    shown: { bug: "changes-too-early" },
  },
  {
    name: "raft-broken-link",
    year: 2020,
    where: "Raft, as run by etcd in a Cloudflare outage",
    sentence:
      "One link is broken: a server that cannot reach the leader deposes it, and is deposed in " +
      "turn, forever.",
    report: {
      title: "Howard & Abraham, Raft does not Guarantee Liveness in the face of Network Faults",
      url: "https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/",
    },
    model: "raft-elections",
    shown: {
      fails: "one-link-is-broken",
      holds: "pre-votes",
      because:
        "Raft itself has this flaw. With PreVote, a server that still hears from the leader does " +
        "not help to depose it.",
    },
  },
];
