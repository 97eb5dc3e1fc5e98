/** A node in a process of its own: `writer.ts FOLDER CONFIG COUNT` prints what it has appended. */
import { parseConfig, serveHttp, startNode } from "../../../impl/runtime.ts";
import { toy } from "./toy.ts";

const [folder = "", json = "", count] = process.argv.slice(2);
const config = parseConfig(JSON.parse(json));
const node = await startNode({ protocol: toy, config, self: 0, folder, segmentBytes: 100_000 });
await serveHttp(node);
const records = [...node.core.boot.records];
for (let left = Number(count); left > 0; left--) {
  const record = String(records.length).padEnd(500);
  const checkpoint = records.push(record) % 50 === 0 ? [...records] : undefined;
  if ((await node.request({ records: [record], checkpoint })).outcome !== "done") break;
  console.log(records.length);
}
await node.stop();
