/** Opens the editor with the text that the URL selects: a model's own, or one that a link shares. */
import { useEffect, useState } from "preact/hooks";
import { catchError, UsageError } from "../../../base/errors.ts";
import { sanitize } from "../../../base/text.ts";
import type { ExplorePage } from "../../../reports/explore/document.ts";
import { draftKeyOf } from "./drafts.ts";
import { parseEditLink, unpackText } from "./edit-link.ts";
import { Editor } from "./editor.tsx";
import "./editor.css";

export const EditorPage = ({
  page,
  hash,
}: {
  readonly page: ExplorePage;
  readonly hash: string;
}) => {
  const link = catchError(UsageError, () => parseEditLink(hash));
  const shared = useSharedText(link instanceof UsageError ? undefined : link.code);
  if (link instanceof UsageError) return <Problem text={link.message} />;
  if (shared instanceof UsageError) return <Problem text={shared.message} />;
  if (link.code !== undefined && shared === null) return null;

  const model = page.models.find(({ name }) => name === link.model);
  const original = shared ?? model?.source;
  if (original === undefined) return <Problem text={`There is no model "${link.model}".`} />;

  const draftKey = draftKeyOf(link, page.module);
  // CodeMirror ends all lines with a line feed, which must not count as an edit.
  return (
    <Editor
      key={draftKey}
      {...{ page, link, model, draftKey }}
      original={original.replaceAll(/\r\n?/g, "\n")}
    />
  );
};

/** Unpacks the code of a link. The result is null until then, and if there is no code. */
const useSharedText = (code: string | undefined): string | UsageError | null => {
  const [unpacked, setUnpacked] = useState(new Map<string | undefined, string | UsageError>());
  useEffect(() => {
    const keep = (result: string | UsageError): void =>
      setUnpacked((known) => new Map(known).set(code, result));
    if (code !== undefined) unpackText(code).then(keep, keep);
  }, [code]);
  return unpacked.get(code) ?? null;
};

const Problem = ({ text }: { readonly text: string }) => (
  <p class="problem" role="alert">
    {sanitize(text)} <a href="#">Start again</a>
  </p>
);
