/** One round of Ben-Or's consensus. Its versions for crashes and traitors differ only in thresholds. */
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  cite,
  empty,
  hasVoted,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../language/protocol.ts";
import { Bit, BITS, BitVotes, bitWith, isUnanimous } from "./thresholds.ts";

/** A bit is the paper's D-message; "?" says that no bit had enough reports. */
const Proposal = S.Literal(0, 1, "?");
const Node = S.Struct({
  input: Bit,
  hasStarted: S.Boolean,
  proposal: S.NullOr(Proposal),
  /** The node's input to the next round; null until this one ends. */
  estimate: S.NullOr(S.Literal(0, 1, "coin")),
  hasDecided: S.Boolean,
  reports: BitVotes,
  proposals: S.ReadonlySet(S.Struct({ by: NodeId, value: Proposal })),
});
type Node = typeof Node.Type;

export const roles = {
  node: {
    state: Node,
    receives: { Report: { value: Bit }, Propose: { value: Proposal } },
    requests: { Start: {} },
  },
};

const Thresholds = S.Struct({ wait: S.Int, propose: S.Int, adopt: S.Int, decide: S.Int });
const { observe, rules, to } = vocabulary({ parameters: Thresholds, roles });

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const idle = { hasStarted: false, proposal: null, estimate: null, hasDecided: false };

export const initial = {
  node: () =>
    BITS.map((input) => become<Node>({ input, ...idle, reports: empty, proposals: empty })),
};

/** A message that arrives before its step waits in the network. */
export const node = rules.node({
  Start: cite("step 1", (node, _, { self, peers }) => {
    if (node.hasStarted) return null;
    const reports = add(node.reports, { by: self, value: node.input });
    return become(
      { ...node, hasStarted: true, reports },
      to(peers, "Report", { value: node.input }),
    );
  }),
  Report: cite("step 2", (node, { from, value }, { self, peers, parameters }) => {
    if (!node.hasStarted || node.proposal !== null || hasVoted(node.reports, from)) return null;
    const reports = add(node.reports, { by: from, value });
    if (!atLeast(parameters.wait, reports)) return become({ ...node, reports });
    const proposal = bitWith(parameters.propose, reports) ?? ("?" as const);
    const proposals = add(node.proposals, { by: self, value: proposal });
    const next: Node = { ...node, proposal, reports: empty, proposals };
    return become(next, to(peers, "Propose", { value: proposal }));
  }),
  Propose: cite("step 3", (node, { from, value }, { parameters: { wait, adopt, decide } }) => {
    if (node.proposal === null || node.estimate !== null || hasVoted(node.proposals, from))
      return null;
    const proposals = add(node.proposals, { by: from, value });
    if (!atLeast(wait, proposals)) return become({ ...node, proposals });
    const decision = bitWith(decide, proposals);
    const estimate = decision ?? bitWith(adopt, proposals) ?? "coin";
    return become({ ...node, estimate, hasDecided: decision !== null, proposals: empty });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

/** Whether a node has proposed anything but its input, or ended the round without deciding it. */
const hasWavered = ({ input, proposal, estimate, hasDecided }: Node): boolean =>
  (proposal !== null && proposal !== input) ||
  (estimate !== null && !(hasDecided && estimate === input));

const outcomes = observe({ node: ({ estimate, hasDecided }) => ({ estimate, hasDecided }) });
const inputs = observe({ node: (node) => ({ input: node.input, hasWavered: hasWavered(node) }) });
const waiting = observe({ node: ({ estimate }, { up }) => up && estimate === null });

export const agreement = always(outcomes, ({ node }) =>
  node.every((p) => !p.hasDecided || node.every((q) => [null, p.estimate].includes(q.estimate))),
);
export const unanimity = always(
  inputs,
  ({ node }) => !isUnanimous(node) || !node.some((p) => p.hasWavered),
);
export const roundEnds = atQuiescence(waiting, ({ node }) => !node.includes(true));
export const allDecide = sometimes(outcomes, ({ node }) => node.every((p) => p.hasDecided));
