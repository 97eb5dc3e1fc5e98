/** A controller moves a shard between workers, of which at most one may serve it. */
export const HANDOVER = `
import { always, become, int, NodeId, Schema as S, sometimes, vocabulary } from "strategos/model";
const epoch = int(0, 5);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ workers: int(1, 2) }),
  roles: {
    controller: {
      state: S.Struct({ owner: S.NullOr(NodeId), target: S.NullOr(NodeId), epoch }),
      requests: { Move: { worker: NodeId } },
      receives: { Revoked: { epoch } },
      timers: { Retry: {} },
    },
    worker: {
      state: S.Struct({ serving: S.Boolean, revoked: epoch }),
      receives: { Assign: { epoch }, Revoke: { epoch } },
    },
  },
});
const assign = (owner, epoch) => become({ owner, target: null, epoch }, to(owner, "Assign", { epoch }));
const revoke = (node) => become(node, to(node.owner, "Revoke", { epoch: node.epoch }));
const controller = rules.controller({
  Move: (node, { worker }, { nodes }) => {
    if (!nodes.worker.includes(worker) || node.target !== null || node.owner === worker) return null;
    return node.owner === null ? assign(worker, 1) : revoke({ ...node, target: worker });
  },
  Revoked: (node, { epoch }) =>
    node.target !== null && epoch === node.epoch ? assign(node.target, node.epoch + 1) : become(node),
  Retry: (node) => (node.target === null ? null : revoke(node)),
});
const worker = rules.worker({
  Assign: (node, { epoch }) => (epoch > node.revoked ? become({ ...node, serving: true }) : become(node)),
  Revoke: (node, { from, epoch }) =>
    become(epoch > node.revoked ? { serving: false, revoked: epoch } : node, to(from, "Revoked", { epoch })),
});
const serving = observe({ worker: ({ serving }) => serving });
export default model({
  name: "handover",
  source: "none",
  population: ({ workers }) => ({ controller: 1, worker: workers }),
  initial: {
    controller: () => [become({ owner: null, target: null, epoch: 0 })],
    worker: () => [become({ serving: false, revoked: 0 })],
  },
  rules: { controller, worker },
  properties: {
    "one-server": always(serving, ({ worker }) => worker.filter(Boolean).length <= 1),
    serves: sometimes(serving, ({ worker }) => worker.includes(true)),
  },
  scenarios: { two: { parameters: { workers: 2 }, limits: { Retry: 1, Move: 2 } } },
});`;
