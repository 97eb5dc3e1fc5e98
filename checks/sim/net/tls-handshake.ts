/**
 * What is left of TLS: one hello in each direction, before plain bytes. Hellos travel as records
 * within the connection, so they pass proxies, and a peer that does not speak TLS fails on them.
 */
import { nodeError } from "./errors.ts";

/** The type and the version of a record of the handshake. Its length follows in two bytes. */
const MAGIC = Buffer.from([0x16, 3, 3]);
const HEAD = MAGIC.length + 2;

/** The name of the server (SNI), and the protocols that the client offers (ALPN). */
export type ClientHello = readonly ["client", name: string, offers: readonly string[]];
/** The chosen protocol; false if none was negotiated, and null if the two have none in common. */
export type ServerHello = readonly ["server", protocol: string | false | null];
export type Hello = ClientHello | ServerHello;

export const encodeHello = (hello: Hello): Buffer => {
  const body = Buffer.from(JSON.stringify(hello));
  return Buffer.concat([MAGIC, Buffer.from([body.length >> 8, body.length & 255]), body]);
};

export const wrongVersion = (): Error =>
  nodeError("ERR_SSL_WRONG_VERSION_NUMBER", "wrong version number: the peer does not speak TLS");

/** The hello at the start of some bytes, and what follows it. */
export const decodeHello = (
  bytes: Buffer,
): { readonly hello: Hello; readonly rest: Buffer } | "incomplete" | "invalid" => {
  if (!MAGIC.subarray(0, bytes.length).equals(bytes.subarray(0, MAGIC.length))) return "invalid";
  const end = bytes.length < HEAD ? Infinity : HEAD + bytes.readUInt16BE(MAGIC.length);
  if (bytes.length < end) return "incomplete";
  const body = bytes.toString("utf8", HEAD, end);
  if (!/^\["(?:client|server)",.*]$/.test(body)) return "invalid";
  return { hello: JSON.parse(body), rest: bytes.subarray(end) };
};

/** Reads the option `ALPNProtocols`: names, or bytes in which each name follows its length. */
export const protocolsOf = (given: unknown): readonly string[] => {
  if (!ArrayBuffer.isView(given)) return Array.isArray(given) ? given.map(String) : [];
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.byteLength);
  const names: string[] = [];
  for (let at = 0; at < bytes.length; at += bytes[at]! + 1)
    names.push(bytes.toString("utf8", at + 1, at + 1 + bytes[at]!));
  return names;
};
