import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  mkdirSync,
  openSync,
  renameSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished } from "vitest";
import { FollowedLogs } from "../../checks/io/logs/followed-logs.ts";
import { GrowingLog } from "../../checks/io/logs/growing-log.ts";
import { logFilesOf } from "../../checks/io/logs/log-files.ts";
import { logSourceOf } from "../../checks/io/logs/log-source.ts";
import type { LogSource } from "../../checks/results/log.ts";
import { temporaryFolder } from "../cli/strategos.ts";

const lineOf = (seq: number): string => `{"node":"né€","seq":${seq}}\n`;
const valueOf = (seq: number): object => ({ node: "né€", seq });

/** A folder with these files, and the warnings about them. */
const folderWith = (files: Readonly<Record<string, string | Buffer>>) => {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  const warnings: string[] = [];
  const warn = (text: string): void => void warnings.push(text.replace(`${folder}/`, ""));
  return { folder, file: join(folder, "a.log"), warnings, warn };
};

const valuesOf = async ({ batches }: LogSource): Promise<readonly unknown[]> => {
  const values = [];
  for await (const batch of batches) values.push(...batch.map(({ value }) => value));
  return values;
};

const read = async (content: string | Buffer, encoding?: string) => {
  const { file, warn, warnings } = folderWith({ "a.log": content });
  return { values: await valuesOf(logSourceOf(file, { warn, encoding })), warnings };
};

describe("a log file", () => {
  // Several chunks, of which some end inside a character.
  const numbers = Array.from({ length: 3000 }, (_, at) => at);
  const values = numbers.map((seq) => ({ seq, text: "€".repeat(20) }));
  const text = values.map((value) => `${JSON.stringify(value)}\n`).join("");
  const utf16 = Buffer.from(`\u{feff}${text.replaceAll("\n", "\r\n")}`, "utf16le");

  it.each([
    ["UTF-8 with a byte-order mark", `\u{feff}${text}`],
    ["UTF-16 with CRLF", utf16],
    ["big-endian UTF-16 without a mark", Buffer.from(text, "utf16le").swap16()],
    [
      "gzip of two members",
      Buffer.concat([text.slice(0, 99), text.slice(99)].map((part) => gzipSync(part))),
    ],
    ["gzip of UTF-16", gzipSync(utf16)],
  ])("may be %s", async (_, content) => {
    expect(JSON.stringify(await read(content))).toBe(JSON.stringify({ values, warnings: [] }));
  });

  it("stays UTF-8 around another logger's Latin-1", async () => {
    const parts = [Buffer.from("d\xe9j\xe0 vu\n", "latin1"), Buffer.from(lineOf(1))];
    expect((await read(Buffer.concat(parts))).values).toEqual([undefined, valueOf(1)]);
  });

  it("is read in a named encoding", async () => {
    const content = Buffer.from('{"a":"\x95\x5c"}\n', "latin1");
    expect((await read(content, "shift_jis")).values).toEqual([{ a: "表" }]);
  });

  it.each([
    ["UTF-8", Buffer.from(lineOf(1) + lineOf(2)).subarray(0, -12)],
    ["UTF-16", Buffer.from(lineOf(1) + lineOf(2), "utf16le").subarray(0, -7)],
  ])("may be cut off inside a character of %s", async (_, content) => {
    const warnings = ["a.log:2: the last line is cut off, and is ignored"];
    expect(await read(content)).toEqual({ values: [valueOf(1)], warnings });
  });

  it("is said to be empty", async () => {
    expect(await read("")).toEqual({ values: [], warnings: ["a.log: the log is empty"] });
  });

  it.each([
    [gzipSync(text).subarray(0, -2000), /a\.log: damaged gzip after line \d+: unexpected end/],
    [Buffer.from("\x7fELF".padEnd(64, "\0")), /a\.log: binary data/],
    [Buffer.from("PK\x03\x04...."), /a\.log: zip is not supported/],
  ])("is refused if it is truncated gzip, or no text: %#", async (content, message) => {
    await expect(read(content)).rejects.toThrow(message);
  });
});

describe("a folder of logs", () => {
  const filesIn = (names: string, ...more: string[]) => {
    const files = Object.fromEntries(names.split(" ").map((name) => [name, ""]));
    const { folder, warn, warnings } = folderWith(files);
    const found = logFilesOf([folder, ...more.map((name) => join(folder, name))], false, warn);
    return { files: found.map((file) => relative(folder, file)).join(" "), warnings };
  };

  it.each([
    "a.log.10.gz a.log.2 a.log.1 a.log b/c.ndjson",
    "a.log-20250130 a.log-20250131.gz a.log",
    "n2.jsonl n10.jsonl",
  ])("gives the older parts first: %s", (files) => {
    expect(filesIn(files)).toEqual({ files, warnings: [] });
  });

  it.each([
    ["history.jsonl messages.jsonl node-logs/n0.log", "node-logs/n0.log"],
    ["history.jsonl node-logs/n0.log traces/n0.jsonl", "traces/n0.jsonl"],
    ["n0/cluster.json n0/data/segment-1.log traces/n0.jsonl", "traces/n0.jsonl"],
  ])("of a run or a cluster stands for what the nodes logged: %s", (names, files) => {
    expect(filesIn(names)).toEqual({ files, warnings: [] });
  });

  it("names the files that may be logs, and are not read", () => {
    expect(filesIn("a.log b.txt README.md").warnings).toEqual([
      "b.txt: skipped, because its name is not *.jsonl, *.ndjson or *.log",
    ]);
  });

  it("gives a file once", () => {
    const warnings = ["a.log: given twice, and read once"];
    expect(filesIn("a.log", "a.log")).toEqual({ files: "a.log", warnings });
  });

  it("of a cluster without traces says how to get them", () => {
    expect(() => filesIn("n0/cluster.json n0/data/segment-1.log")).toThrow("--trace DIR");
  });
});

describe("a growing log", () => {
  const follow = (content: string | Buffer) => {
    const files = folderWith({ "a.log": content });
    const log = new GrowingLog(files.file, files);
    onTestFinished(() => log.close());
    const batches = log.batches[Symbol.iterator]();
    /** The lines that are ready. */
    const poll = (): readonly unknown[] => {
      const { value: batch = [] } = batches.next();
      return batch.length === 0
        ? []
        : [...batch.map(({ value }: { value: unknown }) => value), ...poll()];
    };
    return { ...files, log, poll };
  };

  it.each(["utf8", "utf16le"] as const)("gives a line of %s once it is whole", (encoding) => {
    const bytes = Buffer.from(lineOf(1), encoding);
    const { file, poll } = follow("");
    for (const byte of bytes.subarray(0, -2)) {
      appendFileSync(file, Buffer.of(byte));
      expect(poll()).toEqual([]);
    }
    appendFileSync(file, bytes.subarray(-2));
    expect(poll()).toEqual([valueOf(1)]);
  });

  it("forgets a partial line that its writer removes at a restart", () => {
    const { file, poll, warnings } = follow(`${lineOf(1)}{"node":`);
    expect(poll()).toEqual([valueOf(1)]);
    truncateSync(file, Buffer.byteLength(lineOf(1)));
    appendFileSync(file, lineOf(2));
    expect([poll(), warnings]).toEqual([[valueOf(2)], []]);
  });

  it.each([[[3]], [[3, 4, 5]]])("starts again if it is truncated, and grows to %j", (numbers) => {
    const { file, poll, warnings } = follow(lineOf(1) + lineOf(2));
    poll();
    writeFileSync(file, numbers.map(lineOf).join(""));
    expect(poll()).toEqual(numbers.map(valueOf));
    expect(warnings).toEqual([expect.stringContaining("a.log:2: the file was truncated")]);
  });

  it("is read to its end before the file that replaces it", () => {
    const { file, poll } = follow(lineOf(1));
    renameSync(file, `${file}.1`);
    expect(poll()).toEqual([valueOf(1)]);
    writeFileSync(file, "");
    expect(poll()).toEqual([]);
    appendFileSync(`${file}.1`, lineOf(2));
    appendFileSync(file, lineOf(3));
    expect(poll()).toEqual([2, 3].map(valueOf));
  });

  it("ends where it was when it was told to", async () => {
    const { file, log, warnings } = follow(`${lineOf(1)}{"node":`);
    log.finish();
    appendFileSync(file, '"a"}\n');
    expect(await valuesOf(log)).toEqual([valueOf(1)]);
    expect(warnings).toEqual(["a.log:2: the last line is cut off, and is ignored"]);
  });

  it("ends with the file that has just replaced it", async () => {
    const { file, log } = follow(lineOf(1));
    renameSync(file, `${file}.1`);
    writeFileSync(file, lineOf(2));
    log.finish();
    expect(await valuesOf(log)).toEqual([1, 2].map(valueOf));
  });

  it.skipIf(process.platform === "win32")("in a pipe ends after what that holds", async () => {
    const files = folderWith({});
    execFileSync("mkfifo", [files.file]);
    const writer = openSync(files.file, "r+");
    writeFileSync(writer, lineOf(1));
    const source = logSourceOf(files.file, files, AbortSignal.abort());
    const values = await valuesOf(source).finally(() => closeSync(writer));
    expect(values).toEqual([valueOf(1)]);
  });

  it("is joined by new files of its folder, but not by its own rotated parts", async () => {
    const files = folderWith({ "a.log": lineOf(1) });
    const logs = new FollowedLogs([files.folder], files);
    onTestFinished(() => logs.close());
    copyFileSync(files.file, `${files.file}.1`);
    renameSync(files.file, join(files.folder, "a-old.log"));
    writeFileSync(join(files.folder, "b.log"), lineOf(2));
    logs.finish();
    const values = [];
    for (const source of logs.sources) values.push(...(await valuesOf(source)));
    expect(values).toEqual([1, 2].map(valueOf));
  });
});
