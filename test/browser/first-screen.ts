/** Finds what is wrong with the first screen of a page: overlapping texts, and JSON in prose. */
import type { Page } from "playwright-core";

export const flawsIn = (page: Page): Promise<readonly string[]> =>
  page.evaluate(() => {
    const walker = document.createTreeWalker(
      document.getElementById("page")!,
      NodeFilter.SHOW_TEXT,
    );
    const texts: {
      node: Node;
      text: string;
      left: number;
      right: number;
      top: number;
      bottom: number;
    }[] = [];
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const [parent, text] = [node.parentElement!, node.textContent!.trim()];
      if (text === "" || parent.closest(".unseen") || !parent.checkVisibility()) continue;
      const range = document.createRange();
      range.selectNodeContents(node);
      for (const line of range.getClientRects()) {
        let { left, right, top, bottom } = line;
        for (let frame: Element | null = parent; frame !== null; frame = frame.parentElement) {
          if (getComputedStyle(frame).overflow === "visible") continue;
          const clip = frame.getBoundingClientRect();
          [left, right] = [Math.max(left, clip.left), Math.min(right, clip.right)];
          [top, bottom] = [Math.max(top, clip.top), Math.min(bottom, clip.bottom)];
        }
        // A diagram scrolls under its opaque header.
        const header = parent.closest(".swimlanes .time")?.previousElementSibling;
        if (header) top = Math.max(top, header.getBoundingClientRect().bottom);
        const isCounted = top < innerHeight || parent.closest(".stage") !== null;
        if (isCounted && left < right && top < bottom)
          texts.push({ node, text, left, right, top, bottom });
      }
    }
    // The boxes of adjacent lines touch, or share a pixel. A text with an ellipsis has two boxes.
    const overlaps = texts.flatMap((a, at) =>
      texts.slice(0, at).flatMap((b) => {
        const across = Math.min(a.right, b.right) - Math.max(a.left, b.left);
        const down = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
        return a.node !== b.node && across > 2 && down > 2
          ? [`"${a.text}" overlaps "${b.text}"`]
          : [];
      }),
    );
    // Source code, messages and exact values need their braces, as does `Vote {term: 2}` in a sentence.
    const exact = ".source, .player .panel, .diagram .label, .sentences, .letter, .actor-tab";
    const json = texts
      .filter(({ node }) => !node.parentElement!.closest(exact))
      .filter(({ text }) => /^[^{]*(?<![A-Z]\w* )\{/.test(text))
      .map(({ text }) => `JSON: ${text}`);
    return [...overlaps, ...json];
  });
