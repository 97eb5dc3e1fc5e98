/**
 * Makes those features of V8 and Node deterministic that depend on background threads, the garbage
 * collector or the optimiser: WebAssembly compilation, `Atomics.wait`, weak references, streams of
 * blobs, and the text of stack traces.
 */
import { Blob } from "node:buffer";
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { computeOnThreadPool } from "./thread-pool.ts";

type Class = new (...args: unknown[]) => object;

export const patchV8 = (patches: Patches): void => {
  patchWebAssembly(patches);
  patchAtomics(patches);
  patchWeakReferences(patches);
  patches.method(Blob.prototype, "stream", stream);
  if ("textStream" in Blob.prototype) patches.method(Blob.prototype, "textStream", textStream);
  if (typeof Error.prepareStackTrace === "function")
    patches.wrap(Error, "prepareStackTrace", (_, format, error, sites: NodeJS.CallSite[]) =>
      format(error, withoutEventLoop(sites)),
    );
};

/** The maximum number of stack frames that Node's event loop adds below a host's code. */
const LOOP_FRAMES = 5;

/**
 * Removes the frames of Node's event loop from a stack trace, because they vary with async hooks
 * and the optimiser. A host that sends a stack trace, as BullMQ does for a failed job, would
 * otherwise be nondeterministic.
 *
 * V8 has already cut the trace to `Error.stackTraceLimit` frames, so the number of `async` frames
 * at its end varies too. Only as many are kept as would fit after `LOOP_FRAMES` event-loop frames.
 */
const withoutEventLoop = (sites: NodeJS.CallSite[]): NodeJS.CallSite[] => {
  const loopStart = sites.findIndex(
    (site) =>
      site.getFileName() === "node:internal/process/task_queues" ||
      site.getFunctionName() === "runMicrotasks",
  );
  if (loopStart < 0) return sites;

  const room = Math.max(0, Error.stackTraceLimit - loopStart - LOOP_FRAMES);
  const asyncFrames = sites.slice(loopStart).filter((site) => site.isAsync());
  return [...sites.slice(0, loopStart), ...asyncFrames.slice(0, room)];
};

const patchWebAssembly = (patches: Patches): void => {
  const { WebAssembly: wasm }: { WebAssembly?: { Module: Class; Instance: Class } } =
    Object(globalThis);
  // `WebAssembly` is undefined when Node runs with `--jitless`.
  if (wasm === undefined) return;

  const { Module, Instance } = wasm;
  const compile = (incarnation: Incarnation, bytes: unknown): Promise<object> =>
    computeOnThreadPool(incarnation, "WebAssembly.compile", () => new Module(bytes));
  patches.method(wasm, "compile", compile);

  // Instantiation runs inside the host, since the module's start function may call its imports.
  patches.method(wasm, "instantiate", async (incarnation, source: unknown, imports: unknown) => {
    if (source instanceof Module) return new Instance(source, imports);
    const module = await compile(incarnation, source);
    return { module, instance: new Instance(module, imports) };
  });

  for (const name of ["compileStreaming", "instantiateStreaming"])
    patches.refuseCalls(wasm, [name], unsupportedFeature(`WebAssembly.${name} is not simulated`));
};

/**
 * Allows `Atomics.wait` and `waitAsync` only where they return immediately. They wait in real time,
 * and blocking would stop all hosts, which share one thread.
 */
const patchAtomics = (patches: Patches): void => {
  for (const name of ["wait", "waitAsync"])
    patches.wrap(Atomics, name, (incarnation, real, ...args: unknown[]) => {
      const result = real(args[0], args[1], args[2], 0);
      const outcome: unknown = name === "wait" ? result : Reflect.get(Object(result), "value");
      if (outcome === "not-equal" || Number(args[3]) <= 0) return result;
      return incarnation.refuse(
        unsupportedFeature(
          `Atomics.${name} waits in real time, and is not simulated: await a timer`,
        ),
      );
    });
};

/** Creates the list that keeps the targets of a process's `WeakRef`s from being collected. */
const weakRefTargets = (): unknown[] => [];

/**
 * Hides garbage collection from hosts: a `WeakRef` never loses its target, and a
 * `FinalizationRegistry` never calls back. The language specification allows both.
 */
const patchWeakReferences = (patches: Patches): void => {
  patches.method(FinalizationRegistry.prototype, "register", () => {});
  const weakRef = new Proxy(WeakRef, {
    construct: (target, args, newTarget) => {
      currentIncarnation()?.extension(weakRefTargets).push(args[0]);
      return Reflect.construct(target, args, newTarget);
    },
  });
  patches.set(globalThis, "WeakRef", weakRef);
};

/**
 * Replaces `Blob.prototype.stream`, which reads each chunk in a real immediate that the simulator
 * does not control. For a blob in memory, `arrayBuffer` resolves within the same step.
 */
function stream(this: Blob): ReadableStream<Uint8Array> {
  return new ReadableStream({
    type: "bytes",
    pull: async (controller) => {
      if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()));
      controller.close();
      // A pending read of a BYOB ("bring your own buffer") reader ends only after `respond(0)`.
      (controller.byobRequest as ReadableStreamBYOBRequest | undefined)?.respond(0);
    },
  });
}

function textStream(this: Blob): ReadableStream<string> {
  return this.stream().pipeThrough(new TextDecoderStream());
}
