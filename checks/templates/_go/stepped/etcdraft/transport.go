package etcdraft

import (
	"time"

	"example.com/sim/stepped"
	"go.etcd.io/raft/v3"
)

// snapshotReceipt is the type of the glue's own message that confirms a snapshot, as a response of HTTP would.
const snapshotReceipt = "SnapshotReceipt"

// A transport sends the library's messages, and reports their fate, as the library's documentation asks.
type transport struct {
	node  *stepped.Node
	links []link // They are indexed by the number of the peer.
}

// A link has the time of the first message to a peer since its latest answer, and the time of a snapshot
// that it has not confirmed. Each is `none` if there is no such message.
type link struct{ unansweredSince, snapshotSince time.Duration }

const none = -1

func (t *transport) linkTo(peer uint64) *link {
	for uint64(len(t.links)) <= peer {
		t.links = append(t.links, link{none, none})
	}
	return &t.links[peer]
}

func (t *transport) send(to uint64, m message) {
	t.node.Send(nameOf(to), m)
	link := t.linkTo(to)
	if link.unansweredSince == none {
		link.unansweredSince = t.node.Now()
	}
	if m.Snapshot != nil {
		link.snapshotSince = t.node.Now()
	}
}

// receive reports whether a message is meant for the library.
func (t *transport) receive(raw *raft.RawNode, from uint64, m *message) bool {
	link := t.linkTo(from)
	link.unansweredSince = none
	if m.Snapshot != nil {
		t.node.Send(nameOf(from), message{Type: snapshotReceipt})
	}
	if m.Type == snapshotReceipt && link.snapshotSince != none {
		link.snapshotSince = none
		raw.ReportSnapshot(from, raft.SnapshotFinish)
	}
	return m.Type != snapshotReceipt
}

// reportFailures gives up on whatever has had no answer for an election timeout.
func (t *transport) reportFailures(raw *raft.RawNode) {
	hasExpired := func(since *time.Duration) bool {
		if *since == none || t.node.Now()-*since < t.node.ElectionTimeout {
			return false
		}
		*since = none
		return true
	}
	for peer := range t.links {
		if hasExpired(&t.links[peer].unansweredSince) {
			raw.ReportUnreachable(uint64(peer))
		}
		if hasExpired(&t.links[peer].snapshotSince) {
			raw.ReportSnapshot(uint64(peer), raft.SnapshotFailure)
		}
	}
}
