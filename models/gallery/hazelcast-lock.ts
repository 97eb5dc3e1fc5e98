/**
 * Locks in Hazelcast: every reachable member records the lock holder, and a network partition
 * leaves two clusters that both keep running. Hazelcast granted the lock on both sides; here only a
 * majority may grant it.
 *
 * Source    Jepsen, "Hazelcast 3.8.3" (2017). Hazelcast 3.12 fixes this with majority quorums.
 * Network   none. Acquiring a lock is one atomic step of all members that reach each other.
 * Left out  Unlocking, and merging the two clusters.
 */
import {
  add,
  always,
  become,
  cite,
  type Context,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";

const Member = S.Struct({ lost: S.ReadonlySet(NodeId), holder: S.NullOr(NodeId) });
type Member = typeof Member.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ members: int(1, 5) }),
  roles: { member: { state: Member, timers: { MemberLost: { peer: NodeId } } } },
});

const member = rules.member({
  MemberLost: cite("background", (node, { peer }) =>
    node.lost.has(peer) ? null : become({ ...node, lost: add(node.lost, peer) }),
  ),
});

/** Whether the step includes every member that this member still considers reachable. */
const areAllSeen = ({ lost }: Member, { partners }: Together, { everyone }: Context): boolean =>
  partners.length + 1 + lost.size === everyone.length;

/** Grants the lock to a member if no reachable member knows of a holder. */
const lock = (node: Member, others: readonly Member[], self: NodeId) =>
  [node, ...others].every(({ holder }) => holder === null)
    ? {
        node: become<Member>({ ...node, holder: self }),
        partners: others.map((other) => become<Member>({ ...other, holder: self })),
      }
    : null;

const holders = observe({ member: ({ holder }, { self }) => ({ hasLock: holder === self }) });

export default model({
  name: "hazelcast-lock",
  source: "Jepsen 2017",
  population: ({ members }) => ({ member: members }),
  initial: { member: () => [become({ lost: empty, holder: null })] },
  rules: { member },
  joint: {
    Lock: {
      role: "member",
      with: "member",
      rule: cite("locks", (node, others, together, context) => {
        const isMajority = context.quorum([context.self, ...together.partners], context.everyone);
        return areAllSeen(node, together, context) && isMajority
          ? lock(node, others, context.self)
          : null;
      }),
    },
  },
  properties: {
    /** Mutual exclusion: at most one member holds the lock. */
    exclusive: always(holders, ({ member }) => member.filter(({ hasLock }) => hasLock).length <= 1),
    locks: sometimes(holders, ({ member }) => member.some(({ hasLock }) => hasLock)),
  },
  scenarios: {
    "falls-apart": {
      parameters: { members: 4 },
      silence: ["MemberLost"],
      faults: { partition: 1 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 709 },
    },
  },
  bugs: {
    "locks-in-a-minority": {
      breaks: "exclusive",
      in: "falls-apart",
      length: 7,
      joint: {
        Lock: {
          rule: (node, others, together, context) =>
            areAllSeen(node, together, context) ? lock(node, others, context.self) : null,
        },
      },
    },
  },
});
