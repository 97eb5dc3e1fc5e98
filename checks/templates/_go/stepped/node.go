package stepped

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// A Node is what the test gives to a replica: an identity, a clock, a transport, storage and a list
// of applied commands. A restarted replica gets a new Node.
type Node struct {
	// ID is the node's identity, such as "n1".
	ID string
	// Members is the initial configuration. A spare node is not in it, and waits to be added.
	Members []string
	// Peers is Members without this node.
	Peers           []string
	ElectionTimeout time.Duration
	// Rand is seeded by the simulator. crypto/rand reads from it too.
	Rand *rand.Rand

	host        string // It differs from ID for a Byzantine twin.
	liars       []string
	seed        uint64
	now         time.Duration
	tickAt      time.Duration
	replica     Replica
	status      *Status
	stored      map[string]json.RawMessage
	applied     []string
	disabled    []Operation
	callbacks   []func(error) // Those of slow writes and calls, by their msg_id.
	onCommand   []func(string)
	hasVerified bool
	// idleTime is a clock that stands still while any slow writes, slow calls or stalls are pending.
	idleTime time.Duration
	pending  int
	// isInStatus is true while a call of Status has not returned. statusAt is the idleTime at which it began.
	isInStatus bool
	statusAt   time.Duration
	scheduler
}

// A Message is the JSON of a value that another node has sent.
type Message []byte

// Decode stores the message in the value that into points to, and reports whether it fits that type.
// A lie may not fit, and should then be dropped. In a world without liars, Decode panics instead.
func (m Message) Decode(into any) bool {
	err := json.Unmarshal(m, into)
	if stepping == nil || len(stepping.liars) == 0 {
		must(err)
	}
	return err == nil
}

// Bytes is a byte slice whose JSON stays readable in a trace: each byte becomes one character.
type Bytes []byte

// MarshalText implements encoding.TextMarshaler.
func (b Bytes) MarshalText() ([]byte, error) {
	text := make([]byte, 0, len(b))
	for _, value := range b {
		text = utf8.AppendRune(text, rune(value))
	}
	return text, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Bytes) UnmarshalText(text []byte) error {
	*b = nil
	for _, value := range string(text) {
		*b = append(*b, byte(value))
	}
	return nil
}

// Now returns the node's monotonic clock, which counts whole milliseconds.
func (n *Node) Now() time.Duration {
	return n.now
}

// TickAt moves the next tick to a time on the clock of Now. A search is several times faster if a
// node asks only for the ticks in which it has work.
func (n *Node) TickAt(at time.Duration) {
	n.tickAt = at
}

// Send sends the JSON of a message. A field "type" makes traces easier to read.
func (n *Node) Send(to string, message any) {
	n.emit(to, message)
}

// Log adds a line to the trace, which w.logs can also check against a model.
func (n *Node) Log(text string) {
	n.tell("log", fields{"text": text})
}

// Exit ends the node's process: all its later effects are dropped. Unlike os.Exit, it returns.
func (n *Node) Exit(code int) {
	n.tell("exit", fields{"code": code})
}

// Disable keeps the test from requesting some operations. Call it while the replica starts.
func (n *Node) Disable(operations ...Operation) {
	n.disabled = append(n.disabled, operations...)
	for _, operation := range operations {
		n.Assume("no client requests " + string(operation) + ", which the program disables")
	}
}

// Assume declares something that your glue keeps from happening, as in "no snapshot arrives during a
// write". A pass prints the text among its assumptions.
func (n *Node) Assume(text string) {
	n.tell("assume", fields{"text": text})
}

// NextCommand calls take with a new command in a later step. It is for a replica that has no Propose,
// and instead asks for the contents of its next entry, as the leader of many BFT protocols does.
func (n *Node) NextCommand(take func(command string)) {
	n.onCommand = append(n.onCommand, take)
	n.tell("next_command", nil)
}

// Apply reports that the node applies a committed command. Skip no-ops and configuration entries.
func (n *Node) Apply(command string) {
	n.applied = append(n.applied, command)
	n.tell("apply", fields{"command": command})
}

// Applied returns the applied commands.
func (n *Node) Applied() []string {
	return slices.Clone(n.applied)
}

// Snapshot reports that the node takes a snapshot, and returns the commands to keep in it.
func (n *Node) Snapshot() []string {
	n.tell("snapshot", nil)
	return n.Applied()
}

// Restore replaces the applied commands with those of a snapshot.
func (n *Node) Restore(commands []string) {
	n.applied = slices.Clone(commands)
	n.tell("restore", fields{"commands": commands})
}

// states holds the first report of ReportState for each list of commands in the current run.
var states = map[string]struct{ host, state string }{}

// ReportState tests your own state machine: call it after each Apply and Restore. It panics if any
// node has reported another state for the same commands.
func (n *Node) ReportState(state string) {
	commands := strings.Join(n.applied, " ")
	first, ok := states[commands]
	if !ok {
		first.host, first.state = n.host, state
		states[commands] = first
	}
	if state != first.state {
		panic(fmt.Sprintf("the state machines diverge: after the commands [%s], %s had the state %s, but %s has %s",
			commands, first.host, first.state, n.host, state))
	}
}
