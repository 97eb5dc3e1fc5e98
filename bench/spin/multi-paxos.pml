/*
 * Multi-Paxos with three servers, N ballots (1 or 2) and two commands, for SPIN. With two ballots,
 * it has the same states as the scenario `two-ballots` of models/consensus/multi-paxos.ts without
 * symmetry reduction and without pruning of obsolete messages.
 *
 * The network is a set: a sent message may be delivered any number of times, or never. With three
 * servers, the first answer completes a quorum, so no server stores votes. Whatever follows from
 * other variables is not stored either. Every action is one atomic step of a single process, so
 * that SPIN stores no intermediate states. There are no assertions.
 */
#ifndef N
#define N 2
#endif
#define FOLLOWER 0
#define PREPARING 1
#define LEADING 2

#define PEER(p, d) ((p + 1 + d) % 3)

/* A proposal takes four bits, and a higher ballot makes a larger number. Command 0 is the no-op. */
#define PROPOSAL(b, command) (4 * (b) + (command))
/* The proposal for slot s, 0 or 1, in a log of two proposals; 0 if there is none. */
#define AT(log, s) (((log) >> (4 * (s))) & 15)
#define PUT(log, s, proposal) log = (log & (240 >> (4 * (s)))) | ((proposal) << (4 * (s)))

byte phase[3];
byte promised[3];
byte accepted[3];
/* The chosen command + 1, in four bits for each slot; 0 if the server does not know it. */
byte chosen[3];
/* The slot of a leader's next proposal. */
byte next[3];
unsigned timeouts : 2;
unsigned submits : 2;

/* A server either proposes a ballot or promises it, at most once. */
#define OF(p, b) (3 * ((b) - 1) + p)
/*
 * Bits 0 and 1: the first unknown slot + 1 in the server's Prepare. Bits 2 and 3: the receiver + 1
 * of its Promise. Bits 4 and 5: the slots for which it has sent Accepted.
 */
byte sent[3 * N];
#define FIRST(p, b) (sent[OF(p, b)] & 3)
#define PROMISED_TO(p, b) ((sent[OF(p, b)] >> 2) & 3)
#define ACKNOWLEDGED(s) (16 << s)
/* The log in the server's Promise. */
byte reported[3 * N];
/* Accept messages, by ballot, which has one leader. For each slot: 4 * (leader + 1) + command. */
byte accepts[N];

/* Scratch variables, which are not part of the state. */
hidden byte found;

/* The part of a log from a slot on; `first` is that slot + 1. */
#define TAIL(log, first) (log & (255 << (4 * ((first) - 1))))

#define PROPOSE(p, s, command) \
  PUT(accepted[p], s, PROPOSAL(promised[p], command)); \
  PUT(accepts[promised[p] - 1], s, 4 * (p + 1) + (command))

#define PREPARED(p, q, b) \
  :: d_step { \
       b > promised[p] && FIRST(q, b) -> \
       phase[p] = FOLLOWER; next[p] = 0; promised[p] = b; \
       sent[OF(p, b)] = 4 * (q + 1); \
       reported[OF(p, b)] = TAIL(accepted[p], FIRST(q, b)) \
     }

/* A new leader proposes the latest command that it finds for a slot, or else a no-op. */
#define TAKE_OVER(p, q, s) \
  if \
  :: s < next[p] && !AT(chosen[p], s) -> \
     found = AT(reported[OF(q, promised[p])], s); \
     found = (found > AT(accepted[p], s) -> found : AT(accepted[p], s)); \
     PROPOSE(p, s, found & 3) \
  :: else \
  fi

#define ANSWERED(p, q) \
  :: d_step { \
       phase[p] == PREPARING && PROMISED_TO(q, promised[p]) == p + 1 -> \
       phase[p] = LEADING; \
       found = accepted[p] | reported[OF(q, promised[p])]; \
       next[p] = (found > 15 -> 2 : found > 0); \
       TAKE_OVER(p, q, 0); \
       TAKE_OVER(p, q, 1) \
     }

#define OFFERED(b, s) PROPOSAL(b, AT(accepts[b - 1], s) & 3)
#define ACCEPTING(p, b, s) \
  :: d_step { \
       b >= promised[p] && AT(accepts[b - 1], s) && AT(accepted[p], s) != OFFERED(b, s) -> \
       phase[p] = FOLLOWER; next[p] = 0; promised[p] = b; \
       PUT(accepted[p], s, OFFERED(b, s)); \
       sent[OF(p, b)] = sent[OF(p, b)] | ACKNOWLEDGED(s) \
     }

#define LEARNING(p, q, s) \
  :: d_step { \
       phase[p] == LEADING && (sent[OF(q, promised[p])] & ACKNOWLEDGED(s)) && !AT(chosen[p], s) -> \
       PUT(chosen[p], s, (AT(accepted[p], s) & 3) + 1) \
     }

#define IS_APPLIED(p, command) \
  (AT(chosen[p], 0) == command + 1 || (AT(chosen[p], 0) && AT(chosen[p], 1) == command + 1))
#define SUBMIT(p, command) \
  :: d_step { \
       phase[p] == LEADING && submits < 2 && !IS_APPLIED(p, command) -> \
       submits++; \
       PROPOSE(p, next[p], command); \
       next[p]++ \
     }

#define IN_BALLOT(p, b) \
  PREPARED(p, PEER(p, 0), b) PREPARED(p, PEER(p, 1), b) ACCEPTING(p, b, 0) ACCEPTING(p, b, 1)

#define WITH_PEER(p, q) ANSWERED(p, q) LEARNING(p, q, 0) LEARNING(p, q, 1)

#define SERVER(p) \
  :: d_step { \
       phase[p] != LEADING && timeouts < N -> \
       timeouts++; \
       phase[p] = PREPARING; \
       promised[p]++; \
       sent[OF(p, promised[p])] = (AT(chosen[p], 0) -> (AT(chosen[p], 1) -> 3 : 2) : 1) \
     } \
  SUBMIT(p, 1) SUBMIT(p, 2) WITH_PEER(p, PEER(p, 0)) WITH_PEER(p, PEER(p, 1))

#define BALLOT(b) IN_BALLOT(0, b) IN_BALLOT(1, b) IN_BALLOT(2, b)

active proctype system()
{
  do
  SERVER(0)
  SERVER(1)
  SERVER(2)
  BALLOT(1)
#if N > 1
  BALLOT(2)
#endif
  od
}
