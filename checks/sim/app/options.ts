/** The public types of `w.app`. */

/**
 * The options of `w.app`: how to configure an application, and what to do before its clients start.
 * @category Applications
 */
export interface AppOptions<Prepared = undefined> {
  /** The name of the application's host. Its replicas are numbered from 1. Default: `app`. */
  readonly name?: string;
  /** The contents of `process.env`. */
  readonly env?: Readonly<Record<string, string>>;
  /** A file of further variables, such as `.env.example`, in the working directory. `env` wins. */
  readonly envFile?: string;
  /** The working directory, relative to the world's file. Default: the entry's package folder. */
  readonly cwd?: string;
  /**
   * What creates the tables and first rows in `w.postgres`, once for each search: a command such as
   * `npm run migrate`, a file or folder of SQL in the working directory, or a list of these.
   */
  readonly migrate?: string | readonly string[];
  /** Modules to replace, as for a host: their exports, or the name of another module. */
  readonly replace?: Readonly<Record<string, object | string>>;
  /** The packages whose native add-ons may run, because they only compute. The verdict names them. */
  readonly addons?: readonly string[];
  /**
   * Whether a supervisor restarts the process 100 ms after it exits. Without one, a failing exit
   * status is an uncaught error. Default: false.
   */
  readonly supervised?: boolean;
  /**
   * Makes the requests that every run begins with, such as a login, once the application listens.
   * Each client gets the result.
   */
  readonly prepare?: (client: AppClient) => Prepared | Promise<Prepared>;
  /** How many processes run the application. Clients are assigned to them in turn. Default: 1. */
  readonly replicas?: number;
  /** The port that serves the clients. Default: that of the application's first HTTP server. */
  readonly port?: number;
  /** Whether delays and faults also occur before `prepare` has returned. Default: false. */
  readonly exploreSetUp?: boolean;
}

/**
 * An application in a simulated world, as `w.app` returns it.
 * @category Applications
 */
export interface App<Prepared = undefined> {
  /** The address of the first replica, such as `http://app`, whatever port it listens on. */
  readonly url: string;
  /** The addresses of all replicas. */
  readonly urls: readonly string[];
  /**
   * Adds a host that starts once the application listens and `prepare` has returned. It has a fault
   * only if a budget names it.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const app = w.app("../src/main.ts");
   *   let sold = 0;
   *   for (const name of ["ann", "bob"])
   *     app.client(name, async (client) => {
   *       if ((await client.post("/seats/1A", { name })).status === 201) sold++;
   *     });
   *   w.always("sold at most once", () => sold <= 1);
   * });
   * ```
   */
  readonly client: (name: string, main: (client: AppClient, prepared: Prepared) => unknown) => void;
}

/**
 * An HTTP client of an application, as in `client.post("/users", body, { headers })`. A body is
 * sent as JSON, unless it is text, bytes or `URLSearchParams`. The client has no
 * timeout, follows no redirect, and keeps no cookies.
 * @category Applications
 */
export type AppClient = Readonly<
  Record<"get" | "delete", (path: string, options?: AppRequestOptions) => Promise<AppResponse>> &
    Record<
      "post" | "put" | "patch",
      (path: string, body?: unknown, options?: AppRequestOptions) => Promise<AppResponse>
    >
>;

/**
 * The last argument of each method of an `AppClient`.
 * @category Applications
 */
export interface AppRequestOptions {
  /** The request's headers, such as `authorization` or `cookie`. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The body of a `delete` request. */
  readonly body?: unknown;
}

/**
 * An application's response to a request of an `AppClient`.
 * @category Applications
 */
export interface AppResponse {
  /** The status code; 0 if the connection was refused or broke, as after a crash. */
  readonly status: number;
  /** The headers, by their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** The parsed body if it is JSON, or else its text. With the status 0, the error's message. */
  // oxlint-disable-next-line no-explicit-any
  readonly body: any;
  /** The cookies that the response sets, in the form of a request's `cookie` header. */
  readonly cookie: string;
}

/**
 * The function of `w.service`. Bodies are read and sent as by an `AppClient`. The status is 200
 * unless the result gives another.
 * @category Applications
 */
export type ServiceHandler = (
  request: ServiceRequest,
) => ServiceReply | void | Promise<ServiceReply | void>;

/**
 * A request to an outside API, as the function of `w.service` gets it.
 * @category Applications
 */
export interface ServiceRequest extends Pick<AppResponse, "headers" | "body"> {
  /** The method in capitals, such as `POST`. */
  readonly method: string;
  /** The path of the URL, without its query. */
  readonly path: string;
  /** The parameters in the URL's query. */
  readonly query: Readonly<Record<string, string>>;
}

/**
 * What the function of `w.service` returns.
 * @category Applications
 */
export type ServiceReply = Partial<Pick<AppResponse, "status" | "headers" | "body">>;
