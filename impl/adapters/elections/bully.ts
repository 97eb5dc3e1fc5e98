/** Conformance adapter for the bully election: derives the model's phase from the node's state. */
import bully from "../../elections/bully.ts";
import { adapt } from "../adapt.ts";

export default adapt(() => bully(), {
  roles: {
    node: {
      state: ({ contender: { leader, deputy, pending } }, { idOf, setOf }) => ({
        phase: leader !== null ? "normal" : deputy === null ? "asking" : "waiting",
        leader: idOf(leader),
        awaited: setOf(deputy === null ? pending : [deputy]),
      }),
    },
  },
});
