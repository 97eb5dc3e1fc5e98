/*
 * The token ring of stabilising-ring.ts, with the same properties, and one more state for the set-up.
 * The macros are nodes (3 to 7) and values.
 */

byte counter[nodes];
/*
 * This bit set has the members to which a report is in flight. A new report replaces the old one,
 * so a report always has its sender's present counter.
 */
byte reports;

/* This temporary is 0 between steps. */
byte chosen;
hidden byte i, before, after;

#define PREVIOUS(m) counter[(m + nodes - 1) % nodes]
#define HAS_TOKEN(m) ((m == 0) == (counter[m] == PREVIOUS(m)))

inline count_tokens(total) {
  total = 0;
  for (i : 0 .. nodes - 1) { total = total + HAS_TOKEN(i) }
}

inline check_no_stuck_token() {
  for (i : 0 .. nodes - 1) { assert(!HAS_TOKEN(i) || (reports & (1 << i))) }
  skip
}

/* The assertion in this step is no-new-token. */
#define MEMBER(m) \
  :: d_step { \
       reports & (1 << m) -> \
       reports = reports & ~(1 << m); \
       if \
       :: HAS_TOKEN(m) -> \
          count_tokens(before); \
          counter[m] = (m == 0 -> (counter[m] + 1) % values : PREVIOUS(m)); \
          reports = reports | (1 << ((m + 1) % nodes)); \
          count_tokens(after); \
          assert(after <= before) \
       :: else \
       fi; \
       check_no_stuck_token() \
     }

active proctype system() {
  atomic {
    do
    :: chosen < nodes && counter[chosen] < values - 1 -> counter[chosen]++
    :: chosen < nodes -> chosen++
    :: else -> break
    od;
    chosen = 0;
    d_step { reports = (1 << nodes) - 1; check_no_stuck_token() }
  }
  do
  MEMBER(0)
  MEMBER(1)
  MEMBER(2)
#if nodes > 3
  MEMBER(3)
#endif
#if nodes > 4
  MEMBER(4)
#endif
#if nodes > 5
  MEMBER(5)
#endif
#if nodes > 6
  MEMBER(6)
#endif
  od
}
