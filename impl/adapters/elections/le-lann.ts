/** Conformance adapter for Le Lann's ring election. */
import leLann from "../../elections/le-lann.ts";
import { adapt } from "../adapt.ts";

export default adapt(() => leLann({ startsAtOnce: false }), {
  roles: { node: { state: ({ station }) => ({ phase: station.phase, mailbox: station.backlog }) } },
});
