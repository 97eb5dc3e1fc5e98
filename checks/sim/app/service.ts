/** Implements `w.service`: a host at which a function answers in the place of an outside HTTP API. */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { UsageError } from "../../base/errors.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { boot } from "../kernel/lifecycle.ts";
import { httpsServerClassOf, serverClassOf } from "../net/http-server.ts";
import type { AppStage } from "./application.ts";
import { encodeBody, readHttpMessage } from "./messages.ts";
import type { ServiceHandler } from "./options.ts";

/** The service is not under test, so it never closes a connection that is slow or idle. */
const NO_TIMEOUTS = { keepAliveTimeout: 0, headersTimeout: 0, requestTimeout: 0 };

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
  const reply = (await answer({ method: request.method!, path, query, ...message })) ?? {};
  const { status = 200, headers = {}, body, ...others } = reply;
  if (Object.keys(others).length > 0 || !Number.isInteger(status) || reply instanceof Response)
    incarnation.refuse(
      "the function of w.service must return an object like { status, headers, body }",
    );

  const encoded = encodeBody(body);
  for (const [name, value] of Object.entries({ ...encoded.headers, ...headers }))
    response.setHeader(name, value);
  response.writeHead(status).end(encoded.bytes);
};
