/*
 * models/consensus/zab.ts with three servers.
 * Limits: Lead (at most 3), Timeout, Write (at most 2) and LinkBroken.
 */
#define NODES 3
#include "common.pml"

#define LOOKING 0
#define FOLLOWING 1
#define LEADING 2
#define STOPPED 3

#define DISCOVERY 0
#define SYNCHRONIZATION 1
#define ACTIVATION 2
#define BROADCAST 3

/* A zxid takes four bits, and a log has two of them. */
#define ZXID(epoch, counter) (4 * (epoch) + (counter))
#define EPOCH_OF(zxid) ((zxid) >> 2)
#define AT(log, at) GET(log, 4, at)
#define LENGTH(log) ((log) > 15 -> 2 : (log) > 0)
#define LAST(log) ((log) > 15 -> (log) >> 4 : (log))
#define APPENDED(log, entries) ((log) | (entries) << 4 * LENGTH(log))
#define COUNT_UP_TO(log, zxid) ((AT(log, 0) && AT(log, 0) <= (zxid)) + (AT(log, 1) && AT(log, 1) <= (zxid)))
#define UP_TO(log, zxid) PREFIX(log, 4, COUNT_UP_TO(log, zxid))
#define AFTER(log, zxid) ((log) >> 4 * COUNT_UP_TO(log, zxid))

/* A leader's record of a peer is 0, or KNOWN with a zxid and a flag. */
#define KNOWN 16
#define COUNTS 32
#define READY 32
#define OWN 2

typedef Server {
  unsigned phase : 2;
  unsigned stage : 2;
  /* The peer that it follows + 1, or 0. */
  unsigned leader : 2;
  unsigned acceptedEpoch : 2;
  unsigned currentEpoch : 2;
  unsigned log : 8;
  unsigned onDisk : 8;
  unsigned delivered : 2;
  /* For each peer and for the server itself, at OWN: its acceptedEpoch + 1, or 0. */
  byte informed[3];
  byte agreed[2];
  byte followers[2]
};
Server server[3];
#define me server[self]
#define LAST_DELIVERED (me.delivered -> AT(me.log, me.delivered - 1) : 0)
unsigned leads : 2;
unsigned timeouts : 3;
unsigned writes : 2;
unsigned breaks : 2;

/* The servers that have sent Leading, which can be delivered again. */
unsigned leading : 3;
/* The other messages are in FIFO links. Entries is the second half of a Sync. A full link is an error. */
mtype = { FollowerInfo, LeaderInfo, AckEpoch, Sync, Entries, NewLeader, UpToDate, Proposal, Ack, Commit };
chan link[6] = [11] of { mtype, byte };
#define TO(d) link[2 * self + d]
#define FROM(d) link[2 * PEER(d) + 1 - d]
/* `extra` is the method of a Sync, or in AckEpoch the currentEpoch + 1. */
#define FIELDS(epoch, zxid, extra) ((zxid) | (epoch) << 4 | (extra) << 6)
#define M_ZXID (fields & 15)
#define M_EPOCH GET(fields, 2, 2)
#define M_EXTRA GET(fields, 2, 3)
#define DIFF 0
#define TRUNC 1
#define SNAP 2

/* History: for each zxid the epoch that first committed it, and the leaders of each epoch. */
int committed;
short established;
#define COMMITTED_IN(zxid) GET(committed, 2, zxid)

/* Temporaries, which are 0 between steps. */
mtype kind;
byte fields, entries, after;

inline forget(self, d) {
  me.informed[d] = 0; me.agreed[d] = 0; me.followers[d] = 0
}

inline restartElection(self) {
  me.phase = LOOKING; me.stage = DISCOVERY; me.leader = 0;
  forget(self, 0); forget(self, 1); me.informed[OWN] = 0
}

#define SEND_IF(condition, d, tag, value) if :: condition -> TO(d) ! tag, value :: else fi

inline sync(self, d, zxid) {
  me.followers[d] = KNOWN | zxid;
  after = UP_TO(me.log, zxid);
  after = LAST(after);
  entries = (EPOCH_OF(after) == EPOCH_OF(zxid) -> AFTER(me.log, after) : me.log);
  TO(d) ! Sync, FIELDS(me.currentEpoch, after,
    (after == zxid -> DIFF : (EPOCH_OF(after) == EPOCH_OF(zxid) -> TRUNC : SNAP)));
  TO(d) ! Entries, UP_TO(entries, ZXID(me.currentEpoch, 0));
  TO(d) ! NewLeader, FIELDS(me.currentEpoch, 0, 0);
  entries = AFTER(entries, ZXID(me.currentEpoch, 0));
  SEND_IF(AT(entries, 0), d, Proposal, AT(entries, 0));
  SEND_IF(AT(entries, 1), d, Proposal, AT(entries, 1))
}

inline syncIfAgreed(self, d) {
  if
  :: me.agreed[d] -> sync(self, d, (me.agreed[d] & 15)); me.agreed[d] = 0
  :: else
  fi
}

inline deliverAsLeader(self) {
  if
  :: !COMMITTED_IN(AT(me.log, me.delivered)) -> PUT(committed, 2, AT(me.log, me.delivered), me.currentEpoch)
  :: else
  fi;
  me.delivered = me.delivered + 1
}

#define WITH_SELF(holds) (BIT(OWN) | (holds(0) != 0) | (holds(1) != 0) << 1)
#define IS_READY(d) (me.followers[d] & READY)
#define HOLDS_NEXT(d) (IS_READY(d) && (me.followers[d] & 15) >= AT(me.log, me.delivered))
inline commit(self) {
  do
  :: AT(me.log, me.delivered) && IS_MAJORITY(WITH_SELF(HOLDS_NEXT)) ->
     deliverAsLeader(self);
     SEND_IF(IS_READY(0), 0, Commit, LAST_DELIVERED);
     SEND_IF(IS_READY(1), 1, Commit, LAST_DELIVERED)
  :: else -> break
  od;
  skip
}

#define IS_INFORMED(d) me.informed[d]
inline onFollowerInfo(self, d) {
  if
  :: !me.informed[OWN] ->
     me.followers[d] = 0; me.agreed[d] = 0;
     TO(d) ! LeaderInfo, FIELDS(me.acceptedEpoch, 0, 0)
  :: else ->
     me.informed[d] = M_EPOCH + 1;
     if
     :: IS_MAJORITY(WITH_SELF(IS_INFORMED)) ->
        me.acceptedEpoch = MAX(me.informed[OWN], MAX(me.informed[0], me.informed[1]));
        SEND_IF(me.informed[0], 0, LeaderInfo, FIELDS(me.acceptedEpoch, 0, 0));
        SEND_IF(me.informed[1], 1, LeaderInfo, FIELDS(me.acceptedEpoch, 0, 0));
        me.informed[0] = 0; me.informed[1] = 0; me.informed[OWN] = 0
     :: else
     fi
  fi
}

#define IS_AHEAD \
  (M_EXTRA - 1 > me.currentEpoch || (M_EXTRA - 1 == me.currentEpoch && M_ZXID > LAST(me.log)))
#define IS_COUNTED(d) (me.agreed[d] & COUNTS)
inline onAckEpoch(self, d) {
  if
  :: me.stage != DISCOVERY -> sync(self, d, M_ZXID)
  :: me.stage == DISCOVERY && IS_AHEAD -> restartElection(self)
  :: else ->
     me.agreed[d] = KNOWN | M_ZXID | (M_EXTRA -> COUNTS : 0);
     if
     :: IS_MAJORITY(WITH_SELF(IS_COUNTED)) ->
        me.currentEpoch = M_EPOCH; me.onDisk = me.log; me.stage = SYNCHRONIZATION;
        syncIfAgreed(self, 0); syncIfAgreed(self, 1)
     :: else
     fi
  fi
}

#define ENTERS (M_ZXID == ZXID(me.currentEpoch, 0))
inline onAck(self, d) {
  me.followers[d] = KNOWN | MAX(M_ZXID, me.followers[d] & 15) | (ENTERS -> READY : IS_READY(d));
  if
  :: me.stage == BROADCAST ->
     SEND_IF(ENTERS, d, UpToDate, FIELDS(me.currentEpoch, LAST_DELIVERED, 0));
     commit(self)
  :: me.stage != BROADCAST && IS_MAJORITY(WITH_SELF(IS_READY)) ->
     me.stage = BROADCAST; me.delivered = 0;
     do
     :: AT(me.log, me.delivered) -> deliverAsLeader(self)
     :: else -> break
     od;
     ADD(established, BIT(3 * (me.currentEpoch - 1) + self));
     SEND_IF(IS_READY(0), 0, UpToDate, FIELDS(me.currentEpoch, LAST_DELIVERED, 0));
     SEND_IF(IS_READY(1), 1, UpToDate, FIELDS(me.currentEpoch, LAST_DELIVERED, 0))
  :: else
  fi
}

#define IS_SYNCHRONIZING (M_EPOCH == me.acceptedEpoch && me.stage == SYNCHRONIZATION)
inline fromLeader(self, d) {
  if
  :: kind == LeaderInfo && (M_EPOCH > me.acceptedEpoch || (M_EPOCH == me.acceptedEpoch && me.stage == DISCOVERY)) ->
     TO(d) ! AckEpoch, FIELDS(M_EPOCH, LAST(me.log), (M_EPOCH > me.acceptedEpoch -> me.currentEpoch + 1 : 0));
     me.acceptedEpoch = M_EPOCH; me.stage = SYNCHRONIZATION
  :: kind == Sync && IS_SYNCHRONIZING ->
     me.log = (M_EXTRA == DIFF -> me.log : (M_EXTRA == TRUNC -> UP_TO(me.log, M_ZXID) : 0));
     after = LAST(me.log);
     me.log = APPENDED(me.log, AFTER(entries, after))
  :: kind == NewLeader && IS_SYNCHRONIZING ->
     me.currentEpoch = M_EPOCH; me.stage = ACTIVATION; me.onDisk = me.log;
     TO(d) ! Ack, ZXID(M_EPOCH, 0)
  :: kind == UpToDate && M_EPOCH == me.currentEpoch && me.stage >= ACTIVATION ->
     if
     :: M_ZXID && M_ZXID != AT(me.log, 0) && M_ZXID != AT(me.log, 1) -> me.phase = STOPPED
     :: else -> me.stage = BROADCAST; me.delivered = MAX(me.delivered, COUNT_UP_TO(me.log, M_ZXID))
     fi
  :: kind == Proposal && EPOCH_OF(M_ZXID) == me.currentEpoch && me.stage >= ACTIVATION && M_ZXID > LAST(me.log) ->
     me.log = APPENDED(me.log, M_ZXID); me.onDisk = me.log;
     TO(d) ! Ack, M_ZXID
  :: kind == Commit && EPOCH_OF(M_ZXID) == me.currentEpoch && me.stage == BROADCAST && M_ZXID > LAST_DELIVERED ->
     if
     :: AT(me.log, me.delivered) == M_ZXID -> me.delivered = me.delivered + 1
     :: else -> me.phase = STOPPED
     fi
  :: else
  fi
}

inline fromFollower(self, d) {
  if
  :: kind == FollowerInfo -> onFollowerInfo(self, d)
  :: kind == AckEpoch && !me.informed[OWN] && M_EPOCH == me.acceptedEpoch -> onAckEpoch(self, d)
  :: kind == Ack && me.followers[d] && EPOCH_OF(M_ZXID) == me.currentEpoch -> onAck(self, d)
  :: else
  fi
}

/* A message that no rule takes is discarded. */
#define WITH_PEER(d) \
  :: d_step { \
       FROM(d) ? kind, fields -> \
       if \
       :: kind == Sync -> FROM(d) ? Entries, entries \
       :: else \
       fi; \
       if \
       :: me.leader == d + 1 -> fromLeader(self, d) \
       :: me.phase == LEADING -> fromFollower(self, d) \
       :: else \
       fi; \
       kind = 0; fields = 0; entries = 0; after = 0 \
     } \
  :: d_step { \
       me.phase == LOOKING && (leading & BIT(PEER(d))) -> \
       me.phase = FOLLOWING; me.leader = d + 1; \
       TO(d) ! FollowerInfo, FIELDS(me.acceptedEpoch, 0, 0) \
     } \
  :: d_step { \
       breaks < LinkBroken && (me.informed[d] || me.agreed[d] || me.followers[d]) -> \
       breaks++; forget(self, d) \
     }

#define STEPS \
  :: d_step { \
       me.phase == LOOKING && leads < Lead -> \
       leads++; me.phase = LEADING; me.informed[OWN] = me.acceptedEpoch + 1; ADD(leading, BIT(self)) \
     } \
  :: d_step { \
       (me.phase == FOLLOWING || me.phase == LEADING) && timeouts < Timeout -> \
       timeouts++; restartElection(self) \
     } \
  :: d_step { \
       me.phase == LEADING && me.stage == BROADCAST && writes < Write -> \
       writes++; \
       me.log = APPENDED(me.log, 1 + MAX(LAST(me.log), ZXID(me.currentEpoch, 0))); me.onDisk = me.log; \
       SEND_IF(me.followers[0], 0, Proposal, LAST(me.log)); \
       SEND_IF(me.followers[1], 1, Proposal, LAST(me.log)); \
       commit(self) \
     } \
  WITH_PEER(0) WITH_PEER(1)

#define DELIVERED(p, at) (at < server[p].delivered -> AT(server[p].log, at) : 0)
#define AGREE(p, q) (!PREFIX(server[p].log ^ server[q].log, 4, MIN(server[p].delivered, server[q].delivered)))
#define IS_COMMITTED(zxid) (!zxid || COMMITTED_IN(zxid))
#define INTEGRITY(p) (IS_COMMITTED(DELIVERED(p, 0)) && IS_COMMITTED(DELIVERED(p, 1)))
#define FOLLOWS(zxid, before) (!zxid || zxid == before + 1 || (zxid > before && (zxid & 3) == 1))
#define IN_ORDER(p) (FOLLOWS(DELIVERED(p, 0), 0) && FOLLOWS(DELIVERED(p, 1), DELIVERED(p, 0)))
#define HAS(p, zxid) \
  (!zxid || EPOCH_OF(zxid) >= server[p].currentEpoch || AT(server[p].log, 0) == zxid || AT(server[p].log, 1) == zxid)
#define HAS_DELIVERED(p, q) (HAS(p, DELIVERED(q, 0)) && HAS(p, DELIVERED(q, 1)))
#define KEEPS(p, zxid) (!COMMITTED_IN(zxid) || HAS(p, zxid))
#define KEEPS_EPOCH(p, epoch) (KEEPS(p, ZXID(epoch, 1)) && KEEPS(p, ZXID(epoch, 2)))
#define IS_COMPLETE(p) \
  (server[p].phase != LEADING || server[p].stage != BROADCAST \
    || (HAS_DELIVERED(p, 0) && HAS_DELIVERED(p, 1) && HAS_DELIVERED(p, 2) && KEEPS_EPOCH(p, 1) && KEEPS_EPOCH(p, 2)))
#define ONE_LEADER(epoch) AT_MOST_ONE(GET(established, 3, epoch))
#define RUNS(p) (server[p].phase != STOPPED)

#define INVARIANTS \
  ALWAYS(EVERY_PAIR(AGREE)) /* agreement */ \
  ALWAYS(EVERY(INTEGRITY)) /* integrity */ \
  ALWAYS(EVERY(IN_ORDER)) /* primary-order */ \
  ALWAYS(IS_COMPLETE(0)) /* primary-integrity and committed-survives */ \
  ALWAYS(IS_COMPLETE(1)) \
  ALWAYS(IS_COMPLETE(2)) \
  ALWAYS(EVERY(ONE_LEADER)) /* one-leader */ \
  ALWAYS(EVERY(RUNS)) /* commits-in-order */

#include "system.pml"
