/** A node's status in Prometheus' text format. */
import type { LinkStatus, NodeStatus } from "./running-node.ts";

type Samples = number | (readonly [labels: string, value: number])[];

const metric = (name: string, help: string, samples: Samples): string => {
  const full = `strategos_${name}`;
  const lines =
    typeof samples === "number"
      ? [`${full} ${samples}`]
      : samples.map(([labels, value]) => `${full}{${labels}} ${value}`);
  const type = name.endsWith("_total") ? "counter" : "gauge";
  return [`# HELP ${full} ${help}`, `# TYPE ${full} ${type}`, ...lines, ""].join("\n");
};

export const metricsOf = (status: NodeStatus): string => {
  const { log, memory } = status;
  const { pending, ...answers } = status.requests;
  const byPeer = (field: keyof LinkStatus): Samples =>
    status.links.map((link) => [`peer="${link.peer}"`, Number(link[field])]);
  const byOutcome: Samples = Object.entries(answers).map(([name, n]) => [`outcome="${name}"`, n]);
  const byField: Samples = Object.entries(status.view)
    .filter(([name, value]) => /^\w+$/.test(name) && Number.isFinite(value))
    .map(([name, value]) => [`field="${name}"`, Number(value)]);
  return [
    metric("incarnation", "Starts of this node.", status.incarnation),
    metric("uptime_seconds", "Time since the start.", status.uptimeMs / 1000),
    metric("view", "Numbers of the core's state.", byField),
    metric("requests_pending", "Requests that wait for their answers.", pending),
    metric("requests_total", "Requests that were answered.", byOutcome),
    metric("link_up", "Whether the peer is connected.", byPeer("up")),
    metric("link_connections_total", "Connections that were opened.", byPeer("connections")),
    metric("link_sent_messages_total", "Messages sent.", byPeer("messagesSent")),
    metric("link_received_messages_total", "Messages received.", byPeer("messagesReceived")),
    metric("link_sent_bytes_total", "Bytes of messages sent.", byPeer("bytesSent")),
    metric("link_received_bytes_total", "Bytes received.", byPeer("bytesReceived")),
    metric("link_queued_bytes", "Bytes that wait to be sent.", byPeer("queuedBytes")),
    metric("log_segments", "Segments of the log.", log.segments),
    metric("log_bytes", "Size of the log.", log.bytes),
    metric("log_records_total", "Records appended.", log.records),
    metric("log_syncs_total", "Calls of fdatasync for appends.", log.syncs),
    metric("log_sync_seconds_total", "Time spent in those calls.", log.syncMs / 1000),
    metric("log_blocking", "Whether fdatasync blocks the event loop.", Number(log.isBlocking)),
    metric("log_compactions_total", "Compactions completed.", log.compactions),
    metric("resident_memory_bytes", "Resident memory of the process.", memory.rss),
    metric("heap_used_bytes", "Used heap of the process.", memory.heapUsed),
    metric("cpu_seconds_total", "CPU time of the process.", status.cpuMs / 1000),
  ].join("");
};
