/** The state of a sequence diagram's rows: which are folded, and which the reader has unfolded. */
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { TraceView } from "../../../reports/trace/page-data.ts";
import type { Size } from "../../stage/boxes.ts";
import { diagramOf } from "../diagram/geometry.ts";
import { foldedLanesOf, namesHeightOf } from "../diagram/lanes.ts";
import { FOLDED_HEIGHT } from "../diagram/rows.ts";
import { unfoldedBlock, unfoldedBlocks } from "./blocks.ts";
import { fitBlocks } from "./fit.ts";
import { groupsOf } from "./groups.ts";
import { delayedFlightsOf, isRecorded } from "./key-steps.ts";

/** How often the rows are folded anew because their text takes more room than was estimated. */
const MAX_REFITS = 4;

/** @param step the current step, which is never left inside a stretch. */
export const useFolding = (view: TraceView, size: Size, step: number) => {
  const { width, height } = size;
  const [refit, setRefit] = useState({ size, count: 0, reserve: 0 });
  const { count, reserve } = refit.size === size ? refit : { count: 0, reserve: 0 };
  const [choice, choose] = useState<"folded" | "unfolded" | null>(null);
  const [opened, setOpened] = useState<ReadonlySet<number>>(new Set());
  const [mayMerge, setMayMerge] = useState(true);
  const isPrinting = usePrinting();
  const opensUnfolded = useMemo(
    () => isRecorded(view) || needsNoFolding(view, { width, height }),
    [view, width, height],
  );
  const isUnfolded = isPrinting || (choice === null ? opensUnfolded : choice === "unfolded");

  const folded = useMemo(() => {
    if (isUnfolded) return unfoldedBlocks(view);
    const lanes = foldedLanesOf(view.trace, width);
    const rowsHeight = height - namesHeightOf(lanes) - FOLDED_HEIGHT.start - reserve;
    return fitBlocks(view, { width: width - lanes.width, height: rowsHeight }, mayMerge);
  }, [view, width, height, reserve, mayMerge, isUnfolded]);
  const blocks = useMemo(
    () =>
      folded.flatMap((block) =>
        opened.has(block.steps[0]!) && !block.summary?.isStretch
          ? block.steps.map(unfoldedBlock)
          : [block],
      ),
    [folded, opened],
  );

  const blockOf = (number: number) => folded.find(({ steps }) => steps.includes(number));
  useLayoutEffect(() => {
    if (blockOf(step)?.summary?.isStretch) setMayMerge(false);
  }, [folded, step]);

  const setAll = (next: typeof choice): void => {
    choose(next);
    setOpened(new Set());
    setMayMerge(true);
  };
  return {
    blocks,
    isUnfolded,
    /** Folds further, since the rows are so many pixels too tall. */
    tighten: (excess: number): void => {
      if (mayMerge && count < MAX_REFITS)
        setRefit({
          size,
          count: count + 1,
          reserve: reserve + Math.max(excess, FOLDED_HEIGHT.row),
        });
    },
    toggleAll: (): void => setAll(isUnfolded ? "folded" : "unfolded"),
    /** Unfolds or folds the row that has a step. */
    toggle: (number: number): void => {
      const { steps: [first] = [], summary } = blockOf(number) ?? {};
      if (first === undefined || !summary || summary.isStretch) return;
      const others = [...opened].filter((other) => other !== first);
      setOpened(new Set(opened.has(first) ? others : [...others, first]));
    },
  };
};

/** Whether all labels fit, and folding would reveal neither a broadcast nor a delay. */
const needsNoFolding = (view: TraceView, { width, height }: Size): boolean => {
  const { length } = view.steps;
  if (length * FOLDED_HEIGHT.row > height) return false;
  if (groupsOf(view).length < length || delayedFlightsOf(view).size > 0) return false;
  const diagram = diagramOf(view, width);
  return diagram.height + namesHeightOf(diagram) <= height;
};

const usePrinting = (): boolean => {
  const [isPrinting, setPrinting] = useState(false);
  useLayoutEffect(() => {
    const media = matchMedia("print");
    const stop = new AbortController();
    media.addEventListener("change", () => setPrinting(media.matches), stop);
    addEventListener("beforeprint", () => setPrinting(true), stop);
    addEventListener("afterprint", () => setPrinting(false), stop);
    return () => stop.abort();
  }, []);
  return isPrinting;
};
