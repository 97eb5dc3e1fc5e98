/**
 * Simulated TLS has no certificates, and takes every peer for valid. That is a mere bound while no
 * code depends on a certificate. This file notices when some does, which leaves the result open.
 */
import type tls from "node:tls";
import type { Incarnation } from "../kernel/interfaces.ts";
import type { Endpoint } from "./endpoint.ts";

export type CertificateOptions = Pick<
  tls.ConnectionOptions,
  "cert" | "checkServerIdentity" | "pfx" | "secureContext"
>;

const FIELDS: ReadonlySet<string> = new Set(
  `asn1Curve bits ca exponent ext_key_usage fingerprint fingerprint256 fingerprint512 infoAccess
  issuer issuerCertificate modulus nistCurve pubkey raw serialNumber subject subjectaltname
  valid_from valid_to`.split(/\s+/),
);

/** The clients' ends of the connections on which they would present no certificate. */
const anonymousClients = new WeakSet<Endpoint>();

export const noteCertificateUse = ({ run, machine }: Incarnation, use: string): void =>
  run.assume({ kind: "used-certificate", host: machine.name, use });

/** Creates an empty certificate. Libraries only pass it on, so it counts once a field is read. */
export const createCertificate = (incarnation: Incarnation): tls.PeerCertificate =>
  new Proxy(Object(), {
    get: (target, key) => {
      if (typeof key === "string" && FIELDS.has(key)) noteCertificateUse(incarnation, "reads one");
      return Reflect.get(target, key);
    },
  });

/** Notes what a client presents, and whether its own check of the server needs a certificate. */
export const inspectClient = (
  endpoint: Endpoint,
  hostname: string,
  { cert, pfx, secureContext, checkServerIdentity }: CertificateOptions,
): void => {
  const { incarnation } = endpoint;
  if (!(cert ?? pfx ?? secureContext)) anonymousClients.add(endpoint);
  if (!checkServerIdentity || !incarnation.run.compatibility.hasUndici) return;

  try {
    if (!checkServerIdentity(hostname, createCertificate(incarnation))) return;
  } catch {
    // A check that reads the empty certificate may throw.
  }
  noteCertificateUse(incarnation, "has its own checkServerIdentity");
};

/**
 * Leaves the result open if a server with `requestCert` accepts a client that has no certificate.
 */
export const requestCertificate = ({ incarnation, peer }: Endpoint): void => {
  if (peer !== null && anonymousClients.has(peer))
    noteCertificateUse(incarnation, "requests one from a client that has none");
};
