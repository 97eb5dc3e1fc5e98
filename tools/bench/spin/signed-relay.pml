/*
 * The mirrors of signed-relay.ts, with the same properties, and one more state for the set-up.
 * The macros are mirrors (2 to 4), traitors (0 or 1) and versions (at most 8).
 *
 * Only the publisher's signature is accepted, so a release is just its version. The traitor is sent
 * every release, and so may offer any that is published. What it signs itself changes nothing.
 */

/* This is the traitor's index, or the value of mirrors if there is none. */
byte traitor;
byte published;
byte served[mirrors];

/*
 * Each link has a bit set of the versions in flight, since none is sent twice on one link. Mirrors
 * send nothing to themselves, so that place holds the link from the publisher. Nothing is kept for
 * the traitor.
 */
byte links[mirrors * mirrors];
#define LINK(sender, receiver) links[mirrors * (sender) + (receiver)]
#define BIT(version) (1 << ((version) - 1))

hidden byte i, before;

/* The assertions are authentic and no-rollback. */
inline receive(m, version) {
  before = served[m];
  if
  :: version > served[m] ->
     served[m] = version;
     for (i : 0 .. mirrors - 1) {
       if
       :: i != m && i != traitor -> LINK(m, i) = LINK(m, i) | BIT(version)
       :: else
       fi
     }
  :: else
  fi;
  assert(served[m] <= published);
  assert(served[m] >= before)
}

#define DELIVER(sender, m, version) \
  :: d_step { \
       LINK(sender, m) & BIT(version) -> \
       LINK(sender, m) = LINK(sender, m) & ~BIT(version); receive(m, version) \
     }
#define REPLAY(m, version) \
  :: d_step { traitors && m != traitor && served[m] < version && version <= published -> receive(m, version) }

#if mirrors == 2
#define MIRROR(m, v) DELIVER(0, m, v) DELIVER(1, m, v) REPLAY(m, v)
#define VERSION(v) MIRROR(0, v) MIRROR(1, v)
#elif mirrors == 3
#define MIRROR(m, v) DELIVER(0, m, v) DELIVER(1, m, v) DELIVER(2, m, v) REPLAY(m, v)
#define VERSION(v) MIRROR(0, v) MIRROR(1, v) MIRROR(2, v)
#else
#define MIRROR(m, v) DELIVER(0, m, v) DELIVER(1, m, v) DELIVER(2, m, v) DELIVER(3, m, v) REPLAY(m, v)
#define VERSION(v) MIRROR(0, v) MIRROR(1, v) MIRROR(2, v) MIRROR(3, v)
#endif

active proctype system() {
  atomic {
    traitor = (traitors -> 0 : mirrors);
    do
    :: traitor < mirrors - 1 -> traitor++
    :: break
    od;
    skip
  }
  do
  :: d_step {
       published < versions ->
       published++;
       for (i : 0 .. mirrors - 1) { LINK(i, i) = (i == traitor -> 0 : LINK(i, i) | BIT(published)) }
       skip
     }
  VERSION(1)
#if versions > 1
  VERSION(2)
#endif
#if versions > 2
  VERSION(3)
#endif
#if versions > 3
  VERSION(4)
#endif
#if versions > 4
  VERSION(5)
#endif
#if versions > 5
  VERSION(6)
#endif
#if versions > 6
  VERSION(7)
#endif
#if versions > 7
  VERSION(8)
#endif
  od
}
