//go:build stepped_goroutines

package stepped

// This file lets a goroutine stall before it takes a lock or after a select, as if the operating
// system had descheduled it. The simulator plans each stall in advance.

import (
	"fmt"
	"path"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"
)

type callSite struct {
	pc       uintptr
	selected int
}

var places = map[callSite]string{}

// placeOf names a lock as in "raft.go:97", and a case of a select as in "raft.go:683/2".
func placeOf(site callSite) string {
	if places[site] == "" {
		frame, _ := runtime.CallersFrames([]uintptr{site.pc}).Next()
		places[site] = fmt.Sprintf("%s:%d", strings.ReplaceAll(path.Base(frame.File), " ", "_"), frame.Line)
		if site.selected >= 0 {
			places[site] += fmt.Sprintf("/%d", site.selected)
		}
	}
	return places[site]
}

var build, _ = debug.ReadBuildInfo()

// dependencyOf returns the required module that provides a package; "" for the main module.
func dependencyOf(pkg string) (module string) {
	if build == nil {
		return ""
	}
	pkg = strings.ReplaceAll(pkg, "%2e", ".") + "/"
	for _, dependency := range build.Deps {
		if strings.HasPrefix(pkg, dependency.Path+"/") && len(dependency.Path) > len(module) {
			module = dependency.Path
		}
	}
	return module
}

// isConcurrent reports whether a place is in the main module, or in one that runs goroutines in this
// node. Other modules, such as protobuf or a logger, lock only caches that all nodes share, and
// often only on their first use. A stall there would stop other nodes, and would not replay.
func (n *Node) isConcurrent(pc uintptr) bool {
	is, ok := n.concurrentPlaces[pc]
	if !ok {
		module := dependencyOf(runtime.SteppedPackageAt(pc))
		is = module == "" || slices.ContainsFunc(n.bubble.Starters(), func(pkg string) bool {
			return dependencyOf(pkg) == module
		})
		if n.concurrentPlaces == nil {
			n.concurrentPlaces = map[uintptr]bool{}
		}
		n.concurrentPlaces[pc] = is
	}
	return is
}

// A stall waits for one visit to one place. A random stall names no place, and takes the rank-th of
// the distinct places that are passed from now on. So a rare place is as likely as a busy one.
type stall struct {
	id          int
	duration    time.Duration
	place       string
	rank, visit int
	passed      []string
}

// isDue counts a visit to a place, and reports whether the stall is to happen there.
func (s *stall) isDue(place string) bool {
	if len(s.passed) < s.rank && !slices.Contains(s.passed, place) {
		if s.passed = append(s.passed, place); len(s.passed) == s.rank {
			s.place = place
		}
	}
	if place != s.place {
		return false
	}
	s.visit--
	return s.visit == 0
}

func (n *Node) planStall(o *order) {
	n.stalls = append(n.stalls, &stall{id: o.MsgID, duration: milliseconds(o.Duration), place: o.Place, rank: o.Rank, visit: o.Visit})
}

func (n *Node) cancelStalls() {
	n.stalls = nil
}

// exemptFromStalls keeps the running goroutine from stalling.
func (n *Node) exemptFromStalls() {
	n.exempt = runtime.SteppedGoroutine()
}

// watchStallPoints must precede each step.
func (n *Node) watchStallPoints() {
	runtime.SteppedOnStallPoint = nil
	if len(n.stalls) > 0 {
		runtime.SteppedOnStallPoint = n.passStallPoint
	}
}

func (n *Node) passStallPoint(pc uintptr, selected int, holdsForeignLock bool) {
	if runtime.SteppedGoroutine() == n.exempt {
		return
	}
	place := placeOf(callSite{pc, selected})

	var due *stall
	n.stalls = slices.DeleteFunc(n.stalls, func(s *stall) bool {
		isDue := (s.rank == 0 || n.isConcurrent(pc)) && s.isDue(place)
		// The lock of a logger or of a cache may be global, and would then stop the other nodes too.
		if isDue && due == nil && !(s.rank > 0 && holdsForeignLock) {
			due = s
		}
		return isDue
	})
	if due == nil {
		return
	}

	n.tell("stalled", fields{"in_reply_to": due.id, "place": place})
	// Others may wait for a mutex that this goroutine holds, which is no deadlock.
	n.pending++
	time.Sleep(due.duration)
	n.pending--
}
