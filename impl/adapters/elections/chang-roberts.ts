/** Conformance adapter for the Chang-Roberts election. */
import changRoberts from "../../elections/chang-roberts.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const protocolOf = ({ initial }: ModelNode) =>
  changRoberts({ startsAtOnce: false, initiates: initial["initiates"] === true });

export default adapt(protocolOf, {
  roles: { node: { state: ({ station: { initiates, phase } }) => ({ initiates, phase }) } },
});
