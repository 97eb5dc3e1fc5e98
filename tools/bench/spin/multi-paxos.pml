/*
 * models/consensus/multi-paxos.ts with three servers. Parameters: commands (at most 2) and told.
 * Limits: LeaderTimeout (at most 2) and Submit (at most 3), which also bounds the slots.
 */
#define NODES 3
#include "common.pml"

#define FOLLOWER 0
#define PREPARING 1
#define LEADING 2

/* Slots begin at 0. A proposal takes four bits, and a higher ballot makes a larger number. */
#define PROPOSAL(b, command) (4 * (b) + (command))
#define AT(proposals, s) GET(proposals, 4, s)
#define TAIL(proposals, first) ((proposals) >> 4 * (first) << 4 * (first))
/* A map from slots to commands has two bits for each: the command + 1, or 0. The no-op is 0. */
#define HAS(map, s) GET(map, 2, s)
#define COMMAND(map, s) (GET(map, 2, s) - 1)

typedef Server {
  unsigned phase : 2;
  unsigned promised : 2;
  unsigned accepted : 12;
  unsigned chosen : 6;
  /* Two bits for each command. */
  unsigned applied : 4;
  unsigned promises : 3;
  unsigned next : 2;
  unsigned found : 12;
  /* Three bits for each slot. */
  unsigned votes : 9;
  /* The Chosen messages that it has sent. */
  unsigned announced : 6
};
Server server[3];
#define me server[self]
unsigned timeouts : 2;
unsigned submits : 2;

/* The messages that a server has sent in one ballot. */
typedef Sent {
  /* Prepare: the first unknown slot + 1. */
  unsigned prepare : 3;
  /* Promise: the receiver + 1, and the accepted proposals. */
  unsigned promise : 2;
  unsigned reported : 12;
  unsigned accept : 6;
  /* Accepted: a bit for each slot and peer. */
  unsigned acknowledged : 6
};
Sent sent[6];
#define SENT(p, b) sent[3 * (b - 1) + p]

/* History: for each slot and command, the ballot in which it was first learned. */
int history;
#define LEARNED_IN(s, command) GET(history, 2, 3 * s + command)

inline follow(self, b) {
  me.phase = FOLLOWER; me.promised = b; me.promises = 0; me.found = 0; me.next = 0; me.votes = 0
}

inline propose(self, s, command) {
  PUT(SENT(self, me.promised).accept, 2, s, (command) + 1);
  PUT(me.accepted, 4, s, PROPOSAL(me.promised, command))
}

inline takeOver(self, s) {
  if
  :: s < me.next && !HAS(me.chosen, s) -> propose(self, s, AT(me.found, s) & 3)
  :: else
  fi
}

#define FIRST_UNKNOWN (HAS(me.chosen, 0) -> (HAS(me.chosen, 1) -> (HAS(me.chosen, 2) -> 3 : 2) : 1) : 0)
#define IS_APPLIED(command) (GET(me.applied, 2, 0) == command || GET(me.applied, 2, 1) == command)
inline apply(self, s) {
  if
  :: s < FIRST_UNKNOWN && COMMAND(me.chosen, s) > 0 && !IS_APPLIED(COMMAND(me.chosen, s)) ->
     ADD(me.applied, COMMAND(me.chosen, s) << (me.applied -> 2 : 0))
  :: else
  fi
}

inline learn(self, s, command) {
  /* chosen-for-good */
  assert(!HAS(me.chosen, s) || COMMAND(me.chosen, s) == (command));
  PUT(me.chosen, 2, s, (command) + 1);
  PUT(me.votes, 3, s, 0);
  me.applied = 0; apply(self, 0); apply(self, 1); apply(self, 2);
  if
  :: !LEARNED_IN(s, (command)) -> PUT(history, 2, 3 * s + (command), me.promised)
  :: else
  fi
}

#define OFFERED(d, b, s) PROPOSAL(b, COMMAND(SENT(PEER(d), b).accept, s))
#define ON_ACCEPT(d, b, s) \
  :: d_step { \
       b >= me.promised && HAS(SENT(PEER(d), b).accept, s) && AT(me.accepted, s) != OFFERED(d, b, s) -> \
       follow(self, b); \
       PUT(me.accepted, 4, s, OFFERED(d, b, s)); \
       ADD(SENT(self, b).acknowledged, BIT(2 * s + d)) \
     }

#define IN_BALLOT(d, b) \
  ON_ACCEPT(d, b, 0) ON_ACCEPT(d, b, 1) ON_ACCEPT(d, b, 2) \
  :: d_step { \
       b > me.promised && SENT(PEER(d), b).prepare -> \
       follow(self, b); \
       SENT(self, b).promise = PEER(d) + 1; \
       SENT(self, b).reported = TAIL(me.accepted, SENT(PEER(d), b).prepare - 1) \
     }

#define IN_SLOT(d, s) \
  :: d_step { \
       me.phase == LEADING && !HAS(me.chosen, s) \
         && (SENT(PEER(d), me.promised).acknowledged & BIT(2 * s + 1 - d)) -> \
       ADD(me.votes, BIT(3 * s + PEER(d))); \
       if \
       :: IS_MAJORITY(GET(me.votes, 3, s) | BIT(self)) -> \
          learn(self, s, AT(me.accepted, s) & 3); \
          PUT(me.announced, 2, s, told * HAS(me.chosen, s)) \
       :: else \
       fi \
     } \
  :: d_step { \
       told && HAS(server[PEER(d)].announced, s) && !HAS(me.chosen, s) -> \
       learn(self, s, COMMAND(server[PEER(d)].announced, s)) \
     }

#define MERGE(d, s) \
  PUT(me.found, 4, s, MAX(AT(me.found, s), AT(SENT(PEER(d), me.promised).reported, s)))
#define IS_USED(s) (AT(me.found, s) || HAS(me.chosen, s))
#define WITH_PEER(d) \
  IN_BALLOT(d, 1) IN_BALLOT(d, 2) IN_SLOT(d, 0) IN_SLOT(d, 1) IN_SLOT(d, 2) \
  :: d_step { \
       me.phase == PREPARING && SENT(PEER(d), me.promised).promise == self + 1 -> \
       ADD(me.promises, BIT(PEER(d))); MERGE(d, 0); MERGE(d, 1); MERGE(d, 2); \
       if \
       :: IS_MAJORITY(me.promises) -> \
          me.next = (IS_USED(2) -> 3 : (IS_USED(1) -> 2 : IS_USED(0))); \
          takeOver(self, 0); takeOver(self, 1); takeOver(self, 2); \
          me.phase = LEADING; me.promises = 0; me.found = 0 \
       :: else \
       fi \
     }

#define ON_SUBMIT(command) \
  :: d_step { \
       me.phase == LEADING && submits < Submit && command <= commands && !IS_APPLIED(command) -> \
       submits++; propose(self, me.next, command); me.next = me.next + 1 \
     }

#define STEPS \
  :: d_step { \
       me.phase != LEADING && timeouts < LeaderTimeout -> \
       timeouts++; \
       follow(self, me.promised + 1); \
       me.phase = PREPARING; me.promises = BIT(self); me.found = TAIL(me.accepted, FIRST_UNKNOWN); \
       SENT(self, me.promised).prepare = FIRST_UNKNOWN + 1 \
     } \
  ON_SUBMIT(1) ON_SUBMIT(2) WITH_PEER(0) WITH_PEER(1)

#define ONE_COMMAND(s) (!LEARNED_IN(s, 0) + !LEARNED_IN(s, 1) + !LEARNED_IN(s, 2) >= 2)
#define APPLIED(p, at) GET(server[p].applied, 2, at)
#define AGREE(p, q, at) (!APPLIED(p, at) || !APPLIED(q, at) || APPLIED(p, at) == APPLIED(q, at))
#define SAME_ORDER(p, q) (AGREE(p, q, 0) && AGREE(p, q, 1))
#define ONCE(p) (!APPLIED(p, 1) || APPLIED(p, 0) != APPLIED(p, 1))

#define INVARIANTS \
  ALWAYS(EVERY(ONE_COMMAND)) /* agreement */ \
  ALWAYS(EVERY_PAIR(SAME_ORDER)) /* same-order */ \
  ALWAYS(EVERY(ONCE)) /* exactly-once */

#include "system.pml"
