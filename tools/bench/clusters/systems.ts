/** The clusters that are measured: ours through HTTP, and etcd through gRPC. Both fsync. */
import { once } from "node:events";
import { Agent, request } from "node:http";
import { connect } from "node:http2";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { ClusterReadyEvent } from "../../../checks/reports/harness/cluster-text.ts";
import { freePorts, sandbox } from "../../../examples/servers/local.ts";
import type { NodeStatus } from "../../../impl/runtime.ts";

export interface System {
  readonly name: string;
  readonly pids: readonly number[];
  /** Connects to the leader. `put` resolves to whether the write was acknowledged. */
  readonly connect: () => Promise<Connection>;
  /** The messages that the nodes have sent each other; null if they are not counted. */
  readonly messages: () => Promise<number | null>;
  readonly stop: () => Promise<void>;
}

interface Connection {
  readonly put: (key: string, value: string) => Promise<boolean>;
  readonly close: () => void;
}

const jsonAt = async <Body>(url: string, init?: RequestInit): Promise<Body> =>
  (await fetch(url, init)).json() as Promise<Body>;

/** @param root the root of the built repository */
export const startCluster = async (root: string, name: string): Promise<System> => {
  const { start, stop } = sandbox("SIGTERM");
  const args = ["cluster", name, "--port", "0", "--data", "data", "--json"];
  const child = start(process.execPath, [join(root, "dist/checks/cli/main.js"), ...args]);
  const [line] = await Promise.race([
    once(createInterface(child.stdout!), "line"),
    once(child, "close"),
  ]);
  if (typeof line !== "string") throw (await stop(), new Error(`${name} did not start`));
  const { nodes } = JSON.parse(line) as ClusterReadyEvent;
  const statuses = () => Promise.all(nodes.map(({ url }) => jsonAt<NodeStatus>(`${url}/status`)));
  return {
    name,
    pids: nodes.map(({ pid }) => pid),
    connect: async () => {
      const { leader } = (await statuses())[0]!.view as { leader: number | null };
      return overHttp(new URL(nodes[leader ?? 0]!.url));
    },
    messages: async () =>
      (await statuses())
        .flatMap(({ links }) => links)
        .reduce((sum, link) => sum + link.messagesSent, 0),
    stop,
  };
};

/** HTTP/1.1 needs a connection for each client. */
const overHttp = ({ hostname, port }: URL): Connection => {
  const agent = new Agent({ keepAlive: true });
  return {
    put: (key, value) =>
      new Promise((resolve) => {
        request({ agent, hostname, port, method: "PUT", path: `/kv/${key}` }, (response) =>
          response.resume().on("end", () => resolve(response.statusCode === 200)),
        )
          .on("error", () => resolve(false))
          .end(value);
      }),
    close: () => agent.destroy(),
  };
};

interface EtcdStatus {
  readonly header: { readonly member_id: string };
  readonly leader: string;
}

export const startEtcd = async (): Promise<System> => {
  const { start, until, stop } = sandbox("SIGKILL");
  const all = (await freePorts(6)).map((port) => `http://127.0.0.1:${port}`);
  const [urls, peers] = [all.slice(0, 3), all.slice(3)];
  const members = urls.map((url, at) =>
    start("etcd", [
      `--name=m${at}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peers[at]}`,
      `--initial-advertise-peer-urls=${peers[at]}`,
      `--initial-cluster=${peers.map((peer, id) => `m${id}=${peer}`).join(",")}`,
    ]),
  );
  for (const url of urls) await until(async () => (await fetch(`${url}/health`)).ok);
  const statusOf = (url: string) =>
    jsonAt<EtcdStatus>(`${url}/v3/maintenance/status`, { method: "POST", body: "{}" });
  return {
    name: "etcd",
    pids: members.map(({ pid }) => pid!),
    connect: async () => {
      const statuses = await Promise.all(urls.map(statusOf));
      return overGrpc(
        urls[statuses.findIndex(({ header, leader }) => header.member_id === leader)]!,
      );
    },
    messages: async () => null,
    stop,
  };
};

const PUT = {
  ":method": "POST",
  ":path": "/etcdserverpb.KV/Put",
  "content-type": "application/grpc",
  te: "trailers",
};

/** All clients share a connection, as with etcd's own client. */
const overGrpc = (url: string): Connection => {
  const session = connect(url).on("error", () => {});
  return {
    put: (key, value) =>
      new Promise((resolve) => {
        session
          .request(PUT)
          .on("trailers", (trailers) => resolve(trailers["grpc-status"] === "0"))
          .on("error", () => {})
          .on("close", () => resolve(false))
          .resume()
          .end(putRequest(key, value));
      }),
    close: () => session.close(),
  };
};

/** gRPC's prefix, and the fields 1 and 2 of a protobuf message. Each is ASCII of under 128 bytes. */
const putRequest = (key: string, value: string): Buffer => {
  const field = (tag: number, text: string) => String.fromCharCode(tag, text.length) + text;
  const frame = Buffer.from(`\0\0\0\0\0${field(0x0a, key)}${field(0x12, value)}`, "latin1");
  frame.writeUInt32BE(frame.length - 5, 1);
  return frame;
};
