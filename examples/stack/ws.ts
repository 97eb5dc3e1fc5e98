/** Echoes three messages over `wss:`, in order. */
import { world } from "strategos/sim";

const MESSAGES = ["one", "two", "three"];

interface Socket {
  on(event: string, listener: (message: Buffer) => void): void;
  send(message: Buffer | string): void;
}

export default world((w) => {
  const echoes: string[] = [];
  w.host("server", async (host) => {
    const { WebSocketServer } = await host.import("ws");
    const { createServer } = await host.import<typeof import("node:https")>("node:https");
    new WebSocketServer({ server: createServer().listen(443) }).on("connection", (socket: Socket) =>
      socket.on("message", (message) => socket.send(message)),
    );
  });
  w.host("client", { start: 100 }, async (host) => {
    const { WebSocket } = await host.import("ws");
    const socket: Socket = new WebSocket("wss://server");
    socket.on("open", () => MESSAGES.forEach((message) => socket.send(message)));
    socket.on("message", (message) => echoes.push(String(message)));
    socket.on("error", (error) => host.note(`fails with ${String(error)}`));
  });
  w.always("echoes are in order", () => echoes.every((echo, at) => echo === MESSAGES[at]));
  w.sometimes("all are echoed", () => echoes.length === MESSAGES.length);
});
