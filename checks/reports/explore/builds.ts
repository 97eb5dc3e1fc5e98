/** How the server of `explore` tells its page that the model has changed. */

/** The name of the `meta` element with the id of a served page. A page in a file has none. */
export const BUILD_META = "build";

/** The path of a stream of server-sent events, each of which is a `Build`. */
export const CHANGES = "/changes";

export interface Build {
  /** Identifies the page that is served now. */
  readonly id: string;
  /** Why that page is out of date: the model is loading, or has failed to; null if it is current. */
  readonly failure: string | null;
}
