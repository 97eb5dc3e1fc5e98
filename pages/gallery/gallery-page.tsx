/** Shows the list of published bugs, or the one that the URL hash selects. */
import { useEffect } from "preact/hooks";
import type { GalleryPage as Page } from "../../checks/reports/page/document.ts";
import { useHash } from "../parts/hash.ts";
import { Head } from "../parts/head.tsx";
import { BugPage } from "./bug-page.tsx";
import "./gallery.css";

export const GalleryPage = ({ page }: { readonly page: Page }) => {
  const { title, bounds, bugs, excerpts } = page;
  const hash = useHash();
  const shown = bugs.find(({ name }) => `#${name}` === hash) ?? null;
  useEffect(() => {
    document.title = `${shown?.name ?? title} · Strategos`;
  }, [title, shown]);
  return (
    <>
      <Head title={title} bounds={bounds} />
      <main>
        {shown === null ? (
          <dl class="gallery">
            {bugs.map(({ name, year, where, sentence }) => (
              <div key={name}>
                <dt>
                  <a href={`#${name}`}>{name}</a> <span class="faint">{`${year}, ${where}`}</span>
                </dt>
                <dd>{sentence}</dd>
              </div>
            ))}
          </dl>
        ) : (
          <BugPage key={shown.name} bug={shown} excerpts={excerpts} />
        )}
      </main>
    </>
  );
};
