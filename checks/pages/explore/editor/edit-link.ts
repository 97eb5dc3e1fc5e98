/**
 * Encodes and parses links to the editor, such as `#edit=paxos&v=1&scenario=duel&code=H4sI...`.
 * `code` is a shared text in gzip and base64url. The checksum of gzip reveals a damaged link.
 */
import { linkFieldsOf, type PlaySetting } from "../../../analyses/play/link.ts";
import { UsageError } from "../../../base/errors.ts";
import { grouped } from "../../../base/text.ts";
import { withoutUndefined } from "../../../base/values.ts";

const VERSION = "1";
/** The largest text of a link. Without a limit, a short link could unpack to gigabytes. */
const MAX_BYTES = 500_000;
const TOO_LARGE = `A link can hold at most ${grouped(MAX_BYTES)} bytes of code.`;

export interface EditLink extends Pick<PlaySetting, "model"> {
  readonly scenario?: string | undefined;
  readonly bug?: string | undefined;
  /** The result of `packText`. Without it, the link opens the model's own text. */
  readonly code?: string | undefined;
}

export const isEditLink = (url: string): boolean => linkFieldsOf(url).has("edit");

export const editHashOf = ({ model, scenario, bug, code }: EditLink): string =>
  `#${new URLSearchParams(withoutUndefined({ edit: model, v: VERSION, scenario, bug, code })).toString()}`;

/** @throws UsageError if the link has another format version. */
export const parseEditLink = (url: string): EditLink => {
  const { edit = "", v = VERSION, scenario, bug, code } = Object.fromEntries(linkFieldsOf(url));
  if (v !== VERSION)
    throw new UsageError(
      `This link has version "${v}", but this page reads only version ${VERSION}.`,
    );
  return { model: edit, scenario, bug, code };
};

/** @throws UsageError if the text is too long for a link. */
export const packText = async (text: string): Promise<string> => {
  const plain = new Blob([text]);
  if (plain.size > MAX_BYTES) throw new UsageError(TOO_LARGE);

  const packed = new Response(plain.stream().pipeThrough(new CompressionStream("gzip")));
  const bytes = new Uint8Array(await packed.arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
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
    const packed = inPieces(atob(code.replaceAll("-", "+").replaceAll("_", "/")));
    const plain = packed.pipeThrough(new DecompressionStream("gzip")).pipeThrough(limit);
    return await new Response(plain).text();
  } catch {
    const damaged = "This link is damaged. Perhaps only a part of it was copied.";
    throw new UsageError(size > MAX_BYTES ? TOO_LARGE : damaged);
  }
};

/** A browser unpacks each piece whole, so only small pieces let the limit apply in time. */
const inPieces = (binary: string) =>
  new ReadableStream<Uint8Array<ArrayBuffer>>({
    start: (output) => {
      for (const [piece] of binary.matchAll(/.{1,1024}/gs))
        output.enqueue(Uint8Array.from(piece, (character) => character.charCodeAt(0)));
      output.close();
    },
  });
