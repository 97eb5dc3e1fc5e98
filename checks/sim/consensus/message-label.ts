/** Quotes a message of `node.send` for a report. */
import { inspect } from "node:util";
import { truncated } from "../../base/text.ts";

const MAX_LABEL = 200;

export const messageLabel = (message: unknown): string =>
  truncated(inspect(message, { depth: 4, breakLength: Infinity, compact: true }), MAX_LABEL);
