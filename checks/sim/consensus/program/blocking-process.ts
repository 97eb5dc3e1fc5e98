/**
 * A child process whose lines are written and read synchronously, so that an exchange with it is
 * part of one simulated step. Node has no blocking read with a timeout. So a shell beside the
 * program writes a NUL byte to the program's output every second, which wakes the reader.
 */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { type ProcessGroup, startGroup } from "../../../base/host/process-group.ts";

/** Precedes the exit status, which the shell appends to the program's output. */
const EXIT_MARK = "\x01exit ";
/** Python orders a set of strings differently in each process, unless its hash seed is fixed. */
const SUPERVISOR = String.raw`exec <&4 >&5 2>&6 4<&- 5>&- 6>&-
(PATH=$PATH:/usr/bin:/bin; while sleep 1; do printf '\000'; done; kill -s KILL 0) 2>/dev/null &
test -n "$PYTHONHASHSEED" || export PYTHONHASHSEED=0
trap : QUIT
(exec "$@")
printf '\001exit %s\n' $?`;

/** The most output that may follow one line of input. */
const MAX_OUTPUT_MIB = 16;
const STDERR_TAIL_BYTES = 16_384;

/** A mistake of the program. The message is a predicate, such as `exited with status 1`. */
export class ProgramError extends Error {}

export class ProgramTimeout extends ProgramError {}

export class ProgramExit extends ProgramError {
  /** As in a shell: 128 plus the number of a fatal signal. */
  readonly status: number;

  constructor(status: number) {
    super(exitText(status));
    this.status = status;
  }
}

interface Descriptors {
  readonly stdin: number;
  readonly stdout: number;
  readonly stderr: number;
}

export class BlockingProcess {
  readonly #group: ProcessGroup;
  readonly #files: Descriptors;
  readonly #buffer = Buffer.alloc(65_536);
  readonly #decoder = new StringDecoder();
  /** The text that has arrived, and that `readLine` has not returned yet. */
  #unread = "";
  #bytesSinceInput = 0;
  #wakeUpsSinceInput = 0;
  #stderr = "";
  #timeout = 0;
  #deadline = 0;

  static async start(command: readonly string[], cwd: string): Promise<BlockingProcess> {
    const { ours, theirs } = openDescriptors();
    try {
      const supervised = ["/bin/sh", "-c", SUPERVISOR, "sh", ...command];
      return new BlockingProcess(await startGroup(supervised, cwd, [...theirs, ours.stderr]), ours);
    } catch (error) {
      closeAll(Object.values(ours));
      throw error;
    } finally {
      closeAll(theirs);
    }
  }

  private constructor(group: ProcessGroup, files: Descriptors) {
    this.#group = group;
    this.#files = files;
  }

  /** @param timeout the ms within which this write, and all reads up to the next write, must end. */
  writeLine(line: string, timeout: number): void {
    this.#timeout = timeout;
    this.#deadline = performance.now() + timeout;
    this.#bytesSinceInput = 0;
    this.#wakeUpsSinceInput = 0;

    const bytes = Buffer.from(`${line}\n`);
    for (let written = 0; written < bytes.length;)
      try {
        written += fs.writeSync(this.#files.stdin, bytes, written);
      } catch (error) {
        // The pipe is broken if the program has exited, which the next read reports.
        if ((error as NodeJS.ErrnoException).code !== "EAGAIN") return;
        this.#assertInTime();
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
      }
  }

  /** @throws ProgramError if the program has exited, is late, or prints without end. */
  readLine(): string {
    let end;
    while ((end = this.#unread.indexOf("\n")) < 0) this.#readMore();

    const line = this.#unread.slice(0, end);
    this.#unread = this.#unread.slice(end + 1);
    if (line.includes(EXIT_MARK)) throw new ProgramExit(Number(line.split(EXIT_MARK)[1]));
    // An encoder that adds a byte-order mark may do so at each write, and not only at the first.
    return line.startsWith("\uFEFF") ? line.slice(1) : line;
  }

  /** The end of what the program has written to standard error since the last `takeStderr`. */
  get stderr(): string {
    this.#drainStderr();
    return this.#stderr;
  }

  takeStderr(): string {
    const text = this.stderr;
    this.#stderr = "";
    return text;
  }

  /** Ends the program by SIGQUIT, and returns what it then writes to standard error, as Go does its stacks. */
  quit(): string {
    this.#drainStderr();
    this.#group.signal("SIGQUIT");
    // A wake-up would empty the file, so this reads past `readLine`. It waits for two at most.
    for (let wakeUps = 0, text = ""; wakeUps < 2 && !text.includes(EXIT_MARK);) {
      text = this.#buffer.toString("latin1", 0, this.#read());
      if (text === "" || text.includes("\0")) wakeUps++;
    }

    const { stderr } = this.#files;
    const written = Buffer.alloc(Math.min(fs.fstatSync(stderr).size, MAX_OUTPUT_MIB * 2 ** 20));
    fs.readSync(stderr, written, 0, written.length, 0);
    fs.ftruncateSync(stderr);
    return written.toString();
  }

  /** Kills the program and its descendants. */
  async stop(): Promise<void> {
    this.#group.signal("SIGKILL");
    closeAll(Object.values(this.#files));
    await this.#group.ended;
  }

  #readMore(): void {
    // One wake-up proves nothing: this process may itself have been suspended, as by Ctrl-Z.
    if (this.#wakeUpsSinceInput > 1) this.#assertInTime();
    const size = this.#read();
    if (size === 0) throw new ProgramError("was killed");
    this.#bytesSinceInput += size;
    if (this.#bytesSinceInput > MAX_OUTPUT_MIB * 2 ** 20)
      throw new ProgramError(`printed more than ${MAX_OUTPUT_MIB} MiB without "done"`);

    let text = this.#decoder.write(this.#buffer.subarray(0, size));
    if (text.includes("\0")) {
      text = text.replaceAll("\0", "");
      this.#wakeUpsSinceInput++;
      this.#drainStderr();
    }
    this.#unread += text;
  }

  #read(): number {
    try {
      return fs.readSync(this.#files.stdout, this.#buffer, 0, this.#buffer.length, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EINTR") return this.#read();
      throw error;
    }
  }

  #assertInTime(): void {
    if (performance.now() > this.#deadline)
      throw new ProgramTimeout(`did not print "done" within ${this.#timeout / 1000} s`);
  }

  /** Empties the file of standard error, so that a verbose program cannot fill the disk. */
  #drainStderr(): void {
    const { stderr } = this.#files;
    const { size } = fs.fstatSync(stderr);
    if (size === 0) return;

    const tail = Buffer.alloc(Math.min(size, STDERR_TAIL_BYTES));
    fs.readSync(stderr, tail, 0, tail.length, size - tail.length);
    fs.ftruncateSync(stderr);
    this.#stderr = `${this.#stderr}${tail.toString()}`.slice(-STDERR_TAIL_BYTES);
  }
}

/** Explains an exit status by the shell's conventions. */
const exitText = (status: number): string => {
  if (status === 126) return "is not executable";
  if (status === 127) return "was not found";
  const signal = status - 128;
  return signal > 0 && signal < 32
    ? `was killed by signal ${signal}`
    : `exited with status ${status}`;
};

const closeAll = (descriptors: readonly number[]): void => {
  for (const descriptor of descriptors) fs.closeSync(descriptor);
};

/**
 * Opens two named pipes, since Node's own pipes cannot be read synchronously. Standard error is a
 * file, which never blocks the program. All three are unlinked at once, so nothing is left behind.
 */
const openDescriptors = () => {
  const { O_NONBLOCK, O_RDONLY, O_WRONLY } = fs.constants;
  const folder = fs.mkdtempSync(join(tmpdir(), "strategos-program-"));
  const openPipe = (name: string, writerFlags: number) => {
    const path = join(folder, name);
    // Opening one end of a named pipe waits for the other end, except for a non-blocking reader.
    const placeholder = fs.openSync(path, O_RDONLY | O_NONBLOCK);
    const ends = { writer: fs.openSync(path, writerFlags), reader: fs.openSync(path, O_RDONLY) };
    fs.closeSync(placeholder);
    return ends;
  };

  try {
    execFileSync("mkfifo", ["stdin", "stdout"], { cwd: folder });
    const input = openPipe("stdin", O_WRONLY | O_NONBLOCK);
    const output = openPipe("stdout", O_WRONLY);
    const stderr = fs.openSync(join(folder, "stderr"), "a+");
    return {
      ours: { stdin: input.writer, stdout: output.reader, stderr },
      theirs: [input.reader, output.writer],
    };
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
};
