/**
 * A small IBFT (Moniz, "The Istanbul BFT Consensus Algorithm", 2020), which stands in for your code.
 * It decides one block at each height, in as many rounds as that takes. A block is one command.
 */

export interface Options {
  readonly id: string;
  readonly members: readonly string[];
  readonly timeout: number;
  readonly send: (to: string, message: Message) => void;
  readonly sign: (content: string) => string;
  readonly verify: (signer: string, content: string, signature: string) => boolean;
  readonly nextCommand: () => string;
  readonly apply: (command: string) => void;
}

export interface Message {
  readonly type: string;
  readonly height: number;
  readonly round: number;
  /** In a round change, the block that the sender has last prepared; empty if there is none. */
  readonly block: string;
  /** The messages that justify a proposal, a round change or a decision. */
  readonly certificate: readonly Message[];
  readonly from: string;
  readonly signature: string;
}

const contentOf = ({ type, height, round, block, certificate }: Message) =>
  JSON.stringify([type, height, round, block, certificate]);

export function createBft({ id, members, timeout, ...node }: Options) {
  const faulty = Math.floor((members.length - 1) / 3);
  const quorum = Math.floor((members.length + faulty) / 2) + 1;
  const decisions: Message[] = [];
  /** The latest message of each type from each node, at this height. */
  const latest = new Map<string, Message>();
  let height = 0;
  let round = 0;
  /** The certificate of the block that this node has last prepared. */
  let prepared: readonly Message[] = [];
  /** The types of the messages that this node has sent in this round. */
  const sent = new Set<string>();
  let timer = setTimeout(() => {});

  const proposerOf = (at: number) => members[(height + at) % members.length];
  const signed = (type: string, block: string, certificate: readonly Message[] = []) => {
    const message = { type, height, round, block, certificate, from: id, signature: "" };
    return { ...message, signature: node.sign(contentOf(message)) };
  };
  const broadcast = (message: Message) => {
    sent.add(message.type);
    for (const to of members) node.send(to, message);
  };
  const received = (type: string) => [...latest.values()].filter((m) => m.type === type);

  // What a node checks

  function isAuthentic(m: Message): boolean {
    return (
      [m?.height, m?.round].every((number) => Number.isSafeInteger(number) && number >= 0) &&
      typeof m.block === "string" &&
      Array.isArray(m.certificate) &&
      members.includes(m.from) &&
      node.verify(m.from, contentOf(m), m.signature)
    );
  }

  function isQuorum(list: readonly Message[], type: string, at: number): boolean {
    return (
      list.every((m) => isValid(m) && m.type === type && m.round === at) &&
      new Set(list.map((m) => m.from)).size >= quorum
    );
  }

  function certifies({ certificate, block }: Message, type: string): boolean {
    return (
      isQuorum(certificate, type, certificate[0]?.round ?? 0) &&
      // To see a fork, delete the next line and the && before it: any quorum then decides any block.
      certificate.every((vote) => vote.block === block)
    );
  }

  /** The block that a proposal must repeat, after these round changes; empty if it is free. */
  const lockOf = (changes: readonly Message[]) => {
    const prepares = changes.flatMap((m) => m.certificate.slice(0, 1));
    return prepares.toSorted((a, b) => b.round - a.round)[0]?.block ?? "";
  };

  function isValid(m: Message): boolean {
    if (!isAuthentic(m) || m.height !== height) return false;
    if (m.type === "decision") return certifies(m, "commit");
    if (m.type === "change") return m.certificate.length === 0 || certifies(m, "prepare");
    if (m.type !== "proposal") return m.type === "prepare" || m.type === "commit";

    if (m.from !== proposerOf(m.round) || !/^c\d+$/.test(m.block)) return false;
    if (m.round === 0) return true;
    return (
      isQuorum(m.certificate, "change", m.round) && [m.block, ""].includes(lockOf(m.certificate))
    );
  }

  // Heights and rounds

  function beginHeight() {
    latest.clear();
    prepared = [];
    enterRound(0);
    // The block time keeps a healthy cluster from making blocks without a pause.
    const begun = height;
    setTimeout(() => {
      if (height === begun && round === 0 && proposerOf(0) === id)
        broadcast(signed("proposal", node.nextCommand()));
    }, timeout / 2);
  }

  function enterRound(next: number) {
    round = next;
    sent.clear();
    clearTimeout(timer);
    timer = setTimeout(onTimeout, timeout);
  }

  /** A node leaves a round only if a quorum has reached it. Otherwise it repeats its round change. */
  function onTimeout() {
    const arrived = received("change").filter((m) => m.round >= round);
    if (round === 0 || arrived.length >= quorum) return changeRound(round + 1);
    announceRound();
    timer = setTimeout(onTimeout, timeout);
  }

  function changeRound(next: number) {
    enterRound(next);
    announceRound();
  }

  const announceRound = () => broadcast(signed("change", prepared[0]?.block ?? "", prepared));

  function decide(block: string, commits: readonly Message[]) {
    decisions.push(signed("decision", block, commits));
    node.apply(block);
    height++;
    beginHeight();
  }

  // Messages

  function receive(m: Message) {
    // A node that changes rounds at an old height has fallen behind, and catches up by certificates.
    if (isAuthentic(m) && m.type === "change")
      for (const decision of decisions.slice(m.height)) node.send(m.from, decision);
    if (!isValid(m)) return;

    const key = `${m.type} ${m.from}`;
    if (m.round >= (latest.get(key)?.round ?? 0)) latest.set(key, m);
    const votes = received(m.type).filter(
      (vote) => vote.round === m.round && vote.block === m.block,
    );

    if (m.type === "decision") decide(m.block, m.certificate);
    else if (m.type === "commit" && votes.length >= quorum) decide(m.block, votes);
    else if (m.type === "change") onRoundChange();
    else if (m.type === "proposal") {
      if (m.round > round) changeRound(m.round);
      if (m.round === round && !sent.has("prepare")) broadcast(signed("prepare", m.block));
    } else if (
      m.type === "prepare" &&
      m.round === round &&
      votes.length >= quorum &&
      !sent.has("commit")
    ) {
      prepared = votes;
      broadcast(signed("commit", m.block));
    }
  }

  function onRoundChange() {
    // Of any faulty + 1 nodes that are ahead, one is correct.
    const ahead = received("change").toSorted((a, b) => b.round - a.round)[faulty]?.round ?? 0;
    if (ahead > round) changeRound(ahead);

    const changes = received("change").filter((m) => m.round === round);
    if (proposerOf(round) === id && changes.length >= quorum && !sent.has("proposal"))
      broadcast(signed("proposal", lockOf(changes) || node.nextCommand(), changes));
  }

  beginHeight();
  return {
    receive,
    height: () => height,
    round: () => round,
    isProposer: () => proposerOf(round) === id,
  };
}
