/** Fixed names that the simulator puts into a world's report, and that its renderers look for. */

/** The host of a problem in the world's own function, or in one of its properties. */
export const OBSERVER = "the world";

/** The labels of the messages that hold only a protocol's framing, and no data of the user's. */
export const FRAMING_LABELS = { lastChunk: "end of body", tlsHello: "TLS hello" } as const;

/** Says how to make `w.races` accept a difference in these outside calls or Redis keys. */
export const ignoreAdvice = (names: readonly string[]): string =>
  "if this is harmless, like a repeated read, give w.races the option " +
  `ignore: [${names.map((name) => JSON.stringify(name)).join(", ")}]`;

/** The words before an assumption that keeps a world from passing. */
export const ASSUMES = "this assumes that";
