/** The page header: title, bounds of the check, and the theme selector. */
import { ThemeChoice } from "./theme-choice.tsx";

export const Head = ({
  title,
  bounds,
}: {
  readonly title: string;
  readonly bounds: readonly string[];
}) => (
  <header class="head">
    <h1>{title}</h1>
    {bounds.length === 0 ? null : (
      <p class="bounds">
        <span class="faint">bounds</span> {bounds.join("; ")}
      </p>
    )}
    <ThemeChoice />
  </header>
);
