/** Streams of blobs. Those of Node 22 and later read each chunk in a real immediate. */
import { Blob } from "node:buffer";
import type { Patches } from "../kernel/patch.ts";

/** A blob in memory gives its whole contents without leaving the step. */
function stream(this: Blob): ReadableStream<Uint8Array> {
  return new ReadableStream({
    type: "bytes",
    pull: async (controller) => {
      if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()));
      controller.close();
      // A reader that brings its own buffer waits until its request is answered.
      (controller.byobRequest as ReadableStreamBYOBRequest | undefined)?.respond(0);
    },
  });
}

export const patchBlob = (patches: Patches): void =>
  patches.method(Blob.prototype, "stream", stream);
