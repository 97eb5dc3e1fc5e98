/** A result is open if the code depends on a certificate, which simulated TLS lacks. */
import type Tls from "node:tls";
import { expect, test } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";

interface Use {
  readonly server?: Tls.TlsOptions;
  readonly client?: Tls.ConnectionOptions;
  readonly onSecure?: (socket: Tls.TLSSocket) => unknown;
}

const pinned: Tls.ConnectionOptions["checkServerIdentity"] = (_, { fingerprint256 }) =>
  fingerprint256 === "AB" ? undefined : new Error("another certificate");

test.for<[string, boolean, Use]>([
  ["plain TLS", false, {}],
  [
    "a certificate that is only passed on",
    false,
    { onSecure: (peer) => peer.getPeerCertificate() },
  ],
  ["a check that accepts all", false, { client: { checkServerIdentity: () => undefined } }],
  ["mutual TLS", false, { server: { requestCert: true }, client: { cert: "any" } }],
  ["a field that is read", true, { onSecure: (peer) => peer.getPeerCertificate().subject }],
  ["a pinned certificate", true, { client: { checkServerIdentity: pinned } }],
  ["a missing client certificate", true, { server: { requestCert: true } }],
])("with %s, the result is open: %s", async ([, isOpen, { server = {}, client, onSecure }]) => {
  const subject = world((w) => {
    w.host("api", async (host) => {
      (await host.import<typeof Tls>("node:tls")).createServer(server).listen(443);
    });
    w.host("app", { start: 10 }, async (host) => {
      const { connect } = await host.import<typeof Tls>("node:tls");
      const socket = connect({ host: "api", port: 443, ...client }, () => onSecure?.(socket));
    });
  });
  const { assumptions } = await simulate(subject, { runs: 2 });
  expect(assumptions.join().includes("nothing depends on TLS certificates")).toBe(isOpen);
});
