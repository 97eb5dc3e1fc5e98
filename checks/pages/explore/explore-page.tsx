/**
 * The root component of the playground (`strategos explore`), where the reader plays a model move
 * by move. The URL fragment selects the model, the moves so far, and perhaps a guided tour; or else
 * it selects the editor.
 */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { fragmentOf } from "../../analyses/play/link.ts";
import type { ExplorePage as Page } from "../../reports/explore/document.ts";
import { useHash } from "../parts/hash.ts";
import { SiteLink } from "../parts/site-link.tsx";
import { ThemeChoice } from "../parts/theme-choice.tsx";
import { Checker, trustedWorker } from "./checker.ts";
import { hashOf, isShortHash, placeOf, stopHash, type Place } from "./place.ts";
import { Play } from "./play.tsx";
import { TOURS } from "./tours/index.ts";
import { editHashOf, type EditLink, isEditLink } from "./editor/edit-link.ts";
import { EditorPage } from "./editor/editor-page.tsx";
import { useLiveReload } from "./live-reload.ts";

interface Props {
  readonly page: Page;
}

export const ExplorePage = ({ page }: Props) => {
  const hash = useHash() || (page.start ?? "");
  const failure = useLiveReload();
  const notice = failure !== null && (
    <p class="problem" role="alert">
      {failure}
    </p>
  );
  if (!isEditLink(hash)) return <GamePage {...{ page, hash, notice }} />;

  return (
    <>
      <Header page={page} link={null} />
      <main>
        {notice}
        <EditorPage page={page} hash={hash} />
      </main>
    </>
  );
};

const GamePage = ({
  page,
  hash,
  notice,
}: Props & { readonly hash: string; readonly notice: ComponentChildren }) => {
  const [checker] = useState(() => new Checker(trustedWorker(page.checker)));
  useEffect(() => () => checker.close(), [checker]);

  const place = placeOrProblem(hash, page);
  const visit = typeof place === "string" ? null : place.visit;
  const title = typeof place === "string" ? page.title : (visit?.tour.title ?? place.link.model);

  useEffect(() => {
    document.title = `${title} · Strategos`;
    // Centre the current tour's tab, since on a phone the row of tabs is wider than the screen.
    const tab = document.querySelector<HTMLElement>('.tours [aria-current="true"]');
    tab?.parentElement!.scrollTo(tab.offsetLeft + (tab.offsetWidth - innerWidth) / 2, 0);
  }, [title]);

  // Expand a short URL such as `#tour=paxos&stop=2` to one with the model and all moves. Users pass
  // the address to `strategos replay`, which knows nothing of tours.
  useEffect(() => {
    if (
      typeof place !== "string" &&
      (location.hash === "" || (hash === location.hash && isShortHash(hash)))
    )
      location.replace(hashOf(place));
  }, [hash]);

  return (
    <>
      <Header page={page} link={typeof place === "string" ? null : editLinkOf(place, page)} />
      {page.module === null && <Tours place={typeof place === "string" ? null : place} />}
      <main>
        {notice}
        {typeof place === "string" ? (
          <p class="problem" role="alert">
            {place} <a href="#">Start again</a>
          </p>
        ) : (
          <Play
            key={visit && stopHash(visit.tour, visit.number)}
            {...{ page, checker, place, hash }}
          />
        )}
      </main>
    </>
  );
};

/** @param props `link` is the game whose model the reader may open in the editor. */
const Header = ({ page, link }: { readonly page: Page; readonly link: EditLink | null }) => (
  <header class="head">
    <h1>
      <SiteLink fallback="Strategos / " />
      <a href="#" title="back to the playground's first page">
        Playground
      </a>
      {page.module !== null && ` / ${page.title}`}
    </h1>
    <span class="head-links">
      {link && (
        <a href={editHashOf(link)} title="change the rules">
          Edit
        </a>
      )}
      <ThemeChoice />
    </span>
  </header>
);

/**
 * Keeps only what the reader has chosen. That is neither the bug of a tour nor the scenario in which
 * a model opens, and the reader would be puzzled if correct rules failed in the editor.
 */
const editLinkOf = ({ link, visit }: Place, { models }: Page): EditLink => {
  const opening = models.find(({ name }) => name === link.model)?.quickScenario;
  if (visit !== null) return { model: link.model };
  return link.bug === undefined && link.scenario === opening ? { model: link.model } : link;
};

const placeOrProblem = (hash: string, page: Page): Place | string => {
  try {
    return placeOf(hash, page);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
};

const Tours = ({ place }: { readonly place: Place | null }) => (
  <nav class="tours" aria-label="tours">
    {TOURS.map((tour) => (
      <a key={tour.name} href={stopHash(tour, 1)} aria-current={tour === place?.visit?.tour}>
        {tour.title}
      </a>
    ))}
    {place && (
      <a href={fragmentOf(place.link)} aria-current={place.visit === null}>
        Any protocol
      </a>
    )}
  </nav>
);
