/** The lines by which a node's process informs `strategos cluster` on its standard output. */
export const NODE_NOTICES = {
  /** The node is ready for requests. */
  serving: "serving",
  /** The node is about to exit with a `DataLossError`. */
  dataLoss: "data-loss",
} as const;
