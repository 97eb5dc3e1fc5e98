/*
 * The allocator of allocator.ts, with the same states and invariant.
 * The macros are clients (at most 4), devices (at most 12) and quota.
 */

/* A client has at most one message in flight, so its phase also says which one that is. */
mtype = { idle, acquire_sent, granted_sent, holding, release_sent, released_sent };
mtype phase[clients] = idle;
/* This bit set has the devices that a client has asked for, until the allocator takes them back. */
short wanted[clients];
/* This is the union of the allocator's grants. */
short taken;

/* These temporaries are 0 between steps. */
byte first, size;
hidden byte i;

/* This asserts the invariant exclusive when a client starts to hold its devices. */
inline check_exclusive(c) {
  for (i : 0 .. clients - 1) { assert(phase[i] != holding || (wanted[i] & wanted[c]) == 0) }
}

/* The first step chooses among the sets that the rule Open accepts, and never builds the others. */
#define CLIENT(c) \
  :: atomic { \
       phase[c] == idle -> \
       size = 1; \
       do :: size < quota -> size++ :: break od; \
       do :: first + size < devices -> first++ :: break od; \
       wanted[c] = ((1 << size) - 1) << first; phase[c] = acquire_sent; first = 0; size = 0 \
     } \
  :: d_step { \
       phase[c] == acquire_sent && (taken & wanted[c]) == 0 -> \
       taken = taken | wanted[c]; phase[c] = granted_sent \
     } \
  :: d_step { phase[c] == granted_sent -> check_exclusive(c); phase[c] = holding } \
  :: d_step { phase[c] == holding -> phase[c] = release_sent } \
  :: d_step { phase[c] == release_sent -> taken = taken & ~wanted[c]; wanted[c] = 0; phase[c] = released_sent } \
  :: d_step { phase[c] == released_sent -> phase[c] = idle }

active proctype system() {
  do
  CLIENT(0)
#if clients > 1
  CLIENT(1)
#endif
#if clients > 2
  CLIENT(2)
#endif
#if clients > 3
  CLIENT(3)
#endif
  od
}
