/*
 * Raft with three servers, two elections and one command, for SPIN. It has the same states as the
 * scenario `two-terms` of models/consensus/raft.ts without symmetry reduction and without pruning
 * of obsolete messages.
 *
 * The network is a set: a sent message may be delivered any number of times, or never. A log has at
 * most one entry and is represented by that entry's term, or 0 if empty. With three servers, the
 * first vote that a candidate receives elects it. Every action is one atomic step of a single
 * process, so that SPIN stores no intermediate states. There are no assertions.
 */
#define FOLLOWER 0
#define CANDIDATE 1
#define LEADER 2

/* The peers of server p are PEER(p, 0) and PEER(p, 1). To that peer, p is its peer 1 - d. */
#define PEER(p, d) ((p + 1 + d) % 3)

byte phase[3];
byte term[3];
/* votedFor + 1; 0 if the server has not voted. */
byte voted[3];
byte log[3];
byte commit[3];
/* Leader state for peer d. Bit d: nextIndex is past the entry. Bit 2 + d: matchIndex is 1. */
byte known[3];
byte elections;
bit commands;

/* RequestVote messages, per candidate: one for term 1, and one for term 2 per possible log. */
short requests;
#define REQUEST(c, t, last) (1 << (3 * c + t - 1 + last))

/* The messages that server p has sent to its peer d in term t. */
#define LINK(t, p, d) (6 * (t - 1) + 2 * p + d)
byte answers[12];
#define VOTE 1
#define APPENDED_NOTHING 2
#define APPENDED 4
#define REFUSED 8
/*
 * AppendEntries messages, by number: 0 is for an empty log, 1 to 4 carry the entry, and 5 to 8 are
 * heartbeats after it. In each group of four, two are for an entry of term 1 and two for term 2;
 * the second of each pair marks the entry as committed.
 */
short appends[12];
#define ENTRY(k) ((k + 1) / 2 - 2 * (k > 4))
#define TOLD(k) (k > 0 && k % 2 == 0)

/* A higher term turns any server into a follower that has not voted. */
#define HEAR(p, t) \
  if \
  :: t > term[p] -> term[p] = t; voted[p] = 0; phase[p] = FOLLOWER; known[p] = 0 \
  :: else \
  fi

#define GRANTS(p, c, t, last) (t == term[p] && (voted[p] == 0 || voted[p] == c + 1) && last >= log[p])
#define REQUESTED(p, d, t, last) \
  :: d_step { \
       (requests & REQUEST(PEER(p, d), t, last)) && (t > term[p] || GRANTS(p, PEER(p, d), t, last)) -> \
       HEAR(p, t); \
       if \
       :: GRANTS(p, PEER(p, d), t, last) -> \
          voted[p] = PEER(p, d) + 1; \
          answers[LINK(t, p, d)] = answers[LINK(t, p, d)] | VOTE \
       :: else \
       fi \
     }

#define ANSWERED(p, d, t) \
  :: d_step { \
       (answers[LINK(t, PEER(p, d), 1 - d)] & VOTE) && phase[p] == CANDIDATE && t == term[p] -> \
       phase[p] = LEADER; \
       known[p] = (log[p] > 0 -> 3 : 0) \
     } \
  :: d_step { \
       (answers[LINK(t, PEER(p, d), 1 - d)] & REFUSED) && t == term[p] && (known[p] & (5 << d)) == (1 << d) -> \
       known[p] = known[p] - (1 << d) \
     } \
  :: d_step { \
       (answers[LINK(t, PEER(p, d), 1 - d)] & APPENDED) && phase[p] == LEADER && t == term[p] && !(known[p] & (4 << d)) -> \
       known[p] = known[p] | (5 << d); \
       commit[p] = (log[p] == t -> 1 : commit[p]) \
     }

#define APPENDING(p, d, t, k) \
  :: d_step { \
       (appends[LINK(t, PEER(p, d), 1 - d)] & (1 << k)) && t >= term[p] -> \
       HEAR(p, t); \
       phase[p] = FOLLOWER; \
       known[p] = 0; \
       if \
       :: k > 4 && log[p] != ENTRY(k) -> \
          answers[LINK(t, p, d)] = answers[LINK(t, p, d)] | REFUSED \
       :: else -> \
          log[p] = (k > 0 -> ENTRY(k) : log[p]); \
          commit[p] = (TOLD(k) -> 1 : commit[p]); \
          answers[LINK(t, p, d)] = answers[LINK(t, p, d)] | (k > 0 -> APPENDED : APPENDED_NOTHING) \
       fi \
     }

#define REPLICATE(p, d) \
  :: d_step { \
       phase[p] == LEADER -> \
       appends[LINK(term[p], p, d)] = appends[LINK(term[p], p, d)] \
         | (log[p] == 0 -> 1 : 1 << (2 * log[p] - 1 + commit[p] + ((known[p] & (1 << d)) -> 4 : 0))) \
     }

#define WITH_PEER(p, d) \
  REQUESTED(p, d, 1, 0) REQUESTED(p, d, 2, 0) REQUESTED(p, d, 2, 1) \
  ANSWERED(p, d, 1) ANSWERED(p, d, 2) \
  APPENDING(p, d, 1, 0) APPENDING(p, d, 1, 1) APPENDING(p, d, 1, 2) \
  APPENDING(p, d, 1, 5) APPENDING(p, d, 1, 6) \
  APPENDING(p, d, 2, 0) APPENDING(p, d, 2, 1) APPENDING(p, d, 2, 2) \
  APPENDING(p, d, 2, 3) APPENDING(p, d, 2, 4) APPENDING(p, d, 2, 5) \
  APPENDING(p, d, 2, 6) APPENDING(p, d, 2, 7) APPENDING(p, d, 2, 8) \
  REPLICATE(p, d)

#define SERVER(p) \
  :: d_step { \
       phase[p] != LEADER && elections < 2 -> \
       elections++; \
       term[p] = term[p] + 1; \
       voted[p] = p + 1; \
       phase[p] = CANDIDATE; \
       requests = requests | REQUEST(p, term[p], log[p]) \
     } \
  :: d_step { phase[p] == LEADER && !commands -> commands = 1; log[p] = term[p] } \
  WITH_PEER(p, 0) WITH_PEER(p, 1)

active proctype system()
{
  do
  SERVER(0)
  SERVER(1)
  SERVER(2)
  od
}
