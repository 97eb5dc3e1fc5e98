/*
 * The job queue of job-log.ts, with the same states and invariants.
 * The macros are jobs (at most 5), workers (at most 4) and the limit Expire.
 */

/* An entry of the log is one byte. Jobs count from 1, so an unused entry is 0. */
#define SUBMITTED 0
#define LEASED 1
#define EXPIRED 2
#define COMPLETED 3
#define ENTRY(kind, job, worker) ((job) << 4 | (worker) << 2 | (kind))
#define KIND(entry) ((entry) & 3)
#define JOB(entry) ((entry) >> 4)

byte entries[3 * jobs + 2 * Expire];
byte length, submissions, expiries;
/* This is the last entry of each job. It follows from the log, and so adds no states. */
byte latest[jobs];

/* A worker has at most one message in flight, so its phase also says which one that is. */
mtype = { idle, ask_sent, lease_sent, working, result_sent, ack_sent };
mtype phase[workers] = idle;
byte held[workers];

hidden byte i, j, seen;

inline append(kind, job, worker) {
  entries[length] = ENTRY(kind, job, worker);
  latest[job - 1] = entries[length];
  length++
}

/* This asserts completed-once before the job's completion is appended. */
inline check_not_completed(job) {
  for (i : 0 .. length - 1) { assert(JOB(entries[i]) != job || KIND(entries[i]) != COMPLETED) }
}

/* This asserts work-is-logged when a worker starts, which suffices since the log only grows. */
inline check_leased(job) {
  seen = false;
  for (i : 0 .. length - 1) { seen = seen || (JOB(entries[i]) == job && KIND(entries[i]) == LEASED) }
  assert(seen)
}

#define OPEN(n) (n < submissions && (KIND(latest[n]) == SUBMITTED || KIND(latest[n]) == EXPIRED))

#define WORKER(w) \
  :: d_step { phase[w] == idle -> phase[w] = ask_sent } \
  :: d_step { \
       phase[w] == ask_sent && (OPEN(0) || OPEN(1) || OPEN(2) || OPEN(3) || OPEN(4)) -> \
       j = 0; \
       do :: OPEN(j) -> break :: else -> j++ od; \
       held[w] = j + 1; append(LEASED, held[w], w); phase[w] = lease_sent \
     } \
  :: d_step { phase[w] == lease_sent -> check_leased(held[w]); phase[w] = working } \
  :: d_step { phase[w] == working -> phase[w] = result_sent } \
  :: d_step { \
       phase[w] == result_sent -> \
       if \
       :: latest[held[w] - 1] == ENTRY(LEASED, held[w], w) -> \
          check_not_completed(held[w]); append(COMPLETED, held[w], w) \
       :: else \
       fi; \
       held[w] = 0; phase[w] = ack_sent \
     } \
  :: d_step { phase[w] == ack_sent -> phase[w] = idle }

#define EXPIRY(job) \
  :: d_step { expiries < Expire && KIND(latest[job - 1]) == LEASED -> expiries++; append(EXPIRED, job, 0) }

active proctype system() {
  do
  :: d_step { submissions < jobs -> submissions++; append(SUBMITTED, submissions, 0) }
  EXPIRY(1)
#if jobs > 1
  EXPIRY(2)
#endif
#if jobs > 2
  EXPIRY(3)
#endif
#if jobs > 3
  EXPIRY(4)
#endif
#if jobs > 4
  EXPIRY(5)
#endif
  WORKER(0)
#if workers > 1
  WORKER(1)
#endif
#if workers > 2
  WORKER(2)
#endif
#if workers > 3
  WORKER(3)
#endif
  od
}
