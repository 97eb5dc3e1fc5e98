/** Creates network errors with the messages and fields that Node gives them on Linux. */

/** The errno and text of each error. They are fixed here, since they differ between platforms. */
const LINUX_ERRORS = {
  ENOENT: [-2, "no such file or directory"],
  EBADF: [-9, "bad file descriptor"],
  EACCES: [-13, "permission denied"],
  EINVAL: [-22, "invalid argument"],
  EPIPE: [-32, "broken pipe"],
  EMSGSIZE: [-90, "message too long"],
  EADDRINUSE: [-98, "address already in use"],
  EADDRNOTAVAIL: [-99, "address not available"],
  ECONNRESET: [-104, "connection reset by peer"],
  ENOBUFS: [-105, "no buffer space available"],
  ETIMEDOUT: [-110, "connection timed out"],
  ECONNREFUSED: [-111, "connection refused"],
  EHOSTUNREACH: [-113, "host is unreachable"],
  ENOTFOUND: [-3008, "unknown node or service"],
} as const;

export type NetErrorCode = keyof typeof LINUX_ERRORS;

/** An IP address and a port, or the path of a Unix socket and `NO_PORT`. */
export interface Address {
  readonly address: string;
  readonly port: number;
}

export const NO_PORT = -1;

const systemError = (
  message: string,
  syscall: string,
  code: NetErrorCode,
  fields?: object,
): Error =>
  Object.assign(new Error(message), { errno: LINUX_ERRORS[code][0], code, syscall }, fields);

const formatAddress = ({ address, port }: Address): string =>
  port > 0 ? `${address}:${port}` : address;

export const streamError = (syscall: "read" | "write", code: NetErrorCode): Error =>
  systemError(`${syscall} ${code}`, syscall, code);

export const connectError = (code: NetErrorCode, to: Address): Error => {
  const fields = to.port > 0 ? to : { address: to.address };
  return systemError(`connect ${code} ${formatAddress(to)}`, "connect", code, fields);
};

export const listenError = (code: NetErrorCode, localAddress: Address): Error => {
  const fields = localAddress.port === 0 ? { address: localAddress.address } : localAddress;
  return systemError(
    `listen ${code}: ${LINUX_ERRORS[code][1]} ${formatAddress(localAddress)}`,
    "listen",
    code,
    fields,
  );
};

export const datagramError = (syscall: string, code: NetErrorCode, at?: Address): Error => {
  if (at === undefined) return systemError(`${syscall} ${code}`, syscall, code);
  const fields = { address: at.address, ...(at.port > 0 && { port: at.port }) };
  return systemError(`${syscall} ${code} ${formatAddress(at)}`, syscall, code, fields);
};

export const bufferSizeError = (syscall: string, code: NetErrorCode): Error => {
  const [errno, message] = LINUX_ERRORS[code];
  const text = `Could not get or set buffer size: ${syscall} returned ${code} (${message})`;
  const info = { errno, code, message, syscall };
  const error = Object.assign(nodeError("ERR_SOCKET_BUFFER_SIZE", text), { info, errno, syscall });
  return Object.defineProperty(error, "name", { value: "SystemError", writable: true });
};

export const hostNotFoundError = (hostname: string): Error =>
  systemError(`getaddrinfo ENOTFOUND ${hostname}`, "getaddrinfo", "ENOTFOUND", { hostname });

/** Creates an error with a `code` of Node itself, such as `ERR_SOCKET_CLOSED`. */
export const nodeError = (code: string, message: string, Type: ErrorConstructor = Error): Error =>
  Object.assign(new Type(message), { code });
