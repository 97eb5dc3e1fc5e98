/**
 * Makes Go's runtime deterministic, for one build. `go build -overlay` reads some files of the
 * standard library from patched copies, so the user's toolchain stays as it is. The patches call the
 * functions of `checks/templates/_go/runtime/stepped.go`.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../../base/host/paths.ts";

/**
 * Go's tools skip a folder whose name begins with `_`. Otherwise they would take these files, in
 * `node_modules`, for packages of the user's module.
 */
export const GO_TEMPLATES = join(packageRoot, "checks/templates/_go");

type Patch = readonly [original: string, replacement: string];

const after = (line: string, addition: string): Patch => [line, `${line} ${addition}`];
const stallBefore = (method: string): Patch =>
  after(`func ${method}() {`, "runtime.SteppedStallPoint(-1);");
const countUnlock = (method: string): Patch =>
  after(`func ${method}() {`, "runtime.SteppedUnlock();");
const linkRandomTo = (name: string): Patch => ["runtime_rand runtime.rand", `runtime_rand ${name}`];

/** The patches of each file below `src`. None adds a line, so stack traces keep their numbers. */
const PATCHES: Readonly<Record<string, readonly Patch[]>> = {
  "runtime/select.go": [
    ["cheaprandn(uint32(norder + 1))", "steppedOrder(getg()) % uint32(norder+1)"],
    // A goroutine may stall after a select that has no default, and before it takes a lock.
    after("\nretc:", "if block { SteppedStallPoint(casi) };"),
  ],
  "sync/mutex.go": [
    after("import (", '"runtime";'),
    stallBefore("(m *Mutex) Lock"),
    countUnlock("(m *Mutex) Unlock"),
  ],
  "sync/rwmutex.go": [
    after("import (", '"runtime";'),
    stallBefore("(rw *RWMutex) Lock"),
    stallBefore("(rw *RWMutex) RLock"),
    countUnlock("(rw *RWMutex) Unlock"),
    countUnlock("(rw *RWMutex) RUnlock"),
  ],
  "runtime/time.go": [["t.rand = cheaprand()", "t.rand = steppedOrder(getg())"]],
  // A map gets its seed here. The result is the same throughout a step, so that a library which fills
  // a cache in its first run does not change the seeds of later maps.
  "runtime/rand.go": [after("func rand() uint64 {", "return steppedSeed | 1<<63;")],
  "runtime/proc.go": [
    // No goroutine is preempted, or loses its processor in a system call.
    after("func retake(now int64) uint32 {", "return 0;"),
    // The seed decides whether a goroutine that wakes up runs next, or last.
    after(
      "func runqput(pp *p, gp *g, next bool) {",
      "if steppedSeed != 0 { next = next && gp.bubble != nil && steppedOrder(gp)%2 == 0 };",
    ),
    ["pp.schedtick%61 == 0", "steppedSeed == 0 && pp.schedtick%61 == 0"],
  ],
  "runtime/runtime2.go": [
    // A step may end while a goroutine waits for a mutex, whose holder waits for a slow write.
    after(
      "var isIdleInSynctest = [len(waitReasonStrings)]bool{",
      "waitReasonSyncMutexLock: true, waitReasonSyncRWMutexRLock: true, waitReasonSyncRWMutexLock: true,",
    ),
    ["*synctestBubble\n", "*synctestBubble; steppedWaits uint32; steppedLocks steppedLocks\n"],
  ],
  "runtime/sema.go": [
    // A mutex changes its order of waiters once one of them has waited for 1 ms.
    after(
      "func internal_sync_nanotime() int64 {",
      "if bubble := getg().bubble; bubble != nil { return bubble.now };",
    ),
    ["goparkunlock(&root.lock,", "gp.steppedWaits++; goparkunlock(&root.lock,"],
  ],
  "runtime/panic.go": [["preprintpanics(&p)", "steppedPanic(p.arg); preprintpanics(&p)"]],
  // A pool would pass a timer or a channel from one node to another.
  "sync/pool.go": [after("func (p *Pool) Put(x any) {", "if runtime.SteppedInStep() { return };")],
  "crypto/internal/sysrand/rand.go": [
    after("import (", '"runtime";'),
    after("func Read(b []byte) {", "runtime.SteppedRead(b); return;"),
  ],
  "math/rand/rand.go": [
    linkRandomTo("runtime.steppedRand"),
    after("func Seed(seed int64) {", "return;"),
  ],
  "math/rand/v2/rand.go": [linkRandomTo("runtime.steppedRand")],
  "os/tempfile.go": [linkRandomTo("runtime.steppedEntropy")],
};

/** A map of more than eight keys is ordered by their hashes, whose key is drawn for each process. */
const hashPatchesOf = (goroot: string): typeof PATCHES => {
  const fixKey = (start: string, key: string): Patch =>
    after(start, `for i := range hashkey { hashkey[i] = uintptr(${key}) }; return;`);
  // Go 1.27 has moved that code.
  const moved = "internal/runtime/maps/runtime_alg.go";
  return existsSync(join(goroot, "src", moved))
    ? { [moved]: [fixKey("func AlgInit() {", "uint64(2*i+1) * 0x9e3779b97f4a7c15")] }
    : { "runtime/alg.go": [fixKey("func alginit() {", "steppedDraw(&steppedNumbers)")] };
};

/**
 * Writes the patched copies into a folder, and returns the path of the file for `-overlay`.
 * @throws Error if a file of the toolchain is not as in the tested releases.
 */
export const writeOverlay = (goroot: string, folder: string): string => {
  const added = join(folder, "runtime-stepped.go");
  const standard = ` ${readdirSync(join(goroot, "src")).join(" ")} `;
  const functions = readFileSync(join(GO_TEMPLATES, "runtime/stepped.go"), "utf8");
  writeFileSync(added, `${functions}\nconst steppedStandardFolders = "${standard}"\n`);
  const replaced = { [join(goroot, "src/runtime/stepped.go")]: added };

  for (const [path, patches] of Object.entries({ ...PATCHES, ...hashPatchesOf(goroot) })) {
    const file = join(goroot, "src", path);
    let text = readFileSync(file, "utf8");
    for (const [original, replacement] of patches) {
      const parts = text.split(original);
      if (parts.length !== 2) throw new Error(`its ${path} differs from the tested releases`);
      text = parts.join(replacement);
    }
    replaced[file] = join(folder, path.replaceAll("/", "-"));
    writeFileSync(replaced[file], text);
  }

  const overlay = join(folder, "overlay.json");
  writeFileSync(overlay, JSON.stringify({ Replace: replaced }));
  return overlay;
};
