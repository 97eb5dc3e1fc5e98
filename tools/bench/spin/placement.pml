/*
 * The scheduler of placement.ts, with the same states and invariants.
 * The macros are machines (at most 6), tasks (at most 10) and the limit Fail.
 */

#define CAPACITY(host) (3 + (host) % 2)
#define SERVICE(task) ((task) % 4)
#define SIZE(task) (1 + (task) % 3)

/* A task is stopped, is waiting, or runs on a machine. */
#define STOPPED 0
#define WAITING 1
#define ON(host) (2 + (host))
byte place[tasks];
/* This bit set has the machines that have failed. */
byte down;
byte failures;

hidden byte task, host, size, best, most;
hidden short room[machines];
hidden byte services[machines];

/* This puts the current task into the tables room and services, and asserts the invariants fits and spread. */
inline occupy(machine) {
  room[machine] = room[machine] - SIZE(task);
  assert(room[machine] >= 0);
  assert((services[machine] & (1 << SERVICE(task))) == 0);
  services[machine] = services[machine] | (1 << SERVICE(task))
}

inline place_task() {
  most = 0;
  for (host : 0 .. machines - 1) {
    if
    :: room[host] > most && (services[host] & (1 << SERVICE(task))) == 0 -> best = host; most = room[host]
    :: else
    fi
  }
  if
  :: most >= SIZE(task) -> place[task] = ON(best); occupy(best)
  :: else
  fi
}

/* The waiting tasks are placed by falling size, and then by id. */
inline schedule() {
  for (host : 0 .. machines - 1) { room[host] = (down & (1 << host) -> 0 : CAPACITY(host)); services[host] = 0 }
  for (task : 0 .. tasks - 1) {
    if
    :: place[task] >= ON(0) -> host = place[task] - ON(0); occupy(host)
    :: else
    fi
  }
  size = 3;
  do
  :: size == 0 -> break
  :: else ->
     for (task : 0 .. tasks - 1) {
       if
       :: place[task] == WAITING && SIZE(task) == size -> place_task()
       :: else
       fi
     }
     size--
  od;
  skip
}

/* This step is Start for a stopped task, and Stop for any other. */
#define TASK(n) :: d_step { place[n] = (place[n] == STOPPED -> WAITING : STOPPED); schedule() }

/* This step is Repair for a failed machine, and Fail for any other. */
#define MACHINE(n) \
  :: d_step { \
       (down & (1 << n)) || failures < Fail -> \
       if \
       :: down & (1 << n) \
       :: else -> \
          failures++; \
          for (task : 0 .. tasks - 1) { place[task] = (place[task] == ON(n) -> WAITING : place[task]) } \
       fi; \
       down = down ^ (1 << n); schedule() \
     }

active proctype system() {
  do
  TASK(0)
#if tasks > 1
  TASK(1)
#endif
#if tasks > 2
  TASK(2)
#endif
#if tasks > 3
  TASK(3)
#endif
#if tasks > 4
  TASK(4)
#endif
#if tasks > 5
  TASK(5)
#endif
#if tasks > 6
  TASK(6)
#endif
#if tasks > 7
  TASK(7)
#endif
#if tasks > 8
  TASK(8)
#endif
#if tasks > 9
  TASK(9)
#endif
  MACHINE(0)
#if machines > 1
  MACHINE(1)
#endif
#if machines > 2
  MACHINE(2)
#endif
#if machines > 3
  MACHINE(3)
#endif
#if machines > 4
  MACHINE(4)
#endif
#if machines > 5
  MACHINE(5)
#endif
  od
}
