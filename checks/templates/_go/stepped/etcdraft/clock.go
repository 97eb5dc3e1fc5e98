package etcdraft

import (
	"reflect"
	"time"

	"example.com/sim/stepped"
	"go.etcd.io/raft/v3"
)

// A clock gives the library its ticks. It asks the simulator only for a tick in which the library
// has work, and makes up for the idle ticks at the start of the node's next step.
//
// It also draws the election timeouts. The library has no setting for their seed, and older versions
// take it from the real time. So the clock reads and writes three private fields of the library.
type clock struct {
	node   *stepped.Node
	raw    *raft.RawNode
	config *raft.Config

	electionElapsed, heartbeatElapsed, libraryTimeout *int

	// timeout is the election timeout that applies, in ticks. Until it expires, the library's own
	// field holds `unreachable`. Any other value there shows that the library has drawn a new timeout.
	timeout  int
	lastTick time.Duration
	// idleTicks is the number of ticks before the next one with work.
	idleTicks int
}

const unreachable = 1 << 30

func newClock(node *stepped.Node, raw *raft.RawNode, config *raft.Config) clock {
	field := func(name string) *int {
		return (*int)(reflect.ValueOf(raw).Elem().FieldByName("raft").Elem().FieldByName(name).Addr().UnsafePointer())
	}
	return clock{
		node: node, raw: raw, config: config, lastTick: node.Now(),
		electionElapsed:  field("electionElapsed"),
		heartbeatElapsed: field("heartbeatElapsed"),
		libraryTimeout:   field("randomizedElectionTimeout"),
	}
}

func (c *clock) period() time.Duration {
	return c.node.ElectionTimeout / time.Duration(c.config.ElectionTick)
}

func (c *clock) catchUp() {
	for ; c.idleTicks > 0 && c.lastTick+c.period() <= c.node.Now(); c.idleTicks-- {
		c.lastTick += c.period()
		c.raw.Tick()
	}
}

// tick performs a tick with work. As with a time.Ticker, the further ticks of a pause are lost.
func (c *clock) tick() {
	c.catchUp()
	c.lastTick = c.node.Now()
	if *c.electionElapsed+1 >= c.timeout {
		*c.libraryTimeout = c.timeout
	}
	c.raw.Tick()
}

// schedule asks for the next tick with work. Call it at the end of a step.
func (c *clock) schedule() {
	if *c.libraryTimeout != unreachable {
		*c.libraryTimeout = unreachable
		c.timeout = c.config.ElectionTick + c.node.Rand.Intn(c.config.ElectionTick)
	}

	ticks := c.timeout - *c.electionElapsed
	if c.raw.BasicStatus().RaftState == raft.StateLeader {
		ticks = min(c.config.HeartbeatTick-*c.heartbeatElapsed, c.config.ElectionTick-*c.electionElapsed)
	} else if ticks <= 0 {
		ticks = c.timeout // The timeout has passed without an election, so this node is no voter.
	}
	c.idleTicks = ticks - 1
	c.node.TickAt(c.lastTick + time.Duration(ticks)*c.period())
}
