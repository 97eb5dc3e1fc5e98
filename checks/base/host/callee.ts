/** Finds the line that a function is running, from inside a callback that it triggers. */
import { locateSite } from "./locate.ts";
import { sitesBelow } from "./stack.ts";

/**
 * For a callback such as a getter: notes where the function is that the callback's own module has
 * called. The result locates that line, which takes much longer than noting it.
 */
export const captureCallee = (): (() => string | null) => {
  const [own, ...outer] = sitesBelow(captureCallee, 50) ?? [];
  const site = outer[outer.findIndex((one) => one.getFileName() === own!.getFileName()) - 1];
  const file = site?.getFileName();
  if (site === undefined || typeof file !== "string") return () => null;
  return () => locateSite(site);
};
