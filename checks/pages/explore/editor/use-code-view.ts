/** A hook that loads CodeMirror, and shows it in an element. */
import { useEffect, useRef, useState } from "preact/hooks";
import { cached } from "../../../base/collections.ts";
import { scriptUrlOf } from "../script-url.ts";
import type * as codeMirror from "./code-mirror.ts";

const load = cached(
  (script: string): Promise<typeof codeMirror> => import(/* @vite-ignore */ scriptUrlOf(script)),
);

/** Attach `host` to an element as its `ref`. Only the arguments of the first render are used. */
export const useCodeView = (script: string, setup: codeMirror.CodeSetup) => {
  const host = useRef<HTMLDivElement>(null);
  const [view, setView] = useState<codeMirror.CodeView | null>(null);

  useEffect(() => {
    void load(script).then(({ createCodeView }) =>
      setView(host.current && createCodeView(host.current, setup)),
    );
  }, []);
  useEffect(() => view?.destroy, [view]);

  return { host, view };
};
