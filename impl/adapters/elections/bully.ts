/** Conformance adapter for the bully election: derives the model's phase from the node's state. */
import { adapt } from "../../adapter.ts";
import bully from "../../elections/bully.ts";

export default adapt(() => bully(), {
  roles: {
    node: ({ contender: { leader, deputy, pending } }, { idOf, setOf }) => ({
      phase: leader !== null ? "normal" : deputy === null ? "asking" : "waiting",
      leader: idOf(leader),
      awaited: setOf(deputy === null ? pending : [deputy]),
    }),
  },
});
