import { expect, test } from "vitest";
import { describeBytes } from "../../../checks/sim/net/labels.ts";

const command = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;

test.each([
  ["GET /orders?id=1 HTTP/1.1\r\nHost: api\r\n\r\n", "GET /orders?id=1"],
  ["HTTP/1.1 200 OK\r\n\r\nbody", "200 OK"],
  ["5\r\nhello\r\n", "hello"],
  ["0\r\n\r\n", "end of body"],
  [command("SET", "k", "v", "NX", "PX", "1000"), "SET k v NX PX 1000"],
  [command("GET", "a b") + command("SET", "k", ""), 'GET "a b"; SET k ""'],
  [
    command("EVAL", "\n  return redis.call('del', KEYS[1]) + 1", "1", "k"),
    `EVAL "return redis.call('d..." 1 k`,
  ],
  ["+OK\r\n:1\r\n$-1\r\n-ERR no\r\n", "OK; 1; (nil); ERR no"],
  ["*2\r\n*0\r\n*1\r\n:1\r\n", "[] [1]"],
  ["%1\r\n+proto\r\n:3\r\n_\r\n", "proto 3; (nil)"],
  ['{"term":1}\n', '{"term":1}'],
  ["a\nb", "a\\nb"],
  ["x".repeat(200), `${"x".repeat(97)}...`],
  ["\x81\x82\x01\x02\x03\x04ik", "hi"],
  ["\x89\x00", "WebSocket ping"],
  ['\x16\x03\x03\x00\x10["server",false]', "TLS hello"],
  ["\0\0\0\x04\x01\0\0\0\0", "HTTP/2 settings acknowledged"],
  ["\0\0\x04\x03\0\0\0\0\x03\0\0\0\x08", "stream 3: reset CANCEL"],
  ["\0".repeat(9), "9 bytes"],
  ["\x00\x01\x02", "3 bytes"],
  ["\x1b[2J", "4 bytes"],
])("the bytes %j read as %s", (bytes, label) => {
  expect(describeBytes(Buffer.from(bytes, "latin1"))).toBe(label);
});
