/** Implements `w.service`: a host at which a function answers in the place of an outside HTTP API. */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { UsageError } from "../../base/errors.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { boot } from "../kernel/lifecycle.ts";
import { httpsServerClassOf, serverClassOf } from "../net/http-server.ts";
import type { AppStage } from "./application.ts";
import { encodeBody, readHttpMessage } from "./messages.ts";
import type { ServiceHandler, ServiceRequest } from "./options.ts";

/** The service is not under test, so it never closes a connection that is slow or idle. */
const NO_TIMEOUTS = { keepAliveTimeout: 0, headersTimeout: 0, requestTimeout: 0 };

/** A request that an outside service has received. */
export interface ServiceCall extends ServiceRequest {
  readonly hostname: string;
  /** The status of the reply; 0 until there is one. */
  status: number;
  replyBody?: unknown;
}

const createServiceLog = () => ({ hostnames: [] as string[], calls: [] as ServiceCall[] });

/** The outside services of a run, and their calls so far. */
export const serviceLogOf = (run: Run) => run.extension(createServiceLog);

/** @throws UsageError for an invalid argument. */
export const addService = (
  { run, addHost }: AppStage,
  address: string,
  answer: ServiceHandler,
): void => {
  const url = /^https?:\/\//.test(address) ? address : `http://${address}`;
  if (!URL.canParse(url) || typeof answer !== "function")
    throw new UsageError('w.service: expected arguments like "api.example.com", () => ({ body })');
  const { hostname, port, protocol } = new URL(url);
  const schemes = {
    80: "http:",
    443: "https:",
    ...(/^(?:|443)$/.test(port) ? {} : { [port]: protocol }),
  };

  const machine = addHost(hostname, {}, (incarnation) => {
    for (const [number, scheme] of Object.entries(schemes)) {
      const Class = (scheme === "http:" ? serverClassOf : httpsServerClassOf)(incarnation);
      const server: Server = new Class(NO_TIMEOUTS);
      server.on(
        "request",
        (request, response) => void serve(incarnation, answer, request, response),
      );
      server.listen(Number(number));
    }
  });
  faultsOf(run).budgets.spared.add(hostname);
  run.assume({ kind: "service", hostname });
  serviceLogOf(run).hostnames.push(hostname);
  boot(machine, 0);
};

const serve = async (
  incarnation: Incarnation,
  answer: ServiceHandler,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> => {
  const message = await readHttpMessage(request).catch(() => null);
  if (message === null) return;

  const { pathname: path, searchParams } = new URL(`http://host${request.url}`);
  const query = Object.fromEntries(searchParams);
  const received = { method: request.method!, path, query, ...message };
  const call: ServiceCall = { ...received, hostname: incarnation.machine.name, status: 0 };
  serviceLogOf(incarnation.run).calls.push(call);

  const reply = (await answer(received)) ?? {};
  const { status = 200, headers = {}, body, ...others } = reply;
  if (Object.keys(others).length > 0 || !Number.isInteger(status) || reply instanceof Response)
    incarnation.refuse(
      "the function of w.service must return an object like { status, headers, body }",
    );

  call.status = status;
  call.replyBody = body;
  const encoded = encodeBody(body);
  for (const [name, value] of Object.entries({ ...encoded.headers, ...headers }))
    response.setHeader(name, value);
  response.writeHead(status).end(encoded.bytes);
};
