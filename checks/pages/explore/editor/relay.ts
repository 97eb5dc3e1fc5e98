/**
 * The only script of the sandbox's frame. It receives a worker's script and a port, starts the
 * worker, and relays messages. It is a string, since the page's content security policy, which the
 * frame inherits, lists its hash.
 *
 * The worker's messages go on as JSON, which cannot imitate a Preact element as a structured clone
 * can. A worker that sends too much is ended, before the page has to read it.
 */
export const RELAY_SCRIPT = `
onmessage = ({ source, data: script, ports: [port] }) => {
  if (source !== parent) return;
  const worker = new Worker(URL.createObjectURL(new Blob([script], { type: "text/javascript" })));
  const fail = (failure) => {
    worker.terminate();
    port.postMessage({ failure });
  };

  let characters = 0;
  setInterval(() => (characters = 0), 1000);
  port.onmessage = ({ data }) => worker.postMessage(data);
  worker.onerror = (event) => {
    event.preventDefault();
    fail(String(event.message).slice(0, 1000));
  };
  worker.onmessage = ({ data }) => {
    try {
      const json = JSON.stringify(data);
      characters += Math.max(json.length, 1e4);
      if (characters > 2e7) fail("it sends too much data");
      else port.postMessage({ json });
    } catch {
      fail("it sends malformed data");
    }
  };
};`;
