/**
 * Builds one self-contained HTML file, with scripts and styles inline. By default it is the page
 * that shows reports; with `--mode explore` it is the playground.
 */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { defineConfig, type Plugin } from "vite";
import { viteSingleFile } from "vite-plugin-singlefile";
import { RELAY_SCRIPT } from "./explore/editor/relay.ts";

const folderOf = (mode: string): string => (mode === "explore" ? "explore/" : "");

export default defineConfig(({ mode }) => ({
  root: join(import.meta.dirname, folderOf(mode)),
  logLevel: "warn",
  build: {
    outDir: join(import.meta.dirname, `../../dist/pages/${folderOf(mode)}`),
    emptyOutDir: false,
    target: "es2022",
    modulePreload: false,
  },
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  plugins: [
    printBundledFiles(),
    viteSingleFile({ removeViteModuleLoader: true }),
    contentSecurityPolicy(mode),
  ],
}));

/** The build reads this list, and appends the licences of these files to the page. */
function printBundledFiles(): Plugin {
  return {
    name: "print-bundled-files",
    renderChunk: (_, { moduleIds }) => console.log(moduleIds.join("\n")),
  };
}

/**
 * Adds a content security policy: nothing is fetched, and only the built script runs, whatever text
 * a trace contains.
 */
function contentSecurityPolicy(mode: string): Plugin {
  return {
    name: "content-security-policy",
    // Hashes the inline scripts and styles for the content security policy, after all other plugins
    // have run.
    writeBundle({ dir = "" }) {
      const file = join(dir, "index.html");
      const html = readFileSync(file, "utf8");
      // The editor's sandbox inherits this policy. CodeMirror and a draft are loaded from blobs.
      const editorScripts = mode === "explore" ? ` ${hashOf(RELAY_SCRIPT)} blob:` : "";
      const policy = [
        "default-src 'none'",
        `script-src ${hashesOf(html, /<script type="module"[^>]*>([^]*?)<\/script>/g)}${editorScripts}`,
        `style-src ${hashesOf(html, /<style[^>]*>([^]*?)<\/style>/g)}`,
        ...(mode === "explore" ? ["worker-src blob:"] : []),
        "base-uri 'none'",
        "form-action 'none'",
      ].join("; ");
      const meta = `<meta http-equiv="Content-Security-Policy" content="${policy}" />`;
      writeFileSync(
        file,
        html.replace('<meta charset="utf-8" />', (mark) => `${mark}${meta}`),
      );
    },
  };
}

function hashesOf(html: string, element: RegExp): string {
  const hashes = [...html.matchAll(element)].map(([, text = ""]) => hashOf(text));
  return hashes.length === 0 ? "'none'" : hashes.join(" ");
}

function hashOf(text: string): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}
