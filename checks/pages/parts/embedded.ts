/**
 * Parses the data that is embedded in the page. Large documents are deflated and base64-encoded.
 */
export const readEmbedded = async <Document>(): Promise<Document> => {
  const written: unknown = JSON.parse(document.getElementById("document")!.textContent);
  if (typeof written !== "string") return written as Document;
  const bytes = Uint8Array.fromBase64(written);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return (await new Response(unpacked).json()) as Document;
};
