/** Makes a unary call, a call with a stream each way, and one that misses its deadline, over TLS. The server may crash. */
import type * as Grpc from "@grpc/grpc-js";
import { world } from "strategos/sim";

const encode = (n: number): Buffer => Buffer.from(String(n));
const decode = (bytes: Buffer): number => Number(bytes);

const method = (name: string, streams: boolean): Grpc.MethodDefinition<number, number> => ({
  path: `/Numbers/${name}`,
  requestStream: streams,
  responseStream: streams,
  requestSerialize: encode,
  requestDeserialize: decode,
  responseSerialize: encode,
  responseDeserialize: decode,
});

const SERVICE = {
  double: method("Double", false),
  echo: method("Echo", true),
  hang: method("Hang", false),
};
const KEYS = [{ private_key: Buffer.from("not read"), cert_chain: Buffer.from("not read") }];

export default world(
  (w) => {
    const statuses = new Map<string, string>();
    const echoes: number[] = [];
    let doubled: number | undefined;

    w.host("api", async (host) => {
      const { Server, ServerCredentials } = await host.import<typeof Grpc>("@grpc/grpc-js");
      const server = new Server();
      server.addService(SERVICE, {
        double: ({ request }: { request: number }, reply: Grpc.sendUnaryData<number>) =>
          reply(null, 2 * request),
        echo: (call: Grpc.ServerDuplexStream<number, number>) =>
          call.on("data", (n: number) => call.write(n)).on("end", () => call.end()),
        hang: () => {},
      });
      server.bindAsync("0.0.0.0:443", ServerCredentials.createSsl(null, KEYS), (error) => {
        if (error) throw error;
      });
    });

    w.host("app", { start: 100 }, async (host) => {
      const { Client, credentials, status } = await host.import<typeof Grpc>("@grpc/grpc-js");
      const client = new Client("api:443", credentials.createSsl());
      const options = { deadline: Date.now() + 500 };
      const ends = (name: string, error: Grpc.ServiceError | null) =>
        void statuses.set(name, status[error?.code ?? status.OK]);
      client.makeUnaryRequest(SERVICE.double.path, encode, decode, 21, options, (error, n) => {
        doubled = n;
        ends("double", error);
      });
      client.makeUnaryRequest(SERVICE.hang.path, encode, decode, 1, options, (error) =>
        ends("hang", error),
      );
      const call = client.makeBidiStreamRequest(SERVICE.echo.path, encode, decode, options);
      call.on("data", (n: number) => echoes.push(n));
      call.on("error", (error: Grpc.ServiceError) => ends("echo", error));
      call.on("end", () => statuses.has("echo") || ends("echo", null));
      for (const n of [1, 2, 3]) call.write(n);
      call.end();
    });

    w.always(
      "answers are right",
      () => (doubled ?? 42) === 42 && echoes.every((n, at) => n === at + 1),
    );
    w.always(
      "a stream that succeeds is whole",
      () => statuses.get("echo") !== "OK" || echoes.length === 3,
    );
    w.eventually("every call ends", () => statuses.size === 3);
    w.sometimes("both are answered", () => doubled === 42 && statuses.get("echo") === "OK");
    w.sometimes("a deadline passes", () => statuses.get("hang") === "DEADLINE_EXCEEDED");
    w.sometimes("a crash ends a call", () => statuses.get("hang") === "UNAVAILABLE");
  },
  { faults: { crash: { api: 1 } }, duration: 1_000 },
);
