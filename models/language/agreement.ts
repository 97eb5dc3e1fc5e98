/** Describes a consensus or commit protocol for `strategos compare`. */
import type { Scenario } from "./protocol-scenarios.ts";

export interface Agreement {
  /** The name of the protocol's model. */
  readonly model: string;
  /**
   * For each role that decides, returns a node's decisions in order. `abort` counts as a decision,
   * but not as the successful one whose cost is measured.
   */
  readonly decided: Readonly<
    Record<
      string,
      (node: never, context: { readonly self: string }) => readonly (string | number)[]
    >
  >;
  /** One sentence that explains the limit of the protocol's fault tolerance. */
  readonly because: string;
  /** Bounds that allow one decision. Their limits are reset after a fault. */
  readonly scenario: Scenario;
  /** Whether nodes with the same index, such as `acceptor1` and `learner1`, are on one server. */
  readonly shared?: true;
  /**
   * Parameters for a second decision under the same leader. Default: it costs as much as the first.
   */
  readonly again?: Scenario["parameters"];
  /** Parameter overrides that keep the search with Byzantine servers small. */
  readonly lies?: Scenario["parameters"];
}
