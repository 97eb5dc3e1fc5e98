/** Refers to an export of a module: `lock.ts` to the default export, and `lock.ts#large` to `large`. */

export const exportReference = (file: string, exported: string): string =>
  exported === "default" ? file : `${file}#${exported}`;

export const splitReference = (reference: string): { file: string; exported: string } => {
  const [, file = reference, exported = "default"] =
    /^(.+\.[cm]?[jt]sx?)#([^/\\.]+)$/.exec(reference) ?? [];
  return { file, exported };
};
