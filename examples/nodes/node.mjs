/** What every node needs: JSON messages on standard input and output, and calls to other nodes. */
import { createInterface } from "node:readline";

/** The planted defect that the first argument names, if any. */
export const defect = process.argv[2];

/** This node's name and those of all nodes, once `init` has arrived. */
export const node = { id: "", ids: [] };

/** An error of the protocol. Code 0 is a timeout, 20 a missing key, 22 a failed compare-and-set. */
export class RpcError extends Error {
  constructor(code, text) {
    super(text);
    this.code = code;
  }
}

const waiting = new Map();
// Starts at the time, so that a restarted node does not mistake replies to its former self.
let lastId = Date.now() * 1000;

export const send = (dest, body) => console.log(JSON.stringify({ src: node.id, dest, body }));

/** Sends a request, and resolves to the body of its reply. */
export const rpc = async (dest, request, timeout = 1000) => {
  const id = ++lastId;
  const reply = await new Promise((resolve) => {
    waiting.set(id, resolve);
    setTimeout(resolve, timeout, { type: "error", code: 0, text: `no reply from ${dest}` }).unref();
    send(dest, { ...request, msg_id: id });
  });
  waiting.delete(id);
  if (reply.type === "error") throw new RpcError(reply.code, reply.text);
  return reply;
};

/** For `catch`: turns the error of one code into a value. */
export const on = (code, value) => (error) => (error.code === code ? value : Promise.reject(error));

/** Serves requests. A handler takes a body and its sender, and returns the fields of the reply. */
export const serve = (handlers) => {
  const handle = async (body, src) => {
    if (body.type === "init") Object.assign(node, { id: body.node_id, ids: body.node_ids });
    else if (!(body.type in handlers)) throw new RpcError(10, `no handler for ${body.type}`);
    return { ...(await handlers[body.type]?.(body, src)), type: `${body.type}_ok` };
  };
  const failure = (error) => {
    if (!(error instanceof RpcError)) console.error(error);
    return {
      type: "error",
      code: error instanceof RpcError ? error.code : 13,
      text: error.message,
    };
  };
  const seen = new Set();
  createInterface({ input: process.stdin }).on("line", (line) => {
    const { src, body } = JSON.parse(line);
    if (body.in_reply_to !== undefined) return waiting.get(body.in_reply_to)?.(body);
    // The network may duplicate a request, which must not take effect twice.
    if ("msg_id" in body && seen.has(`${src} ${body.msg_id}`)) return;
    seen.add(`${src} ${body.msg_id}`);
    void handle(body, src)
      .catch(failure)
      .then((reply) => "msg_id" in body && send(src, { ...reply, in_reply_to: body.msg_id }));
  });
};
