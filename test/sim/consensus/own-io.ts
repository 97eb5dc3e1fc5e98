/** A log that n1 keeps in a file, and sends to the other nodes over its own sockets. */
import dgram from "node:dgram";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import type { Readable } from "node:stream";
import type { ConsensusNode, Replica } from "../../../checks/sim.ts";

type Learn = (text: string) => void;

const PORT = 7000;
const ignore = (): void => {};

const learnFrom = (stream: Readable, learn: Learn): void => {
  let text = "";
  stream.on("data", (chunk) => learn((text += chunk))).on("error", ignore);
};

const TRANSPORTS: Record<string, (learn: Learn) => (to: string, text: string) => unknown> = {
  tcp(learn) {
    net.createServer((socket) => learnFrom(socket, learn)).listen(PORT);
    return (to, text) => net.connect(PORT, to).on("error", ignore).end(text);
  },
  http(learn) {
    http
      .createServer((request, response) => {
        learnFrom(request, learn);
        request.on("end", () => response.end());
      })
      .listen(PORT);
    return (to, body) => fetch(`http://${to}:${PORT}`, { method: "POST", body }).catch(ignore);
  },
  udp(learn) {
    const socket = dgram.createSocket("udp4", (data) => learn(String(data))).bind(PORT);
    return (to, text) => socket.send(text, PORT, to);
  },
};

const sync = (path: string): void => {
  const descriptor = fs.openSync(path, "r");
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
};

export const startPrimary = (node: ConsensusNode, transport: string, flush: boolean): Replica => {
  const isLeader = node.id === "n1";
  const learn: Learn = (text) =>
    text.split(",").slice(node.applied().length, -1).forEach(node.apply);
  const send = TRANSPORTS[transport]!(learn);
  let log = "";
  const commit = (text: string): void => {
    fs.writeFileSync("next", text);
    sync("next");
    fs.renameSync("next", "log");
    if (flush) sync(".");
    learn((log = text));
  };

  if (fs.existsSync("log")) commit(fs.readFileSync("log", "utf8"));
  if (isLeader) setInterval(() => node.peers.forEach((peer) => send(peer, log)), 200);
  return {
    status: () => ({ term: 1, isLeader }),
    propose: (command) => commit(`${log}${command},`),
  };
};
