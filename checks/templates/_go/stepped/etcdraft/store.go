package etcdraft

import (
	"strconv"

	"example.com/sim/stepped"
	"go.etcd.io/raft/v3"
)

// A store is the library's MemoryStorage with a write-ahead log, whose records have the keys
// "wal/0", "wal/1" and so on. The key "snapshot" holds the node's own latest compaction.
type store struct {
	*raft.MemoryStorage
	node    *stepped.Node
	records int
	state   hardState
}

type record struct {
	State    hardState `json:"state"`
	Snapshot *snapshot `json:"snapshot,omitempty"`
	Entries  []entry   `json:"entries,omitempty"`
}

func openStore(node *stepped.Node) *store {
	s := &store{MemoryStorage: raft.NewMemoryStorage(), node: node}
	for next := (record{}); node.Load(s.nextKey(), &next); next = (record{}) {
		s.add(next)
	}

	var compacted snapshot
	if node.Load("snapshot", &compacted) && s.offer(&compacted) {
		must(s.Compact(compacted.Index))
		s.state.Commit = max(s.state.Commit, compacted.Index)
	}
	must(pass(s.SetHardState, s.state.decode()))
	return s
}

func (s *store) isEmpty() bool {
	return s.records == 0
}

func (s *store) nextKey() string {
	return "wal/" + strconv.Itoa(s.records)
}

// save writes what a Ready wants stored, and calls done in a later step. If nothing must be synced,
// it returns true instead. A new commit index alone is kept for the next record, so a crash loses it.
func (s *store) save(ready *raft.Ready, done func()) (isSaved bool) {
	if state := hardStateOf(&ready.HardState); state != (hardState{}) {
		s.state = state
		must(pass(s.SetHardState, state.decode()))
	}
	next := record{s.state, encodeSnapshot(&ready.Snapshot), encodeEntries(ready.Entries)}
	if !ready.MustSync && next.Snapshot == nil {
		return true
	}

	s.node.BeginWrite(s.nextKey(), next, func(err error) {
		must(err)
		s.add(next)
		done()
	})
	return false
}

func (s *store) add(next record) {
	s.records++
	s.state = next.State
	if next.Snapshot != nil {
		must(pass(s.ApplySnapshot, next.Snapshot.decode()))
	}
	must(appendEntries(s.Append, next.Entries))
}

func appendEntries[Entry any](appendTo func([]Entry) error, entries []entry) error {
	return appendTo(decodeEntries[Entry](nil, entries))
}

// snapshot returns the latest snapshot; nil if there is none.
func (s *store) snapshot() *snapshot {
	latest, err := s.Snapshot()
	must(err)
	return encodeSnapshot(&latest)
}

// offer makes a snapshot the one that lagging followers get, and reports whether it is newer.
func (s *store) offer(taken *snapshot) bool {
	_, err := s.CreateSnapshot(taken.Index, taken.Members, taken.data())
	if err != raft.ErrSnapOutOfDate {
		must(err)
	}
	return err == nil
}

// compact stores a snapshot, and then discards the log up to it.
func (s *store) compact(taken *snapshot, done func()) {
	s.node.BeginWrite("snapshot", taken, func(err error) {
		must(err)
		s.offer(taken)
		if err := s.Compact(taken.Index); err != raft.ErrCompacted {
			must(err)
		}
		done()
	})
}
