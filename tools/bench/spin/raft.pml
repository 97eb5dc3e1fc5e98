/*
 * models/consensus/raft.ts without heartbeats. Parameter: servers (3 or 5).
 * Limits: ElectionTimeout (at most 3), Command (at most 2) and Replicate (at most NODES).
 */
#define NODES servers
#include "common.pml"

#define FOLLOWER 0
#define CANDIDATE 1
#define LEADER 2

/* A log has two bits for the term of each entry. Indices begin at 1. */
#define TERM_AT(log, index) GET((log) << 2, 2, index)
#define LENGTH(log) ((log) > 3 -> 2 : (log) > 0)
#define UP_TO(log, index) PREFIX(log, 2, index)
/* The last entry's term and index, as one number that is larger for a more up-to-date log. */
#define LAST(log) (4 * TERM_AT(log, LENGTH(log)) + LENGTH(log))

typedef Server {
  unsigned phase : 2;
  unsigned term : 2;
  /* votedFor + 1, or 0. */
  unsigned voted : 3;
  unsigned votes : NODES;
  unsigned log : 4;
  unsigned commit : 2;
  byte next[PEERS];
  byte match[PEERS]
};
Server server[NODES];
#define me server[self]
unsigned elections : 2;
unsigned commands : 2;
unsigned replications : 3;

/* RequestVote, by candidate and term: LAST(log) + 1. */
byte requests[3 * NODES];
#define REQUEST(p, t) requests[NODES * (t - 1) + p]
/* The replies of server p to its peer d in term t. */
byte replies[3 * NODES * PEERS];
#define REPLIES(p, d, t) replies[NODES * PEERS * (t - 1) + PEERS * p + d]
#define RECEIVED(d, reply) (REPLIES(PEER(d), BACK(d), me.term) & reply)
#define APPENDED(index) BIT(index)
#define REFUSED(index) BIT(3 + index)
#define VOTE BIT(6)
#if NODES == 3
#define MESSAGE short
#else
#define MESSAGE int
#endif
/* AppendEntries, sorted, so that equal sets are equal arrays. */
MESSAGE appends[NODES];
#define TERM(m) GET(m, 2, 0)
#define PREV_INDEX(m) GET(m, 2, 1)
#define PREV_TERM(m) GET(m, 2, 2)
#define COMMIT(m) GET(m, 2, 3)
#define ENTRIES(m) GET(m, 4, 2)
#define TO(m) ((m >> 12) / PEERS)
#define FROM_PEER(m) ((m >> 12) % PEERS)

/* History: the leaders of each term, and the term in which each entry was first committed. */
short elected;
short committed;
#define ENTRY(index, t) (3 * (index - 1) + t - 1)
#define COMMITTED_IN(index, t) GET(committed, 2, ENTRY(index, t))

/* Temporaries, which are 0 between steps. */
MESSAGE message, other;
byte i, oldTerm, oldVote;

#define RESET(d) me.next[d] = 0; me.match[d] = 0;
inline follow(self) {
  me.phase = FOLLOWER; me.votes = 0;
  EACH_PEER(RESET)
}

inline hear(self, t) {
  if
  :: t > me.term -> me.term = t; me.voted = 0; follow(self)
  :: else
  fi
}

inline replicate(self, d) {
  i = me.next[d] - 1;
  message = (me.term | i << 2 | TERM_AT(me.log, i) << 4 | me.commit << 6
    | (me.log >> 2 * i) << 8 | (PEERS * PEER(d) + BACK(d)) << 12);
  i = 0;
  do
  :: message == 0 || message == appends[i] -> break
  :: else ->
     if
     :: message > appends[i] -> other = appends[i]; appends[i] = message; message = other
     :: else
     fi;
     i++
  od;
  replications++; message = 0; other = 0; i = 0
}

inline append(self, m) {
  hear(self, TERM(m));
  follow(self);
  if
  :: TERM_AT(me.log, PREV_INDEX(m)) != PREV_TERM(m) ->
     ADD(REPLIES(self, FROM_PEER(m), me.term), REFUSED(PREV_INDEX(m)))
  :: else ->
     i = PREV_INDEX(m) + LENGTH(ENTRIES(m));
     other = UP_TO(me.log, PREV_INDEX(m)) | ENTRIES(m) << 2 * PREV_INDEX(m);
     me.log = (UP_TO(me.log, i) == other -> me.log : other);
     me.commit = MAX(me.commit, MIN(COMMIT(m), i));
     ADD(REPLIES(self, FROM_PEER(m), me.term), APPENDED(i));
     other = 0; i = 0
  fi
}

#define HOLDS_1(d) | (me.match[d] >= 1) << d
#define HOLDS_2(d) | (me.match[d] >= 2) << d
#define HOLDERS(index) (BIT(PEERS) EACH_PEER(HOLDS_##index))
#define MAY_COMMIT(index) (TERM_AT(me.log, index) == me.term && IS_MAJORITY(HOLDERS(index)))
inline advanceCommit(self) {
  do
  :: me.commit < (MAY_COMMIT(2) -> 2 : MAY_COMMIT(1)) ->
     me.commit = me.commit + 1;
     if
     :: !COMMITTED_IN(me.commit, TERM_AT(me.log, me.commit)) ->
        PUT(committed, 2, ENTRY(me.commit, TERM_AT(me.log, me.commit)), me.term)
     :: else
     fi
  :: else -> break
  od
}

/* A step that can change the term or the vote, with the property votes-once. */
#define VOTING(guard, effect) \
  :: d_step { \
       guard -> oldTerm = me.term; oldVote = me.voted; effect; \
       assert(me.term > oldTerm || (me.term == oldTerm && (!oldVote || oldVote == me.voted))); \
       oldTerm = 0; oldVote = 0 \
     }

#define GRANTS(c, t) (t == me.term && (!me.voted || me.voted == c + 1) && REQUEST(c, t) > LAST(me.log))
#define ON_REQUEST_VOTE(d, t) \
  VOTING(REQUEST(PEER(d), t) && (t > me.term || GRANTS(PEER(d), t)), \
    hear(self, t); \
    if \
    :: GRANTS(PEER(d), t) -> me.voted = PEER(d) + 1; ADD(REPLIES(self, d, t), VOTE) \
    :: else \
    fi)

#define ON_APPEND_ENTRIES(k) \
  VOTING(appends[k] && TO(appends[k]) == self && TERM(appends[k]) >= me.term, \
    append(self, appends[k]))

#define ON_APPENDED(d, index) \
  :: d_step { \
       me.phase == LEADER && RECEIVED(d, APPENDED(index)) && index > me.match[d] -> \
       me.match[d] = index; me.next[d] = index + 1; advanceCommit(self); skip \
     }

#define START_AFTER_LOG(d) me.next[d] = LENGTH(me.log) + 1;
inline start(self) { EACH_PEER(START_AFTER_LOG) }

#define WITH_PEER(d) \
  ON_REQUEST_VOTE(d, 1) ON_REQUEST_VOTE(d, 2) ON_REQUEST_VOTE(d, 3) \
  ON_APPENDED(d, 1) ON_APPENDED(d, 2) \
  :: d_step { \
       me.phase == CANDIDATE && RECEIVED(d, VOTE) -> \
       ADD(me.votes, BIT(PEER(d))); \
       if \
       :: IS_MAJORITY(me.votes) -> \
          me.phase = LEADER; me.votes = 0; \
          start(self); \
          ADD(elected, BIT(NODES * (me.term - 1) + self)) \
       :: else \
       fi \
     } \
  :: d_step { me.phase == LEADER && replications < Replicate -> replicate(self, d) } \
  :: d_step { \
       me.next[d] - 1 > me.match[d] && RECEIVED(d, REFUSED(me.next[d] - 1)) -> me.next[d]-- \
     }

#define STEPS \
  VOTING(me.phase != LEADER && elections < ElectionTimeout, \
    elections++; \
    me.phase = CANDIDATE; me.term = me.term + 1; me.voted = self + 1; me.votes = BIT(self); \
    REQUEST(self, me.term) = LAST(me.log) + 1) \
  :: d_step { \
       me.phase == LEADER && commands < Command -> \
       commands++; ADD(me.log, me.term << 2 * LENGTH(me.log)) \
     } \
  EACH_PEER(WITH_PEER) \
  EACH_PEER(ON_APPEND_ENTRIES) ON_APPEND_ENTRIES(PEERS)

#define ONE_LEADER(t) AT_MOST_ONE(GET(elected, NODES, t))
#define LOGS_MATCH(p, q) \
  (!TERM_AT(server[p].log, 2) || TERM_AT(server[p].log, 2) != TERM_AT(server[q].log, 2) \
    || server[p].log == server[q].log)
#define HAS(p, index, t) \
  (!COMMITTED_IN(index, t) || server[p].term <= COMMITTED_IN(index, t) || TERM_AT(server[p].log, index) == t)
#define HAS_ALL(p, index) (HAS(p, index, 1) && HAS(p, index, 2) && HAS(p, index, 3))
#define IS_COMPLETE(p) (server[p].phase != LEADER || (HAS_ALL(p, 1) && HAS_ALL(p, 2)))
#define ONE_ENTRY(index) (!COMMITTED_IN(index, 1) + !COMMITTED_IN(index, 2) + !COMMITTED_IN(index, 3) >= 2)
#define APPLY_ALIKE(p, q) (!UP_TO(server[p].log ^ server[q].log, MIN(server[p].commit, server[q].commit)))

#define INVARIANTS \
  ALWAYS(ONE_LEADER(0) && ONE_LEADER(1) && ONE_LEADER(2)) /* election-safety */ \
  ALWAYS(EVERY_PAIR(LOGS_MATCH)) /* log-matching */ \
  ALWAYS(EVERY(IS_COMPLETE)) /* leader-completeness */ \
  ALWAYS(ONE_ENTRY(1) && ONE_ENTRY(2) && EVERY_PAIR(APPLY_ALIKE)) /* state-machine-safety */

#include "system.pml"
