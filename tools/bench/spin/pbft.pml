/*
 * models/traitors/pbft.ts with four loyal replicas, two views and one slot, so without checkpoints.
 * Parameter: requests (at most 2). Limit: Timeout.
 */
#define NODES 4
#include "common.pml"

#define QUORUM 3
/* A request is 1 or 2, and 0 is none. Votes have two bits for each replica: its request. */
#define VOTE(votes, p) GET(votes, 2, p)
#define COUNT(votes, r) \
  ((VOTE(votes, 0) == r) + (VOTE(votes, 1) == r) + (VOTE(votes, 2) == r) + (VOTE(votes, 3) == r))
#define PRIMARY(view) (view)

typedef Replica {
  bit view;
  bit isChanging;
  unsigned executed : 2;
  unsigned accepted : 2;
  bit committed;
  /* The prepared certificate: its request and view. */
  unsigned prepared : 2;
  bit preparedIn;
  unsigned prepares : 8;
  unsigned commits : 8;
  /* For each replica, the request of the certificate in its ViewChange + 1. */
  unsigned changes : 8
};
Replica replica[4];
#define me replica[self]
unsigned timeouts : 3;

/* The messages sent, by view, in the form in which replicas store them. */
byte prePrepare[2];
byte prepare[2];
byte commit[2];
byte viewChange;
/* NewView: a bit for each different ViewChange in its certificate. */
byte newView;

inline accept(self, request) {
  me.accepted = request;
  PUT(me.prepares, 2, self, me.accepted);
  PUT(prepare[me.view], 2, self, me.accepted)
}

inline execute(self) {
  if
  :: !me.executed && me.committed && COUNT(me.commits, me.accepted) >= QUORUM ->
     me.executed = me.accepted; me.commits = 0
  :: else
  fi
}

inline commitIfPrepared(self) {
  if
  :: me.accepted && COUNT(me.prepares, me.accepted) >= QUORUM ->
     me.committed = 1; me.prepared = me.accepted; me.preparedIn = me.view; me.prepares = 0;
     PUT(me.commits, 2, self, me.accepted);
     PUT(commit[me.view], 2, self, me.accepted);
     execute(self)
  :: else
  fi
}

inline nextView(self, changing) {
  me.view = 1; me.isChanging = changing;
  me.accepted = 0; me.committed = 0; me.prepares = 0; me.commits = 0; me.changes = 0
}

#define SHOWS(request) BIT(request + 1)
inline enter(self) {
  nextView(self, 0);
  if
  :: newView & (SHOWS(1) | SHOWS(2)) -> accept(self, (newView & SHOWS(1) -> 1 : 2))
  :: else
  fi
}

#define TAKES(sent, held, p) \
  (VOTE(sent[me.view], p) && !VOTE(held, p) && !me.isChanging \
    && (!me.accepted || me.accepted == VOTE(sent[me.view], p)))
#define OTHER(d) ((self + d) % 4)
#define FROM(p) \
  :: d_step { \
       !me.committed && TAKES(prepare, me.prepares, p) -> \
       PUT(me.prepares, 2, p, VOTE(prepare[me.view], p)); commitIfPrepared(self) \
     } \
  :: d_step { \
       !me.executed && TAKES(commit, me.commits, p) -> \
       PUT(me.commits, 2, p, VOTE(commit[me.view], p)); execute(self) \
     } \
  :: d_step { \
       me.isChanging && self == PRIMARY(me.view) && VOTE(viewChange, p) && !VOTE(me.changes, p) -> \
       PUT(me.changes, 2, p, VOTE(viewChange, p)); \
       if \
       :: 4 - COUNT(me.changes, 0) >= QUORUM -> \
          newView = (BIT(VOTE(me.changes, 0)) | BIT(VOTE(me.changes, 1)) \
            | BIT(VOTE(me.changes, 2)) | BIT(VOTE(me.changes, 3))) & ~1; \
          enter(self) \
       :: else \
       fi \
     }

#define ON_REQUEST(request) \
  :: d_step { \
       request <= requests && self == PRIMARY(me.view) && !me.isChanging && !me.accepted -> \
       prePrepare[me.view] = request; accept(self, request) \
     }

#define STEPS \
  ON_REQUEST(1) ON_REQUEST(2) FROM(OTHER(1)) FROM(OTHER(2)) FROM(OTHER(3)) \
  :: d_step { \
       !me.accepted && !me.isChanging && prePrepare[me.view] && self != PRIMARY(me.view) -> \
       accept(self, prePrepare[me.view]); commitIfPrepared(self) \
     } \
  :: d_step { \
       me.view == 0 && timeouts < Timeout -> \
       timeouts++; \
       nextView(self, 1); \
       if \
       :: self == PRIMARY(me.view) -> PUT(me.changes, 2, self, me.prepared + 1) \
       :: else -> PUT(viewChange, 2, self, me.prepared + 1) \
       fi \
     } \
  :: d_step { newView && (me.view == 0 || me.isChanging) && self != PRIMARY(1) -> enter(self) }

#define EXECUTED(p) BIT(replica[p].executed)

#define INVARIANTS \
  ALWAYS(AT_MOST_ONE((EXECUTED(0) | EXECUTED(1) | EXECUTED(2) | EXECUTED(3)) >> 1)) /* agreement */

#include "system.pml"
