//go:build !stepped_goroutines

package stepped

// This file runs a core without goroutines, which needs no change to Go's runtime.

import (
	"io"
	"math/rand"
	"runtime"
	"time"
)

const hasGoroutines = false

type scheduler struct {
	hasStarted bool
}

func inputOfProcess() io.Reader {
	return stdin
}

func beginProcess() {
	// Since Go 1.24, rand.Seed does nothing by default.
	setDebug("randseednop=0")
}

func beginRun(reset []byte) {}

func (n *Node) planStall(*order)  {}
func (n *Node) cancelStalls()     {}
func (n *Node) exemptFromStalls() {}

// schedule runs the actions of a step in turn, and returns the time of the node's next timer.
func (n *Node) schedule(actions ...func()) (nextTimer time.Duration) {
	defer func() {
		if value := recover(); value != nil {
			reportPanic(value)
			nextTimer = never
		}
	}()
	if !n.hasStarted {
		n.hasStarted = true
		rand.Seed(int64(n.seed))
	}

	goroutines := runtime.NumGoroutine()
	for _, action := range actions {
		action()
	}
	if runtime.NumGoroutine() > goroutines {
		reject(n.host + " has started a goroutine, so set `goroutines: true` in the world")
	}
	return never
}
