//go:build stepped_goroutines

package runtime

// An overlay adds this file to the runtime of the user's Go, for one build. The patches in
// checks/sim/consensus/program/go/overlay.ts call its functions. The package stepped uses its
// exported names, which must not change, since users keep their copies of that package.

import (
	"internal/bytealg"
	"internal/runtime/sys"
	"internal/stringslite"
	"unsafe"
)

// steppedEpoch is the wall-clock time, in ns, at which a node's monotonic clock shows 0.
const steppedEpoch = 1_700_000_000 * 1e9

var (
	// steppedSeed is fixed during a step, and is 0 between steps.
	steppedSeed uint64
	// The scheduler and math/rand draw from separate streams, which each step seeds anew.
	steppedOrders, steppedNumbers uint64
)

// SteppedOnPanic is called in a node's goroutine that no deferred call has recovered from a panic.
// That goroutine then ends, and the process goes on.
var SteppedOnPanic func(value any)

// SteppedOnStallPoint is called, unless it is nil, where a node's goroutine may stall. The place is
// given as for CallersFrames. selected is the case that a select has chosen, or -1 before a lock.
// holdsForeignLock is true if the goroutine holds a lock that another package has taken.
var SteppedOnStallPoint func(pc uintptr, selected int, holdsForeignLock bool)

// A SteppedBubble holds the goroutines, the timers and the clock of one node. It is a bubble of
// testing/synctest whose root can leave and return, and whose clock only the root advances.
type SteppedBubble struct {
	bubble synctestBubble
	// lockWaits has the time at which LockWaiter first saw a goroutine's current wait for a mutex.
	lockWaits map[uint64]steppedLockWait
}

type steppedLockWait struct {
	number uint32
	since  int64
}

// NewSteppedBubble returns a bubble without goroutines.
func NewSteppedBubble() *SteppedBubble {
	b := &SteppedBubble{}
	b.bubble.id, b.bubble.total, b.bubble.running = bubbleGen.Add(1), 1, 1
	b.bubble.active = 1
	lockInit(&b.bubble.mu, lockRankSynctest)
	lockInit(&b.bubble.timers.mu, lockRankTimers)
	return b
}

// Run sets the clock, starts f in a new goroutine, fires the due timers, and returns once all the
// bubble's goroutines are blocked. The result is the time of the next timer. Times are in ns.
func (b *SteppedBubble) Run(now int64, seed uint64, f func()) (nextTimer int64) {
	root, bubble, pc := getg(), &b.bubble, sys.GetCallerPC()
	bubble.root, bubble.now, root.bubble = root, steppedEpoch+now, bubble
	steppedSeed, steppedOrders, steppedNumbers = seed|1<<63, seed, ^seed

	systemstack(func() {
		runqput(getg().m.p.ptr(), newproc1(*(**funcval)(unsafe.Pointer(&f)), root, pc, false, waitReasonZero), true)
	})
	for nextTimer = 1; nextTimer != 0 && nextTimer <= bubble.now; nextTimer = bubble.timers.wakeTime() {
		systemstack(func() {
			root.m.curg = nil // Timers run in no goroutine.
			bubble.timers.check(bubble.now, bubble)
			root.m.curg = root
		})
		gopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)

		// A stopped timer stays in the heap, and would ask for a tick in which nothing happens.
		systemstack(func() {
			bubble.timers.lock()
			bubble.timers.adjust(bubble.now, true)
			bubble.timers.unlock()
		})
	}

	steppedSeed, root.bubble = 0, nil
	if nextTimer == 0 {
		return 1<<63 - 1
	}
	return nextTimer - steppedEpoch
}

// LockWaiter looks for a goroutine that has been in one wait for a mutex since an earlier call, whose
// `now` was less by at least limit. It copies that goroutine's stack, and returns the number of frames; else 0.
func (b *SteppedBubble) LockWaiter(now, limit int64, stack []uintptr) int {
	var waiters []*g
	forEachGRace(func(gp *g) {
		if gp.bubble == &b.bubble && readgstatus(gp) == _Gwaiting && gp.waitreason.isMutexWait() {
			waiters = append(waiters, gp)
		}
	})

	var oldest *g
	waits := map[uint64]steppedLockWait{}
	for _, gp := range waiters {
		wait, ok := b.lockWaits[gp.goid]
		if !ok || wait.number != gp.steppedWaits {
			wait = steppedLockWait{gp.steppedWaits, now}
		}
		waits[gp.goid] = wait
		if now-wait.since >= limit && (oldest == nil || gp.goid < oldest.goid) {
			oldest = gp
		}
	}
	b.lockWaits = waits
	if oldest == nil {
		return 0
	}
	return gcallers(oldest, 0, stack)
}

// Starters returns the packages that have started the bubble's living goroutines.
func (b *SteppedBubble) Starters() (packages []string) {
	var places []uintptr
	forEachGRace(func(gp *g) {
		if gp.bubble == &b.bubble && readgstatus(gp) != _Gdead {
			places = append(places, gp.gopc)
		}
	})
	for _, pc := range places {
		packages = append(packages, SteppedPackageAt(pc))
	}
	return packages
}

// steppedDraw advances a stream of SplitMix64.
//
//go:nosplit
func steppedDraw(stream *uint64) uint64 {
	*stream += 0x9e3779b97f4a7c15
	x := (*stream ^ *stream>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// steppedOrder returns a number that decides an order: of the cases of a select, of the timers of
// one instant, or of runnable goroutines. The runtime's own goroutines must not advance the stream.
//
//go:nosplit
func steppedOrder(gp *g) uint32 {
	if gp.bubble == nil {
		return cheaprand()
	}
	return uint32(steppedDraw(&steppedOrders))
}

// steppedRand is the source of the top-level functions of math/rand and math/rand/v2.
//
//go:linkname steppedRand
func steppedRand() uint64 {
	return steppedDraw(&steppedNumbers)
}

// steppedEntropy names temporary files, which must differ between processes.
//
//go:linkname steppedEntropy
func steppedEntropy() uint64 {
	return bootstrapRand()
}

// SteppedRead is the source of crypto/rand.
func SteppedRead(into []byte) {
	for i := range into {
		into[i] = byte(steppedRand())
	}
}

// SteppedInStep reports whether a node's step is running.
func SteppedInStep() bool {
	return steppedSeed != 0
}

// SteppedGoroutine returns the id of the running goroutine.
func SteppedGoroutine() uint64 {
	return getg().goid
}

// steppedLocks counts the locks that a goroutine holds, and has the places of the first few.
type steppedLocks struct {
	goid   uint64
	count  int
	places [4]uintptr
}

// isAnyForeign reports whether a lock may have been taken outside a package.
func (held *steppedLocks) isAnyForeign(here string) bool {
	for at := range held.count {
		if at == len(held.places) || SteppedPackageAt(held.places[at]) != here {
			return true
		}
	}
	return false
}

// SteppedStallPoint is called by select, and by the methods that take a lock. It skips the standard
// library's own calls, which depend on its caches and on the garbage collector.
//
//go:noinline
func SteppedStallPoint(selected int) {
	gp := getg()
	var pc [1]uintptr
	if gp.bubble == nil || selected >= 0 && SteppedOnStallPoint == nil || Callers(3, pc[:]) == 0 {
		return
	}

	held := &gp.steppedLocks
	if held.goid != gp.goid {
		*held = steppedLocks{goid: gp.goid}
	}
	if SteppedOnStallPoint != nil {
		if here := SteppedPackageAt(pc[0]); !steppedIsStandard(here) {
			SteppedOnStallPoint(pc[0], selected, held.isAnyForeign(here))
		}
	}
	if selected < 0 {
		if held.count < len(held.places) {
			held.places[held.count] = pc[0]
		}
		held.count++
	}
}

// SteppedUnlock is called by the methods that release a lock.
func SteppedUnlock() {
	if held := &getg().steppedLocks; held.count > 0 {
		held.count--
	}
}

// SteppedPackageAt returns the path of the package of a place, which is given as for CallersFrames.
func SteppedPackageAt(pc uintptr) string {
	name, _, _ := stringslite.Cut(FuncForPC(pc-1).Name(), "[")
	slash := bytealg.LastIndexByteString(name, '/') + 1
	last, _, _ := stringslite.Cut(name[slash:], ".")
	return name[:slash+len(last)]
}

// steppedIsStandard takes a path such as "net/http". The overlay appends steppedStandardFolders.
func steppedIsStandard(path string) bool {
	folder, _, _ := stringslite.Cut(path, "/")
	return stringslite.Index(steppedStandardFolders, " "+folder+" ") >= 0
}

func steppedPanic(value any) {
	if getg().bubble != nil && SteppedOnPanic != nil {
		SteppedOnPanic(value)
		goexit1()
	}
}
