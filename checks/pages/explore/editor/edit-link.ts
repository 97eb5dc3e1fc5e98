/**
 * Encodes and parses links to the editor, such as `#edit=paxos&v=1&scenario=duel&code=H4sI...`.
 * `code` is a shared text in gzip and base64url. The checksum of gzip reveals a damaged link.
 * Version 2 adds `patch`, which holds only the changes to a model of the catalogue, packed likewise.
 * Version 3 adds `slip`, which names the slip of the margin that is shown.
 */
import { linkFieldsOf, type PlaySetting } from "../../../analyses/play/link.ts";
import { firstFound } from "../../../base/collections.ts";
import { UsageError } from "../../../base/errors.ts";
import { grouped, listed } from "../../../base/text.ts";
import { orNull, withoutUndefined } from "../../../base/values.ts";
import { type Patch, patched, patchOf } from "../../../reports/explore/patch.ts";
import { formerTextsOf, migrateImports } from "./renamed-imports.ts";

const VERSIONS = ["1", "2", "3"];
/** The largest text of a link. Without a limit, a short link could unpack to gigabytes. */
const MAX_BYTES = 500_000;
const TOO_LARGE = `A link can hold at most ${grouped(MAX_BYTES)} bytes of code.`;
const DAMAGED = "This link is damaged. Perhaps only a part of it was copied.";

export interface EditLink extends Pick<PlaySetting, "model"> {
  readonly scenario?: string | undefined;
  readonly bug?: string | undefined;
  /** The result of `packText`. Without it, the link opens the model's own text. */
  readonly code?: string | undefined;
  /** In place of `code`: a `Patch` of the model's own text, as JSON and then packed. */
  readonly patch?: string | undefined;
  /** The `name` of a slip in the model's own text. */
  readonly slip?: string | undefined;
}

export const isEditLink = (url: string): boolean => linkFieldsOf(url).has("edit");

/** A link has the lowest version that can hold it, so that older pages read it if they can. */
export const editHashOf = ({ model, scenario, bug, code, patch, slip }: EditLink): string => {
  const v = slip === undefined ? (patch === undefined ? "1" : "2") : "3";
  const fields = { edit: model, v, scenario, bug, code, patch, slip };
  return `#${new URLSearchParams(withoutUndefined(fields)).toString()}`;
};

/** @throws UsageError if the link has an unknown format version. */
export const parseEditLink = (url: string): EditLink => {
  const { edit = "", v = "1", ...fields } = Object.fromEntries(linkFieldsOf(url));
  const { scenario, bug, code, patch, slip } = fields;
  if (!VERSIONS.includes(v))
    throw new UsageError(
      `This link has version "${v}", but this page reads only versions ${listed(VERSIONS)}.`,
    );
  return { model: edit, scenario, bug, code, patch, slip };
};

export type SharedText = Pick<EditLink, "code" | "patch">;

/**
 * Packs a text for a link, as a patch if that is shorter.
 * @param source the text of the catalogue's model, if the draft is an edit of one.
 * @throws UsageError if the text is too long for a link.
 */
export const sharedTextOf = async (text: string, source?: string): Promise<SharedText> => {
  const code = await packText(text);
  const changes = source === undefined ? null : JSON.stringify(patchOf(source, text));
  if (changes === null || changes.length >= text.length) return { code };
  return { patch: await packText(changes) };
};

/**
 * Returns the text that a link shares; null if it shares none.
 * @throws UsageError if the link is damaged, or its patch does not fit the model's `source`.
 */
export const textOfLink = async (
  { code, patch }: SharedText,
  source = "",
): Promise<string | null> => {
  if (patch === undefined)
    return code === undefined ? null : migrateImports(await unpackText(code));

  const json = await unpackText(patch);
  const changes: unknown = orNull(() => JSON.parse(json));
  if (!isPatch(changes)) throw new UsageError(DAMAGED);
  const text = firstFound([source, ...formerTextsOf(source)], (base) => patched(base, changes));
  if (text !== null) return text;

  const quoted = changes.map((change) => `Replace:\n${change.old}with:\n${change.new}`);
  throw new UsageError(
    `This link changes lines that this version of the model does not have.\n\n${quoted.join("\n")}`,
  );
};

const isPatch = (value: unknown): value is Patch =>
  Array.isArray(value) &&
  value.every((change) => typeof change?.old === "string" && typeof change.new === "string");

/** @throws UsageError if the text is too long for a link. */
export const packText = async (text: string): Promise<string> => {
  const plain = new Blob([text]);
  if (plain.size > MAX_BYTES) throw new UsageError(TOO_LARGE);

  const packed = new Response(plain.stream().pipeThrough(new CompressionStream("gzip")));
  return (await packed.bytes()).toBase64({ alphabet: "base64url", omitPadding: true });
};

/** @throws UsageError if the code is damaged, or its text is too long. */
export const unpackText = async (code: string): Promise<string> => {
  let size = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform: (chunk, output) => {
      size += chunk.length;
      if (size > MAX_BYTES) output.error();
      else output.enqueue(chunk);
    },
  });

  try {
    const packed = inPieces(Uint8Array.fromBase64(code, { alphabet: "base64url" }));
    const plain = packed.pipeThrough(new DecompressionStream("gzip")).pipeThrough(limit);
    return await new Response(plain).text();
  } catch {
    throw new UsageError(size > MAX_BYTES ? TOO_LARGE : DAMAGED);
  }
};

const PIECE_BYTES = 1024;

/** A browser unpacks each piece whole, so only small pieces let the limit apply in time. */
const inPieces = (bytes: Uint8Array) =>
  new ReadableStream<Uint8Array<ArrayBuffer>>({
    start: (output) => {
      for (let start = 0; start < bytes.length; start += PIECE_BYTES)
        output.enqueue(bytes.slice(start, start + PIECE_BYTES));
      output.close();
    },
  });
