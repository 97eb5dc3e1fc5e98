/**
 * Le Lann's election (IFIP Congress 1977) on a unidirectional FIFO ring (`ring.ts`). Every id
 * travels around the ring once, and the highest wins.
 */
import { define } from "../define.ts";
import { Station } from "./le-lann/station.ts";
import { RING, RingNode, RingOptions, type RingTypes } from "./ring.ts";

export { Station };
export type Options = typeof RingOptions.Type;

export default define<Options, RingTypes, RingNode<Station>>({
  name: "le-lann",
  ...RING,
  options: RingOptions,
  defaults: { ids: null, startsAtOnce: true },
  core: (boot, options) => new RingNode(boot, options, (id) => new Station(id)),
});
