/** A problem that an operator can fix, such as a port in use. Its message is all that they need. */
export class NodeError extends Error {
  override readonly name = "NodeError";
}

/** A node's files are missing, damaged or another node's, so starting it again cannot help. */
export class DataLossError extends NodeError {}

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** The code of a system error, such as `ENOENT`. */
export const codeOf = (error: unknown): unknown => (Object(error) as { code?: unknown }).code;

/** Quotes a value that came from outside, and may be long or hold control characters. */
export const quoted = (value: unknown): string => {
  const text = JSON.stringify(value) ?? "nothing";
  return text.length > 60 ? `${text.slice(0, 60)}...` : text;
};

/** Gives a system error the folder as its place. Other errors stay as they are. */
export const inFolder = (folder: string, cause: unknown): unknown => {
  const { path } = Object(cause) as { path?: unknown };
  if (codeOf(cause) === "ENOENT" && typeof path === "string")
    return new DataLossError(`cannot use the folder ${folder}: ${path} is missing`, { cause });
  return /^E[A-Z]+$/.test(String(codeOf(cause)))
    ? new NodeError(`cannot use the folder ${folder}: ${messageOf(cause)}`, { cause })
    : cause;
};
