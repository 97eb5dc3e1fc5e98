/*
 * What the models share. Each has the states, transitions and invariants of the catalogue's
 * model without reductions; `protocols.ts` gives the limits as macros.
 *
 * Every action is one d_step of the node `self`, so that SPIN stores no intermediate states.
 * A network that is a set is a table of what was sent: a message may be delivered any number of
 * times, or never. A step's guard is false if the rule would decline, so that costs no transition.
 */

/* Arrays of small numbers are packed into words, since SPIN gives every element a byte. */
#define GET(word, bits, at) (((word) >> ((bits) * (at))) & ((1 << (bits)) - 1))
#define PUT(word, bits, at, value) \
  word = (word & ~(((1 << (bits)) - 1) << ((bits) * (at)))) | ((value) << ((bits) * (at)))
#define PREFIX(word, bits, length) ((word) & ((1 << ((bits) * (length))) - 1))
#define BIT(at) (1 << (at))
#define ADD(set, members) set = set | (members)
#define AT_MOST_ONE(set) (((set) & ((set) - 1)) == 0)
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))

/* A node's peers are PEER(0) to PEER(PEERS - 1). To PEER(d), the node itself is PEER(BACK(d)). */
#define PEERS (NODES - 1)
#define PEER(d) ((self + 1 + d) % NODES)
#define BACK(d) (PEERS - 1 - d)

#if NODES == 3
#define IS_MAJORITY(set) (!AT_MOST_ONE(set))
#define EVERY(holds) (holds(0) && holds(1) && holds(2))
#define EVERY_PAIR(holds) (holds(0, 1) && holds(0, 2) && holds(1, 2))
#define EACH_PEER(part) part(0) part(1)
#elif NODES == 5
#define IS_MAJORITY(set) (!AT_MOST_ONE((set) & ((set) - 1)))
#define EVERY(holds) (holds(0) && holds(1) && holds(2) && holds(3) && holds(4))
#define EVERY_PAIR(holds) \
  (holds(0, 1) && holds(0, 2) && holds(0, 3) && holds(0, 4) && holds(1, 2) \
    && holds(1, 3) && holds(1, 4) && holds(2, 3) && holds(2, 4) && holds(3, 4))
#define EACH_PEER(part) part(0) part(1) part(2) part(3)
#endif

/* Evaluated once in each state, and no transition while it holds. */
#define ALWAYS(invariant) :: atomic { !(invariant) -> assert(false) }
