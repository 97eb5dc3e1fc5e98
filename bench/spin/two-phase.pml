/*
 * Two-phase commit with N resource managers (RMs), for SPIN. It has the same states as
 * test/reference/two-phase.ts.
 *
 * Variables are bit sets of RMs, and every action is one atomic step, so that SPIN stores no
 * intermediate states. There is a single process, since more would only enlarge SPIN's state vector
 * and slow it down. For speed there are no assertions either, whereas the engine checks properties.
 */
#ifndef N
#define N 3
#endif
#define ALL ((1 << N) - 1)
#define RM(i) (1 << i)

/* low: prepared or aborted. high: committed or aborted. An RM in neither set is working. */
unsigned low : N;
unsigned high : N;
/* The RMs whose Prepared message the manager has received, and those that have sent one. */
unsigned known : N;
unsigned told : N;
/* The decision that the manager has broadcast; both are 0 while it is undecided. */
bit commit;
bit abort;

#define ACTIONS_OF(i) \
  :: d_step { !((low | high) & RM(i)) -> low = low | RM(i); told = told | RM(i) } \
  :: d_step { !((low | high) & RM(i)) -> low = low | RM(i); high = high | RM(i) } \
  :: d_step { !commit && !abort && (told & RM(i)) -> known = known | RM(i) } \
  :: d_step { commit -> low = low & (ALL - RM(i)); high = high | RM(i) } \
  :: d_step { abort -> low = low | RM(i); high = high | RM(i) }

active proctype system()
{
  do
  :: d_step { !commit && !abort && known == ALL -> commit = 1 }
  :: d_step { !commit && !abort -> abort = 1 }
  ACTIONS_OF(0)
#if N > 1
  ACTIONS_OF(1)
#endif
#if N > 2
  ACTIONS_OF(2)
#endif
#if N > 3
  ACTIONS_OF(3)
#endif
#if N > 4
  ACTIONS_OF(4)
#endif
#if N > 5
  ACTIONS_OF(5)
#endif
#if N > 6
  ACTIONS_OF(6)
#endif
#if N > 7
  ACTIONS_OF(7)
#endif
#if N > 8
  ACTIONS_OF(8)
#endif
  od
}
