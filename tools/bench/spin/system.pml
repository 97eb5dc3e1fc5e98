/*
 * Runs a model's STEPS for each of its NODES. One process for all is the fastest, and has the
 * smallest states. Partial-order reduction needs a process for each node: -DPROCESSES.
 */
#ifdef PROCESSES

#define self _pid
active [NODES] proctype node() { do STEPS od }
active proctype monitor() { if INVARIANTS fi }

#else

active proctype system() {
  do
  INVARIANTS
#define self 0
  STEPS
#undef self
#define self 1
  STEPS
#undef self
#define self 2
  STEPS
#if NODES > 3
#undef self
#define self 3
  STEPS
#endif
#if NODES > 4
#undef self
#define self 4
  STEPS
#endif
  od
}

#endif
