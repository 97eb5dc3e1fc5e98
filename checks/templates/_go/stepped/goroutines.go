//go:build stepped_goroutines

package stepped

// This file runs nodes with goroutines and timers. The names that begin with runtime.Stepped come
// from the overlay with which Strategos builds the program.

import (
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"time"
)

const hasGoroutines = true

const (
	// The goroutines of crashed nodes stay blocked for ever. With this many, the process is renewed.
	maxGoroutines = 2000
	// The garbage collector would reorder goroutines, so it runs only between steps.
	stepsPerCollection = 5000
	// resetVariable passes the line that began a run to the renewed process.
	resetVariable = "STEPPED_RESET"
)

var steps int

type scheduler struct {
	// The bubble holds the node's goroutines, timers and clock.
	bubble *runtime.SteppedBubble
	// instant is the time of the latest step, and turn counts the steps at that time.
	instant time.Duration
	turn    uint64
	// lockCheck is the time of the next search for deadlocks.
	lockCheck time.Duration
	// stalls are planned, and have not happened yet. The goroutine with the id exempt never stalls.
	stalls []*stall
	exempt uint64
	// concurrentPlaces caches the results of isConcurrent.
	concurrentPlaces map[uintptr]bool
}

func inputOfProcess() io.Reader {
	return io.MultiReader(strings.NewReader(os.Getenv(resetVariable)), stdin)
}

func beginProcess() {
	setDebug("asynctimerchan=0")
	debug.SetGCPercent(-1)
	runtime.SteppedOnPanic = reportPanic
}

func beginRun(reset []byte) {
	if runtime.NumGoroutine() > maxGoroutines && steps > 0 {
		program, err := os.Executable()
		must(err)
		must(os.Setenv(resetVariable, string(reset)))
		must(syscall.Exec(program, os.Args, os.Environ()))
	}
}

// schedule runs each action of a step until all of the node's goroutines are blocked, and returns
// the time of the node's next timer.
func (n *Node) schedule(actions ...func()) (nextTimer time.Duration) {
	if steps++; steps%stepsPerCollection == 0 {
		runtime.GC()
		runtime.Gosched() // Finalizers run now, and not among a node's goroutines.
	}
	if n.bubble == nil {
		n.bubble = runtime.NewSteppedBubble()
	}
	if n.turn++; n.now > n.instant {
		n.instant, n.turn = n.now, 0
	}
	n.watchStallPoints()

	// The seed does not depend on earlier steps, so that shrinking can remove those.
	seed := splitMix(n.seed<<32 ^ uint64(n.now) + n.turn)
	for _, action := range actions {
		nextTimer = time.Duration(n.bubble.Run(int64(n.now), seed.Uint64(), action))
	}

	if n.now >= n.lockCheck {
		n.lockCheck = n.now + deadlockTimeouts*n.ElectionTimeout/10
		stack := make([]uintptr, 32)
		if size := n.bubble.LockWaiter(int64(n.idleTime), int64(deadlockTimeouts*n.ElectionTimeout), stack); size > 0 {
			n.fail("deadlock: a goroutine waits for a mutex that is never unlocked", stack[:size])
		}
	}
	return min(nextTimer, n.lockCheck)
}
