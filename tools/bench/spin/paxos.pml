/*
 * models/consensus/paxos.ts with two proposers, majorities, and neither clients nor learners.
 * Parameters: nodes (3 or 5 acceptors) and ballots (at most 4).
 */
#define NODES nodes
#include "common.pml"

/* Proposer p has the value p + 1. A higher ballot makes a larger proposal, and 0 is none. */
#define OWNER(b) ((b - 1) % 2)
#define PROPOSAL(b, value) (4 * b + value)

/* A proposer has sent Prepare for each of its ballots up to this one. */
byte ballot[2];
/* The acceptors whose promises a proposer has received. */
byte promisers[2];
byte promised[NODES];
byte accepted[NODES];

/* Promise, by ballot and acceptor: the reported proposal + 1. */
byte promises[4 * NODES];
#define PROMISE(b, a) promises[NODES * (b - 1) + a]
/* Accept, by ballot: the value. */
byte accepts;
#define VALUE(b) GET(accepts, 2, b - 1)

/* History: the acceptors that have voted in each ballot. */
byte voters[4];

/* Temporaries, which are 0 between steps. */
byte i, latest;

inline propose(b) {
  for (i : 0 .. NODES - 1) {
    latest = (promisers[OWNER(b)] & BIT(i) -> MAX(latest, PROMISE(b, i) - 1) : latest)
  }
  PUT(accepts, 2, b - 1, (latest -> latest & 3 : OWNER(b) + 1));
  promisers[OWNER(b)] = 0; i = 0; latest = 0
}

/* The steps of a proposer are listed with those of the acceptors. */
#define IN_BALLOT(b) \
  :: d_step { \
       self == OWNER(b) && b <= ballots && ballot[OWNER(b)] == MAX(0, b - 2) -> \
       ballot[OWNER(b)] = b; promisers[OWNER(b)] = 0 \
     } \
  :: d_step { \
       ballot[OWNER(b)] >= b && b > promised[self] -> \
       promised[self] = b; PROMISE(b, self) = accepted[self] + 1 \
     } \
  :: d_step { \
       ballot[OWNER(b)] == b && !VALUE(b) && PROMISE(b, self) -> \
       ADD(promisers[OWNER(b)], BIT(self)); \
       if \
       :: IS_MAJORITY(promisers[OWNER(b)]) -> propose(b) \
       :: else \
       fi \
     } \
  :: d_step { \
       VALUE(b) && b >= promised[self] && accepted[self] != PROPOSAL(b, VALUE(b)) -> \
       promised[self] = b; accepted[self] = PROPOSAL(b, VALUE(b)); ADD(voters[b - 1], BIT(self)) \
     }

#define STEPS IN_BALLOT(1) IN_BALLOT(2) IN_BALLOT(3) IN_BALLOT(4)

#define CHOSEN(b) (IS_MAJORITY(voters[b - 1]) -> VALUE(b) : 0)
#define INVARIANTS ALWAYS((CHOSEN(1) | CHOSEN(2) | CHOSEN(3) | CHOSEN(4)) != 3) /* agreement */

#include "system.pml"
