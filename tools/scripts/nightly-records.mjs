// Stores the latest result of each part of the nightly run, one file each, so that parts can run on
// several machines and an interrupted run can resume.
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const VERSION = 1;

/**
 * @typedef {object} PartRecord
 * @property {string | null} commit null if the part ran on uncommitted changes, or outside of git.
 * @property {string} node the version of Node.
 * @property {readonly string[]} args the arguments for Node that repeat the part.
 * @property {boolean} passed
 * @property {string} outcome such as `exit status 1` or `SIGKILL`.
 * @property {number} minutes
 */

/** The checkout's commit; null if it has uncommitted changes, or is no clone. @param {string} cwd */
export function cleanCommitOf(cwd) {
  /** @param {string[]} args */
  const git = (...args) => {
    const { status, stdout } = spawnSync("git", args, { cwd, encoding: "utf8" });
    return status === 0 ? stdout.trim() : null;
  };
  const isClean = git("rev-parse", "--show-prefix") === "" && git("status", "--porcelain") === "";
  return isClean ? git("rev-parse", "HEAD") : null;
}

/**
 * @param {string} folder
 * @param {string} part
 * @returns {PartRecord | null} null if the file is missing, damaged or of another version.
 */
export function readRecord(folder, part) {
  try {
    const record = JSON.parse(readFileSync(join(folder, `${part}.json`), "utf8"));
    return record.version === VERSION ? record : null;
  } catch {
    return null;
  }
}

/**
 * @param {string} folder
 * @param {string} part
 * @param {PartRecord} record
 */
export function writeRecord(folder, part, record) {
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, `${part}.json`),
    `${JSON.stringify({ version: VERSION, ...record })}\n`,
  );
}

/** @param {PartRecord | null} record */
export function recordText(record) {
  if (record === null) return "not run";
  const { commit, node, passed, outcome, minutes } = record;
  const source = commit?.slice(0, 8) ?? "uncommitted sources";
  return `${passed ? "passed" : `FAILED (${outcome})`} on ${source}, Node ${node}, in ${minutes.toFixed(1)} min`;
}
