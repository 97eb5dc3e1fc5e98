/**
 * The source of a server that frees a lock when its connection closes. It holds only if the server
 * reads no request after that, which is a default of `connections`.
 * @param fields further fields of its only scenario.
 */
export const lateLock = (fields = ""): string => `
import { always, become, Schema as S, sometimes, vocabulary } from "strategos/model";
const { model, observe, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: { state: S.Struct({}) },
    server: { state: S.Struct({ open: S.Boolean, held: S.Boolean }), receives: { Lock: {} } },
  },
});
const locks = observe({ server: (node) => node });
export default model({
  name: "late-lock",
  source: "none",
  population: () => ({ client: 1, server: 1 }),
  initial: {
    client: ({ nodes }) => [become({}, to(nodes.server, "Lock"))],
    server: () => [become({ open: true, held: false })],
  },
  rules: {
    server: {
      Lock: (node) => become({ ...node, held: true }),
      Disconnected: () => become({ open: false, held: false }),
    },
  },
  properties: {
    freed: always(locks, ({ server: [{ open, held }] }) => open || !held),
    locks: sometimes(locks, ({ server: [{ held }] }) => held),
  },
  scenarios: { one: { parameters: {}, faults: { disconnect: 1 }, ${fields} } },
});`;
