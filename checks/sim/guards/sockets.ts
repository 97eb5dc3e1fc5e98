/** Keeps hosts from real sockets and from the real resolver. */
import dgram from "node:dgram";
import net from "node:net";
import { binding } from "../builtins/binding.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Life } from "../kernel/run.ts";
import { realUse, refuseCalls, refuseInstances } from "./refusals.ts";

const REAL_SOCKET = realUse("a real socket", "net");
const REAL_SERVER = realUse("a real server", "net");
const REAL_LOOKUP = realUse("a real DNS query", "dns");
const UDP = "UDP is not simulated, and a real socket would escape from the simulation";
const OPENED_OUTSIDE =
  "this real socket was opened outside of the world: connect inside a host, with a module " +
  "from host.import, or put a stand-in for its client behind host.remote";

interface Handle {
  /** The connection below TLS. */
  readonly _parent?: object;
}

export const guardSockets = (patches: Patches): void => {
  // TLS, HTTP and Unix sockets all pass through these two; simulated sockets override them.
  refuseCalls(patches, net.Socket.prototype, ["connect"], REAL_SOCKET);
  refuseCalls(patches, net.Server.prototype, ["listen"], REAL_SERVER);
  refuseInstances(patches, dgram.Socket.prototype, "type", UDP);
  refuseCalls(patches, dgram.Socket.prototype, ["bind", "connect", "send", "close"], UDP);
  for (const request of ["GetAddrInfoReqWrap", "GetNameInfoReqWrap", "QueryReqWrap"])
    refuseInstances(patches, binding("cares_wrap")[request]!.prototype, "oncomplete", REAL_LOOKUP);
  guardOpenSockets(patches);
};

const guardOpenSockets = (patches: Patches): void => {
  const [Tcp, Pipe] = [binding("tcp_wrap")["TCP"]!, binding("pipe_wrap")["Pipe"]!];
  function use(
    this: { readonly _handle?: Handle | null },
    life: Life,
    real: (...args: unknown[]) => unknown,
    ...args: unknown[]
  ): unknown {
    const handle = this._handle?._parent ?? this._handle;
    const isReal = handle instanceof Tcp || handle instanceof Pipe;
    return isReal ? life.refuse(OPENED_OUTSIDE) : real(...args);
  }
  for (const name of ["write", "end", "destroy"]) patches.wrap(net.Socket.prototype, name, use);
};
