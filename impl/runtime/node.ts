import type { Core, Types } from "../core.ts";
import type { NodeOptions, RunningNode } from "./running-node.ts";

export declare const startNode: <T extends Types, C extends Core<T>>(
  options: NodeOptions<T, C>,
) => Promise<RunningNode<T, C>>;
