/** TCP proxies between the nodes of a cluster, one for each ordered pair, which can be partitioned. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { LOOPBACK } from "../../../../impl/runtime/config.ts";

export interface Partition {
  /** `reset` closes connections, as a firewall's REJECT does; `silent` holds their bytes back. */
  readonly mode: "reset" | "silent";
  readonly drops: (from: number, to: number) => boolean;
}

/** One direction of a connection. */
interface Flow {
  readonly from: number;
  readonly to: number;
  readonly source: Socket;
  readonly sink: Socket;
  isOpen: boolean;
}

export class Proxies {
  readonly #servers: Server[] = [];
  readonly #flows = new Set<Flow>();
  #partition: Partition | null = null;

  /** Returns the port at which the node `from` reaches the node `to`, which listens at `port`. */
  async open(from: number, to: number, port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: LOOPBACK, port, noDelay: true });
      this.#add({ from, to, source: near, sink: far, isOpen: false });
      this.#add({ from: to, to: from, source: far, sink: near, isOpen: false });
    });
    this.#servers.push(server);
    await once(server.listen(0, LOOPBACK), "listening");
    return (server.address() as AddressInfo).port;
  }

  /** Null heals: what was held back then arrives late, as after TCP's retransmissions. */
  partition(partition: Partition | null): void {
    this.#partition = partition;
    for (const flow of this.#flows) this.#update(flow);
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const { source } of this.#flows) source.destroy();
  }

  #add(flow: Flow): void {
    this.#flows.add(flow);
    flow.source.on("error", () => {});
    flow.source.on("close", () => {
      // The news of a closed connection does not cross a partition either.
      if (flow.isOpen) this.#end(flow);
    });
    this.#update(flow);
  }

  #update(flow: Flow): void {
    const { from, to, source, sink } = flow;
    const isCut = this.#partition?.drops(from, to) ?? false;
    if (isCut ? this.#partition?.mode === "reset" : source.destroyed) return this.#end(flow);
    if (flow.isOpen === !isCut) return;
    flow.isOpen = !isCut;
    if (isCut) source.unpipe(sink);
    else source.pipe(sink);
  }

  #end(flow: Flow): void {
    this.#flows.delete(flow);
    flow.source.destroy();
    flow.sink.destroy();
  }
}
