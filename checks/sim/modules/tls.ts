/** TLS is not simulated. These are the parts that HTTP clients create even if they never use it. */
import { PassThrough } from "node:stream";
import { refusing } from "./stand-ins.ts";

export interface HttpModule {
  readonly Agent: { readonly prototype: object };
}

const refuseRequest = refusing("node:https.Agent");
const refuseSocket = refusing("node:tls.TLSSocket");

/** An agent refuses its first request. Like Node's own, it may be called without `new`. */
export const httpsModule = (http: HttpModule): object => {
  function Agent(this: object | undefined, options?: object): object {
    if (!(this instanceof Agent)) return Reflect.construct(Agent, [options]);
    return Object.assign(this, { options: { ...options }, defaultPort: 443, protocol: "https:" });
  }
  Agent.prototype = Object.assign(Object.create(http.Agent.prototype), {
    addRequest: refuseRequest,
    createConnection: refuseRequest,
    destroy: () => {},
  });
  return { Agent, globalAgent: Reflect.construct(Agent, []) };
};

export const tlsModule = (): object => ({ TLSSocket });

/** While it loads, `got` wraps a dummy stream in order to find a class that Node does not export. */
function TLSSocket(stream: unknown): object {
  if (!(stream instanceof PassThrough)) refuseSocket();
  return { _handle: { _parentWrap: { constructor: refuseSocket } } };
}
