/** Conformance adapter for Le Lann's ring election. */
import { adapt } from "../../adapter.ts";
import leLann from "../../elections/le-lann.ts";

export default adapt(() => leLann({ startsAtOnce: false }), {
  roles: { node: ({ station }) => ({ phase: station.phase, mailbox: station.backlog }) },
});
