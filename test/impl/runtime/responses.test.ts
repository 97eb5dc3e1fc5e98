import { expect, it } from "vitest";
import { createCluster } from "../../../impl/runtime.ts";
import { responseTo } from "../../../impl/runtime/http/responses.ts";

const { config } = createCluster({ protocol: "raft", nodes: [{ peerPort: 1, httpPort: 2 }] });

it.each([
  ["follower", /election is under way.*try again$/],
  ["removed", /^this node is no member.*try another$/],
])("a %s node without a leader says what the client can do", (role, message) => {
  const node = { config, self: 0, core: { view: () => ({ role, leader: null }) } };
  expect(responseTo({ outcome: "refused", reason: "no-leader" }, node)).toMatchObject({
    status: 503,
    body: { outcome: "failed", message: expect.stringMatching(message) },
  });
});
