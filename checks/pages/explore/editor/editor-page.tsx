/** Opens the editor with the text that the URL selects: a model's own, or one that a link shares. */
import { useEffect, useState } from "preact/hooks";
import { catchError, UsageError } from "../../../base/errors.ts";
import { sanitize } from "../../../base/text.ts";
import type { ExplorePage } from "../../../reports/explore/document.ts";
import { draftKeyOf } from "./drafts.ts";
import { parseEditLink, type SharedText, textOfLink } from "./edit-link.ts";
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
  const known = link instanceof UsageError ? undefined : link;
  const model = page.models.find(({ name }) => name === known?.model);
  const shared = useSharedText(known ?? {}, model?.source);
  if (link instanceof UsageError) return <Problem text={link.message} />;
  if (shared instanceof UsageError) return <Problem text={shared.message} />;
  if ((link.code ?? link.patch) !== undefined && shared === null) return null;

  const original = shared ?? model?.source;
  if (original === undefined) return <Problem text={`There is no model "${link.model}".`} />;

  const draftKey = draftKeyOf(link, page.module);
  return (
    <Editor
      key={draftKey}
      {...{ page, link, model, draftKey }}
      original={withLineFeeds(original)}
      source={model && withLineFeeds(model.source)}
    />
  );
};

/** CodeMirror ends all lines with a line feed, which must not count as an edit. */
const withLineFeeds = (text: string): string => text.replaceAll(/\r\n?/g, "\n");

/** Unpacks the text of a link. The result is null until then, and if the link shares none. */
const useSharedText = ({ code, patch }: SharedText, source: string | undefined) => {
  type Result = string | UsageError | null;
  const key = JSON.stringify([code, patch, source]);
  const [unpacked, setUnpacked] = useState(new Map<string, Result>());
  useEffect(() => {
    const keep = (result: Result): void => setUnpacked((known) => new Map(known).set(key, result));
    textOfLink({ code, patch }, source).then(keep, keep);
  }, [key]);
  return unpacked.get(key) ?? null;
};

const Problem = ({ text }: { readonly text: string }) => (
  <p class="problem" role="alert">
    {text.split("\n").map(sanitize).join("\n")} <a href="#">Start again</a>
  </p>
);
