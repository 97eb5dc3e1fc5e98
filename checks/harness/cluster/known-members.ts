/** Guards a change of membership, since a core cannot know which nodes the configuration has. */
import type { Types } from "../../../impl/core.ts";
import { type Api, failure } from "../../../impl/services/api.ts";
import type { ServiceRequest } from "../../../impl/services/state-machine.ts";

/** A mistyped voter would count as a node that is down for ever. */
export const withKnownMembers =
  (api: Api<Types>, nodeCount: number): Api<Types> =>
  (http) => {
    const reply = api(http);
    if (reply === null || !("request" in reply)) return reply;
    const request = reply.request as ServiceRequest;
    if (request.kind !== "change-members") return reply;
    const unknown = [...request.voters, ...request.learners].find((node) => node >= nodeCount);
    if (unknown === undefined) return reply;
    const message = `there is no node ${unknown}: the cluster has 0 to ${nodeCount - 1}, spares included`;
    return failure(400, "invalid-members", message);
  };
