package stepped

import (
	"bufio"
	cryptorand "crypto/rand"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"
)

// never is the time of a tick that no run reaches.
const never = 500 * time.Hour

// A wait for a mutex or for Status is a deadlock once it has lasted for this many election timeouts
// of idleTime. The holder of a mutex may wait for any number of slow writes, or stall.
const deadlockTimeouts = 20

// stepping is the node whose step is running.
var stepping *Node

// Run serves the simulator until the search ends. It calls start at each start and restart of a node.
// A crashed node gets no notice, so a replica must keep nothing in global variables.
//
// From then on, os.Stdout is the same as os.Stderr, whose lines appear in the trace.
func Run[R Replica](start func(*Node) R) {
	RunTest(nil, start)
}

// RunTest is Run for a test, which passes its *testing.T. A call of t.Error or t.Fatal ends the
// process, and so is a counterexample. If there is no input, as under go test, RunTest returns at once
// and changes nothing.
func RunTest[R Replica](t interface{ Failed() bool }, start func(*Node) R) {
	lines := bufio.NewReaderSize(inputOfProcess(), 1<<16)
	if _, err := lines.Peek(1); err != nil {
		return
	}

	if t == nil && flag.Lookup("test.run") != nil {
		reject("a test must call stepped.RunTest(t, start), so that a failure of t is noticed")
	}

	// The package testing reports to the original os.Stdout, which from now on is only for the simulator.
	pipe := os.Stdout
	defer func() { *pipe = *os.Stderr }()
	os.Stdout = os.Stderr
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)
	debug.SetMaxStack(64 << 20) // An endless recursion then fails within a step's time.
	beginProcess()
	nodes := map[string]*Node{}

	for {
		line, err := lines.ReadBytes('\n')
		if err == io.EOF {
			return
		}
		must(err)

		in, o := parseInput(line), &order{}
		if in.src == simulator {
			o.decode(in.body)
		}
		switch o.Type {
		case "reset":
			clear(nodes)
			clear(states)
			beginRun(line)
			emit(simulator, simulator, encode(fields{"type": "reset_ok", "version": version}))
			emitDone(in, -1)
		case "init":
			node := newNode(in.dest, o)
			nodes[in.dest] = node
			node.step(in, func() { node.begin(start(node)) })
		case "stall":
			nodes[in.dest].planStall(o)
			emitDone(in, -1)
		case "cancel_stalls":
			nodes[in.dest].cancelStalls()
			emitDone(in, -1)
		default:
			node := nodes[in.dest]
			node.step(in, func() { node.handle(in, o) })
		}
		if t != nil && t.Failed() {
			return
		}
		_, err = stdout.Write(output)
		must(err)
		output = output[:0]
	}
}

// setDebug overrides settings of GODEBUG.
func setDebug(settings string) {
	must(os.Setenv("GODEBUG", os.Getenv("GODEBUG")+","+settings))
}

func newNode(host string, o *order) *Node {
	source := splitMix(o.Seed)
	return &Node{
		ID:              o.NodeID,
		Members:         o.NodeIDs,
		Peers:           slices.DeleteFunc(slices.Clone(o.NodeIDs), func(id string) bool { return id == o.NodeID }),
		ElectionTimeout: milliseconds(o.ElectionTimeout),
		Rand:            rand.New(&source),
		host:            host,
		liars:           o.Liars,
		seed:            o.Seed,
		stored:          o.Storage,
		applied:         o.Applied,
	}
}

// step lets a node handle one input, and prints what follows its effects.
func (n *Node) step(in input, action func()) {
	if n.pending == 0 {
		n.idleTime += in.time - n.now
	}
	stepping, cryptorand.Reader, n.now = n, n.Rand, in.time
	nextTimer := n.schedule(action, n.reportStatus)
	// If Status waits for a mutex, the search for those waits reports it first, and has its line.
	if n.isInStatus && n.idleTime-n.statusAt >= (deadlockTimeouts+5)*n.ElectionTimeout {
		n.fail("deadlock: Status does not return", nil)
	}
	stepping = nil

	if _, ok := n.replica.(Ticker); !ok {
		n.tickAt = never
	} else if n.tickAt == 0 {
		n.tickAt = n.now + n.ElectionTimeout/10
	}
	emitDone(in, min(n.tickAt, nextTimer))
}

func (n *Node) begin(replica Replica) {
	n.replica = replica
	_ = implements[Ticker](replica) // The call rejects a misdeclared Tick.
	n.tell("init_ok", fields{"operations": offeredBy(replica, n.disabled), "can_stall": hasGoroutines})
}

func (n *Node) handle(in input, o *order) {
	switch o.Type {
	case "":
		n.replica.Receive(in.src, in.body)
	case "tick":
		// The simulator's tick may instead be meant for the timer of a goroutine.
		if ticker, ok := n.replica.(Ticker); ok && n.tickAt <= n.now {
			n.tickAt = 0
			ticker.Tick()
		}
	case "finished":
		var err error
		if o.Error != "" {
			err = errors.New(o.Error + ": the write has failed")
		}
		n.pending--
		n.callbacks[o.InReplyTo](err)
	case "command":
		take := n.onCommand[0]
		n.onCommand = n.onCommand[1:]
		take(o.Command)
	default:
		(&Request{n, Operation(o.Type), o.MsgID}).perform(n.replica, o)
	}
}

func (n *Node) reportStatus() {
	if n.replica == nil || n.isInStatus {
		return
	}
	n.isInStatus, n.statusAt = true, n.idleTime
	n.exemptFromStalls()
	status := n.replica.Status()
	n.isInStatus = false

	last := n.status
	if last != nil && status.Term == last.Term && status.IsLeader == last.IsLeader && status.VotedFor == last.VotedFor &&
		slices.Equal(status.Voters, last.Voters) && slices.Equal(status.Learners, last.Learners) {
		return
	}
	status.Voters, status.Learners = slices.Clone(status.Voters), slices.Clone(status.Learners)
	n.status = &status
	n.tell("status", status)
}

func (n *Node) assertStepping() {
	if stepping != n {
		reject(fmt.Sprintf("%s acts outside its own step: nodes must share no variables or mutexes, and goroutines need `goroutines: true` in the world. If a goroutine has stalled with a shared mutex, set `faults: { pause: 0 }`", n.host))
	}
}

// splitMix is the generator SplitMix64. Unlike the source of math/rand, it costs nothing to seed.
type splitMix uint64

func (s *splitMix) Seed(seed int64) { *s = splitMix(seed) }
func (s *splitMix) Int63() int64    { return int64(s.Uint64() >> 1) }

func (s *splitMix) Uint64() uint64 {
	*s += 0x9e3779b97f4a7c15
	x := uint64(*s)
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
