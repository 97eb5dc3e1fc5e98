//go:build stepped_goroutines

package stepped

// This file lets a goroutine stall before it takes a lock or after a select, as if the operating
// system had descheduled it. The simulator chooses each stall in advance, by counting places.

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"time"
)

// A place is a call of Lock or RLock, or one case of a select.
type place struct {
	pc       uintptr
	selected int
}

func (p place) String() string {
	frame, _ := runtime.CallersFrames([]uintptr{p.pc}).Next()
	where := "after the select"
	if p.selected < 0 {
		where = "before the lock"
	}
	return fmt.Sprintf("%s at %s:%d", where, filepath.Base(frame.File), frame.Line)
}

// A stall waits for one visit to one place. It counts distinct places, so that a rare place is as
// likely to be chosen as a busy one.
type stall struct {
	id       int
	duration time.Duration
	// The stall happens at the visit-th visit to the rank-th of the places that are passed from now on.
	rank, visit int
	passed      []place
}

// isDue counts a visit to a place, and reports whether the stall happens there.
func (s *stall) isDue(p place) bool {
	if len(s.passed) < s.rank && !slices.Contains(s.passed, p) {
		s.passed = append(s.passed, p)
	}
	if len(s.passed) < s.rank || s.passed[s.rank-1] != p {
		return false
	}
	s.visit--
	return s.visit == 0
}

func (n *Node) planStall(o *order) {
	n.stalls = append(n.stalls, &stall{id: o.MsgID, duration: milliseconds(o.Duration), rank: o.Place, visit: o.Visit})
}

func (n *Node) cancelStalls() {
	n.stalls = nil
}

// exemptFromStalls keeps the running goroutine from stalling.
func (n *Node) exemptFromStalls() {
	n.exempt = runtime.SteppedGoroutine()
}

// watchStallPoints must precede each step. Without a planned stall, a lock costs no more than usual.
func (n *Node) watchStallPoints() {
	runtime.SteppedOnStallPoint = nil
	if len(n.stalls) > 0 {
		runtime.SteppedOnStallPoint = n.passStallPoint
	}
}

func (n *Node) passStallPoint(pc uintptr, selected int) {
	if runtime.SteppedGoroutine() == n.exempt {
		return
	}
	here := place{pc, selected}
	for at, s := range n.stalls {
		if s.isDue(here) {
			n.stalls = slices.Delete(n.stalls, at, at+1)
			n.tell("stalled", fields{"in_reply_to": s.id, "text": here.String()})
			// Others may wait for a mutex that this goroutine holds, which is no deadlock.
			n.pending++
			time.Sleep(s.duration)
			n.pending--
			return
		}
	}
}
