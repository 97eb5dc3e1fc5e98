/**
 * Runs the checker's worker where a stranger's code can do no harm. There are three barriers:
 * - the frame's opaque origin keeps the code from the page and its storage;
 * - the frame's content security policy, which its worker inherits, forbids every request, also to
 *   the server of `explore`, which the page's own policy allows;
 * - a worker has neither navigation nor WebRTC, which no such policy covers.
 */
import type { StartWorker } from "../checker.ts";
import { RELAY_SCRIPT } from "./relay.ts";

const POLICY = "default-src 'none'; script-src 'unsafe-inline' blob:; worker-src blob:";

type Relayed = { readonly json: string } | { readonly failure: string };

export const sandboxedWorker =
  (script: string): StartWorker =>
  (onMessage, onError) => {
    const { port1: port, port2: framePort } = new MessageChannel();
    port.addEventListener("message", ({ data }: MessageEvent<Relayed>) =>
      "json" in data ? onMessage(JSON.parse(data.json)) : onError(data.failure),
    );
    port.start();

    const frame = document.createElement("iframe");
    frame.setAttribute("sandbox", "allow-scripts");
    frame.hidden = true;
    frame.srcdoc = `<meta http-equiv="Content-Security-Policy" content="${POLICY}"><script>${RELAY_SCRIPT}</script>`;
    // An opaque origin has no name, so the target can only be "*".
    const start = (): void => frame.contentWindow!.postMessage(script, "*", [framePort]);
    frame.addEventListener("load", start, { once: true });
    document.body.append(frame);

    return {
      post: (request) => port.postMessage(request),
      end: () => {
        port.close();
        frame.remove();
      },
    };
  };
