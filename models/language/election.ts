/** An election among equal nodes, as `strategos split-brain` asks about it. */
import type { Observation } from "./protocol-values.ts";
import type { Scenario } from "./protocol-scenarios.ts";

export interface Election {
  /** The name of its model. */
  readonly model: string;
  /** Observes for each node whether it believes that it leads. */
  readonly leads: Observation;
  /** One sentence on why it ends as it does if the network is cut in two. */
  readonly because: string;
  /** The setting of the product on which the answer depends, such as `quorum = 1`, if any. */
  readonly setting?: string;
  /** An election among so many nodes. */
  readonly among: (nodes: number) => Scenario;
  /** Fields of a node's state that name those whom it does not reach, for models that have some. */
  readonly cutFrom?: (others: ReadonlySet<string>) => object;
}
