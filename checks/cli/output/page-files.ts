/** Writes the files of `--out` for commands with one JSON document and its HTML page. */
import { UsageError } from "../../base/errors.ts";
import { destinationIn, type Destination } from "../../io/files/destination.ts";
import { htmlOf } from "../../reports/render/html.ts";
import type { PageDocument } from "../../reports/render/page-document.ts";
import { published } from "./published.ts";

/** The flags `--out` and `--force`, as parsed by `commander`. */
export interface OutFlags {
  readonly out?: string;
  readonly force?: true;
}

/** Rejects `--force` without `--out`. Call it before anything is loaded. @throws UsageError */
export const assertForceHasOut = ({ out, force }: OutFlags): void => {
  if (force && out === undefined) throw new UsageError("--force is for --out only");
};

/**
 * Prepares the `--out` folder; null without that flag.
 * @param name the base name of the JSON and HTML files, such as `bounds`.
 */
export const destinationOf = (name: string, { out, force }: OutFlags): Destination | null =>
  out === undefined ? null : destinationIn(out, [`${name}.json`, `${name}.html`], !!force);

export const writePage = (
  { folder, write }: Destination,
  document: object,
  page: Exclude<PageDocument, { readonly kind: "trace" }>,
): void => write([published(page.kind, document, folder), htmlOf(page)]);
