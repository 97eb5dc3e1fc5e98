/** Measures how much space an element can fill without making the page scroll. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** The minimum height in pixels. If less is left below the element's top, the page scrolls. */
const MIN_HEIGHT = 340;

/**
 * Attach the returned `frame` to an element as its `ref`. `room` is then the element's width and
 * the height from its top to the bottom of the unscrolled window, or of the box in which it scrolls.
 * It is null until the first layout.
 * @param heightBelow the height for an element that begins below that bottom.
 */
export const useRoom = (heightBelow = MIN_HEIGHT) => {
  const frame = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState<{ readonly width: number; readonly height: number } | null>(
    null,
  );

  useLayoutEffect(() => {
    const element = frame.current!;
    const measure = (): void => {
      const { top, width } = element.getBoundingClientRect();
      const rest = bottomAround(element) - top;
      const height = Math.max(MIN_HEIGHT, rest > 0 ? rest : Math.min(heightBelow, innerHeight));
      if (width > 0) setRoom({ width: Math.floor(width), height: Math.ceil(height) });
    };
    measure();
    // Measure again in the next frame: a new scrollbar narrows the element without a resize event.
    const frameRequest = requestAnimationFrame(measure);
    addEventListener("resize", measure);
    return () => {
      cancelAnimationFrame(frameRequest);
      removeEventListener("resize", measure);
    };
  }, []);

  return { frame, room };
};

/** Returns the y coordinate in the window at which the first screen around an element ends. */
const bottomAround = ({ parentElement: box }: Element): number => {
  // Unlike `innerHeight`, `clientHeight` does not change when a phone hides its toolbars.
  if (box === null) return document.documentElement.clientHeight - scrollY;
  const scrolls = ["auto", "scroll"].includes(getComputedStyle(box).overflowY);
  const { top } = box.getBoundingClientRect();
  return scrolls ? top + box.clientHeight - box.scrollTop : bottomAround(box);
};
