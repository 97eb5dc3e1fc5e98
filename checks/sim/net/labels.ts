/**
 * Labels the data of a socket write for a trace, such as `GET /orders`. It recognises HTTP/1,
 * HTTP/2, simulated TLS, Redis, plain text and WebSocket frames, and otherwise gives the number of
 * bytes.
 */
import { isUtf8 } from "node:buffer";
import { counted } from "../../base/text.ts";
import { FRAMING_LABELS } from "../../results/world-labels.ts";
import { describeFrames } from "./http2/frames.ts";
import { decodeHello } from "./tls-handshake.ts";

const MAX_LABEL_LENGTH = 100;
/** Only this many bytes at the start of a write are decoded as text for its label. */
const MAX_PARSED_BYTES = 4096;

export const truncateLabel = (text: string): string =>
  text.length > MAX_LABEL_LENGTH ? `${text.slice(0, MAX_LABEL_LENGTH - 3)}...` : text;

export const describeBytes = (bytes: Buffer): string => {
  const text = bytes.toString("latin1", 0, MAX_PARSED_BYTES);
  const description =
    describeHttp(text) ??
    describeFrames(bytes) ??
    describeTlsHello(bytes) ??
    describeResp(text) ??
    printableText(bytes) ??
    describeWebSocketFrame(bytes);
  return description === null ? counted(bytes.length, "byte") : truncateLabel(description);
};

const printableText = (bytes: Buffer): string | null => {
  const text = isUtf8(bytes) ? bytes.toString("utf8", 0, MAX_PARSED_BYTES).trim() : "";
  return text === "" || /[^\P{Cc}\t\r\n]/u.test(text) ? null : text.replaceAll(/\r?\n/g, "\\n");
};

const describeHttp = (text: string): string | null => {
  if (text === "0\r\n\r\n") return FRAMING_LABELS.lastChunk;
  const head = /^(?:([A-Z-]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3}.*))\r\n/.exec(text);
  if (head !== null) return head[1] ?? head[2]!.trim();

  const [, size, chunk] = /^([\da-f]+)\r\n(.*?)\r\n(?:0\r\n\r\n)?$/s.exec(text) ?? [];
  const isChunk = chunk !== undefined && chunk.length === Number.parseInt(size!, 16);
  return isChunk ? printableText(Buffer.from(chunk, "latin1")) : null;
};

const describeTlsHello = (bytes: Buffer): string | null => {
  const decoded = decodeHello(bytes);
  if (typeof decoded === "string") return null;
  const { tlsHello } = FRAMING_LABELS;
  return decoded.rest.length > 0 ? `${tlsHello}; ${describeBytes(decoded.rest)}` : tlsHello;
};

/**
 * Describes Redis commands or replies in the style of `redis-cli`; null if the text is not RESP.
 */
const describeResp = (text: string): string | null => {
  const header = /([*%$:+_-])(.*)\r\n/y;
  const read = (isNested: boolean): string | null => {
    const [, type, line = ""] = header.exec(text) ?? [];
    if (type === undefined) return null;
    if (type === "_") return line === "" ? "(nil)" : null;
    if (!"*%$".includes(type)) return line;
    if (!/^(?:-1|\d{1,9})$/.test(line)) return null;
    if (line === "-1") return "(nil)";
    if (type === "$") {
      const start = header.lastIndex;
      header.lastIndex += Number(line) + 2;
      return describeRespString(Buffer.from(text.slice(start, header.lastIndex - 2), "latin1"));
    }

    const items: string[] = [];
    const count = Number(line) * (type === "%" ? 2 : 1);
    while (items.length < count && header.lastIndex < text.length) {
      const item = read(true);
      if (item === null) return null;
      items.push(item);
    }
    return isNested || items.length === 0 ? `[${items.join(" ")}]` : items.join(" ");
  };

  const values: string[] = [];
  while (header.lastIndex < text.length) {
    const value = read(false);
    if (value === null) break;
    values.push(value);
  }
  return values.length === 0 ? null : values.join("; ");
};

/**
 * Shows one Redis argument. A long one, such as a script, is cut to leave room for the keys after
 * it.
 */
const describeRespString = (bytes: Buffer): string => {
  if (bytes.length === 0) return '""';
  const text = printableText(bytes)?.replaceAll(/(?:\s|\\n)+/g, " ");
  if (text === undefined) return `(${counted(bytes.length, "byte")})`;
  const short = text.length > 32 ? `${text.slice(0, 20)}...` : text;
  return short.includes(" ") ? `"${short}"` : short;
};

const CONTROL_FRAMES: Readonly<Record<number, string>> = { 8: "close", 9: "ping", 10: "pong" };

/** Describes bytes that are exactly one WebSocket frame below 64 KiB; null for anything else. */
const describeWebSocketFrame = (bytes: Buffer): string | null => {
  const [first = 0, second = 0] = bytes;
  const isLong = (second & 127) === 126 && bytes.length > 4;
  const start = (isLong ? 4 : 2) + (second > 127 ? 4 : 0);
  const length = isLong ? bytes.readUInt16BE(2) : second & 127;
  if (first >> 4 !== 8 || start + length !== bytes.length) return null;

  const control = CONTROL_FRAMES[first & 15];
  if (control !== undefined) return `WebSocket ${control}`;
  const mask = second > 127 ? bytes.subarray(start - 4, start) : Buffer.alloc(4);
  return printableText(
    Buffer.from(bytes.subarray(start).map((byte, index) => byte ^ mask[index % 4]!)),
  );
};
