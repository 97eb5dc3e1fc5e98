/**
 * The Chang-Roberts election (CACM 22, 1979) on a unidirectional ring (`ring.ts`). The smallest id
 * among the initiators wins. A station drops the ids that arrive before it starts.
 */
import { Schema as S } from "../codec.ts";
import { define } from "../define.ts";
import { Station } from "./chang-roberts/station.ts";
import { RING, RingNode, RingOptions, type RingTypes } from "./ring.ts";

export { Station };

const Options = S.Struct({
  ...RingOptions.fields,
  /** Whether this node is a candidate. */
  initiates: S.Boolean,
});
export type Options = typeof Options.Type;

export default define<Options, RingTypes, RingNode<Station>>({
  name: "chang-roberts",
  ...RING,
  options: Options,
  defaults: { ids: null, startsAtOnce: true, initiates: true },
  core: (boot, options) => new RingNode(boot, options, (id) => new Station(id, options.initiates)),
});
