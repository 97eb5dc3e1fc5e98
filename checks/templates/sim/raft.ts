/** A stand-in for your implementation: a minimal Raft, whose messages carry the whole log. */

export interface State {
  term: number;
  votedFor: string | null;
  log: { term: number; command: string | null }[];
}

export interface Message extends Pick<State, "term" | "log"> {
  type: string;
  commit: number;
}

export interface Options {
  id: string;
  peers: readonly string[];
  electionTimeout: number;
  send: (to: string, message: Message) => void;
  load: () => Promise<State | undefined>;
  save: (state: State) => Promise<void>;
  apply: (command: string | null) => void;
}

export async function createRaft({ id, peers, electionTimeout, send, load, save, apply }: Options) {
  let { term, votedFor, log }: State = (await load()) ?? { term: 0, votedFor: null, log: [] };
  let role = "follower";
  let commit = 0;
  let timer = startTimer();
  const votes = new Set();
  // For each peer, how many entries of this leader's log it has stored.
  const stored = new Map();
  const majority = Math.floor((peers.length + 1) / 2) + 1;

  // The state changes at once, so that no other message finds it outdated during a write.
  let saved = Promise.resolve();
  const persist = () => void (saved = save({ term, votedFor, log }));

  /** Sends a message once the state that it shows is durable. */
  function post(to: string, type: string) {
    const message = { type, term, commit, log };
    void saved.then(() => send(to, message));
  }

  function startTimer() {
    return setTimeout(onTimeout, electionTimeout * (role === "leader" ? 0.5 : 1 + Math.random()));
  }

  function become(next: string) {
    role = next;
    clearTimeout(timer);
    timer = startTimer();
  }

  function onTimeout() {
    if (role === "leader") return replicate();
    term++;
    votedFor = id;
    persist();
    votes.clear();
    become("candidate");
    for (const peer of peers) post(peer, "requestVote");
  }

  function replicate() {
    become("leader");
    for (const peer of peers) post(peer, "append");
  }

  function propose(command: string | null) {
    if (role !== "leader") throw new Error("not the leader");
    log = [...log, { term, command }];
    persist();
    replicate();
  }

  function commitUpTo(length: number) {
    for (const { command } of log.slice(commit, length)) apply(command);
    commit = Math.max(commit, length);
  }

  /** Positive if the sender's log is more up to date than ours, and negative if it is less so. */
  function compareLogs({ log: theirs }: Message) {
    return (theirs.at(-1)?.term ?? 0) - (log.at(-1)?.term ?? 0) || theirs.length - log.length;
  }

  function receive(from: string, message: Message) {
    if (message.term < term) return;
    if (message.term > term) {
      term = message.term;
      votedFor = null;
      persist();
      if (role !== "follower") become("follower");
    }

    if (message.type === "requestVote" && (votedFor ?? from) === from) {
      // To see a violation, delete the next line: a node that lacks entries can then lead.
      if (compareLogs(message) < 0) return;
      votedFor = from;
      persist();
      become("follower");
      post(from, "vote");
    } else if (message.type === "vote" && role === "candidate") {
      if (votes.add(from).size + 1 < majority) return;
      stored.clear();
      become("leader");
      // With this no-op, each log that a leader sends ends in an entry of its own term.
      propose(null);
    } else if (message.type === "append") {
      if (compareLogs(message) > 0) {
        log = message.log;
        persist();
      }
      become("follower");
      commitUpTo(message.commit);
      post(from, "appended");
    } else if (message.type === "appended" && role === "leader") {
      stored.set(from, message.log.length);
      const copies = [...stored.values()].filter((length) => length >= message.log.length);
      if (copies.length + 1 >= majority) commitUpTo(message.log.length);
    }
  }

  return {
    receive,
    propose,
    term: () => term,
    votedFor: () => votedFor,
    isLeader: () => role === "leader",
  };
}
