/** Gives a script an address, since the content security policy forbids `eval`. */
export const scriptUrlOf = (script: string): string =>
  URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
