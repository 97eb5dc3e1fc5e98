/** What `strategos cluster` reports while it runs: as text, or with `--json` as one line each. */
import { counted, listed } from "../../base/text.ts";
import { aligned, paint, sanitize } from "../../reports/render/terminal.ts";
import { nameOf } from "./folders.ts";
import type { Service } from "./service.ts";
import type { Leader } from "./statuses.ts";

export interface Ready {
  readonly event: "ready";
  readonly version: 1;
  readonly protocol: string;
  readonly folder: string;
  readonly temporary: boolean;
  readonly leader: Leader | null;
  /** A node that still serves when the leader is killed, if there is one. */
  readonly url: string;
  readonly nodes: readonly { node: number; pid: number; url: string; role: string }[];
  /** The nodes that cannot start. */
  readonly absent: readonly { node: number; reason: string }[];
}

export type ClusterEvent =
  | Ready
  | ({ readonly event: "leader" } & Leader)
  | { readonly event: "no-leader" }
  | { readonly event: "exited"; node: number; reason: string; command: string }
  | { readonly event: "replaced"; node: number; by: number }
  /** Of a node that another command runs. */
  | { readonly event: "up"; node: number; pid: number }
  | { readonly event: "down"; node: number; command: string }
  /** `running` are the nodes that other commands run. `folder` is null if it was removed. */
  | { readonly event: "stopped"; folder: string | null; running: readonly number[] };

export const eventText = (event: ClusterEvent, kind: Service["kind"]): string =>
  event.event === "ready"
    ? readyLines(event, kind).join("\n")
    : `${new Date().toTimeString().slice(0, 8)}  ${sanitize(changeText(event))}`;

const changeText = (event: Exclude<ClusterEvent, Ready>): string => {
  switch (event.event) {
    case "leader":
      return `${nameOf(event.node)} leads${event.term === null ? "" : ` in term ${event.term}`}`;
    case "no-leader":
      return "no node leads";
    case "exited":
      return `${nameOf(event.node)} ${event.reason}; start it again: ${event.command}`;
    case "replaced":
      return `${nameOf(event.by)} has replaced ${nameOf(event.node)}, whose folder is no longer used`;
    case "up":
      return `${nameOf(event.node)} is up, with pid ${event.pid}`;
    case "down":
      return `${nameOf(event.node)} does not answer; if it has ended: ${event.command}`;
    case "stopped": {
      const others = event.running.map((node) => `; ${nameOf(node)} runs on, in its own command`);
      const data = event.folder === null ? "is removed" : `stays in ${event.folder}`;
      return `stopped${others.join("")}; the data ${data}`;
    }
  }
};

const EXAMPLES: Readonly<Record<Service["kind"], (url: string) => readonly string[]>> = {
  store: (url) => [
    `curl ${url}/kv/greeting -X PUT -d hello`,
    `curl ${url}/kv/greeting`,
    `curl ${url}/kv/greeting -d '{"from": "hello", "to": "goodbye"}'`,
  ],
  bank: (url) => [
    `curl ${url}/transfers -d '{"from": 0, "to": 1, "amount": 5}'`,
    `curl ${url}/accounts`,
  ],
  "own-api": (url) => [`curl ${url}/status`],
  requests: (url) => [`curl ${url}/status`, `curl ${url}/requests -d "$REQUEST_AS_JSON"`],
};

const readyLines = (ready: Ready, kind: Service["kind"]): readonly string[] => {
  const { protocol, folder, temporary, leader, url, nodes, absent } = ready;
  const rows = nodes.map((one) => [`  ${nameOf(one.node)}`, `pid ${one.pid}`, one.url, one.role]);
  const victim = nodes.find(({ node }) => node === (kind === "bank" ? 0 : leader?.node));
  const without =
    absent.length === 0 ? "" : `, without ${listed(absent.map(({ node }) => nameOf(node)))}`;
  return [
    paint("strong", `${sanitize(protocol)} runs on ${counted(nodes.length, "node")}${without}`),
    ...aligned(rows.map((row) => row.map(sanitize))),
    "",
    "Any member takes requests:",
    ...EXAMPLES[kind](url).map((line) => `  ${line}`),
    "",
    ...aligned([
      ["Status page:", `${url}/`],
      ...(victim === undefined
        ? []
        : [[`Kill the ${leader ? "leader" : "coordinator"}:`, `kill -9 ${victim.pid}`]]),
      [
        "Data and logs:",
        `${sanitize(folder)}${temporary ? " (temporary; --data DIR keeps them)" : ""}`,
      ],
    ]),
    "Ctrl-C stops the cluster.",
    "",
  ];
};
