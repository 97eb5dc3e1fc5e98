/** Conformance adapter for the Chang-Roberts election. */
import { adapt, type ModelNode } from "../../adapter.ts";
import changRoberts from "../../elections/chang-roberts.ts";

const protocolOf = ({ initial }: ModelNode) =>
  changRoberts({ startsAtOnce: false, initiates: initial["initiates"] === true });

export default adapt(protocolOf, {
  roles: { node: ({ station: { initiates, phase } }) => ({ initiates, phase }) },
});
