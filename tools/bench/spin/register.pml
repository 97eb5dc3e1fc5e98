/*
 * The register of register.ts, with the same monitor of linearizability, and one more state for the set-up.
 * The macros are clients (at most 4), values (at most 3) and the limits Write and Read.
 */

/* A client has at most one message in flight, so its phase also says which one that is. */
mtype = { idle, get_sent, found_sent, put_sent, copy_sent, stored_sent };
mtype phase[clients] = idle;
/* This is the value that a client writes, or the value in the answer to its read. */
byte payload[clients];
byte head, tail;
/* These are the clients whose writes are on their way from the head to the tail. */
chan copies = [clients] of { byte };
byte reads, writes;

/*
 * The monitor is the bit set of the configurations that the calls and answers so far allow. A
 * configuration is a number, whose lowest digit is the register's value. It has one more digit for
 * each client, which is 0 until the client's call takes effect. That digit then becomes 1 for a
 * write, and the value plus 1 for a read.
 */
#define VALUES (values + 1)
#define RADIX (values + 2)
#define WEIGHT(c) (VALUES * (c > 0 -> RADIX : 1) * (c > 1 -> RADIX : 1) * (c > 2 -> RADIX : 1) * (c > 3 -> RADIX : 1))
#define DIGIT(config, c) ((config) / WEIGHT(c) % RADIX)
#if clients == 4
#define BYTES ((VALUES * RADIX * RADIX * RADIX * RADIX + 7) / 8)
#else
#define BYTES ((VALUES * RADIX * RADIX * RADIX + 7) / 8)
#endif
byte possible[BYTES];
#define ALLOW(config) possible[(config) / 8] = possible[(config) / 8] | (1 << ((config) % 8))

hidden int config, later;
hidden byte who, explained;

/* This advances config to the next member of the set, or to the set's end. */
inline seek() {
  do
  :: config < 8 * BYTES && (possible[config / 8] >> (config % 8)) == 0 -> config = (config / 8 + 1) * 8
  :: else -> break
  od;
  do
  :: config < 8 * BYTES && (possible[config / 8] & (1 << (config % 8))) == 0 -> config++
  :: else -> break
  od
}

/* This lets pending calls take effect in every order. An effect raises the number, so one pass suffices. */
inline called() {
  config = 0;
  do
  :: seek();
     if
     :: config == 8 * BYTES -> break
     :: else
     fi;
     for (who : 0 .. clients - 1) {
       if
       :: phase[who] != idle && DIGIT(config, who) == 0 ->
          if
          :: phase[who] == get_sent || phase[who] == found_sent -> later = config + WEIGHT(who) * (config % VALUES + 1)
          :: else -> later = config - config % VALUES + payload[who] + WEIGHT(who)
          fi;
          ALLOW(later)
       :: else
       fi
     }
     config++
  od;
  skip
}

/* This keeps the configurations in which the call had this outcome, and asserts that there is one. */
inline answered(c, outcome) {
  config = 0; explained = false;
  do
  :: seek();
     if
     :: config == 8 * BYTES -> break
     :: else
     fi;
     possible[config / 8] = possible[config / 8] & ~(1 << (config % 8));
     if
     :: DIGIT(config, c) == outcome -> later = config - WEIGHT(c) * (outcome); ALLOW(later); explained = true
     :: else
     fi;
     config++
  od;
  assert(explained);
  phase[c] = idle; payload[c] = 0
}

#define WRITE(c, value) \
  :: d_step { \
       value <= values && phase[c] == idle && writes < Write -> \
       writes++; phase[c] = put_sent; payload[c] = value; called() \
     }

#define CLIENT(c) \
  WRITE(c, 1) WRITE(c, 2) WRITE(c, 3) \
  :: d_step { phase[c] == put_sent -> head = payload[c]; copies ! c; phase[c] = copy_sent } \
  :: d_step { phase[c] == stored_sent -> answered(c, 1) } \
  :: d_step { phase[c] == idle && reads < Read -> reads++; phase[c] = get_sent; called() } \
  :: d_step { phase[c] == get_sent -> payload[c] = tail; phase[c] = found_sent } \
  :: d_step { phase[c] == found_sent -> answered(c, payload[c] + 1) }

active proctype system() {
  ALLOW(0);
  do
  :: d_step { nempty(copies) -> copies ? who; tail = payload[who]; phase[who] = stored_sent }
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
