package hashiraft

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"time"

	"example.com/sim/stepped"
	"github.com/hashicorp/raft"
)

// An fsm reports to the test what it passes on to your state machine. The library would only log an
// error of a snapshot, so such an error becomes a panic.
type fsm struct {
	node    *stepped.Node
	machine StateMachine
	// hasState is true once your state machine has got a command or a snapshot.
	hasState bool
}

type batcher interface {
	ApplyBatch([]*raft.Log) []any
}

// A batchingFSM makes the library call ApplyBatch in place of Apply.
type batchingFSM struct{ *fsm }

func newFSM(node *stepped.Node, machine StateMachine) raft.FSM {
	f := &fsm{node: node, machine: machine}
	if _, ok := machine.(batcher); ok {
		return batchingFSM{f}
	}
	return f
}

func (f *fsm) Apply(entry *raft.Log) any {
	result := f.machine.Apply(f.report(entry))
	f.node.ReportState(f.machine.State())
	return result
}

func (f batchingFSM) ApplyBatch(entries []*raft.Log) []any {
	yours := make([]*raft.Log, len(entries))
	for i, entry := range entries {
		yours[i] = f.report(entry)
	}
	results := f.machine.(batcher).ApplyBatch(yours)
	f.node.ReportState(f.machine.State())
	return results
}

// report applies an entry's command for the test, and returns the entry with only your operation.
func (f *fsm) report(entry *raft.Log) *raft.Log {
	if entry.Type != raft.LogCommand {
		return entry
	}
	command, operation, _ := bytes.Cut(entry.Data, []byte(" "))
	f.node.Apply(string(command))
	f.hasState = true
	yours := *entry
	yours.Data = operation
	return &yours
}

func (f *fsm) StoreConfiguration(index uint64, configuration raft.Configuration) {
	if store, ok := f.machine.(raft.ConfigurationStore); ok {
		store.StoreConfiguration(index, configuration)
	}
}

func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	yours, err := f.machine.Snapshot()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil, err
	}
	must(err)
	return &fsmSnapshot{yours, f.node, f.node.Snapshot()}, nil
}

func (f *fsm) Restore(source io.ReadCloser) error {
	reader := bufio.NewReader(source)
	line, err := reader.ReadBytes('\n')
	must(err)
	var commands []string
	stepped.Message(line).Decode(&commands)

	// With a large TrailingLogs, only restarts call Restore, on an empty state machine. A command
	// before that call tests that Restore discards the earlier state.
	if !f.hasState {
		f.hasState = true
		stale := &raft.Log{Index: 1, Term: 1, Data: f.machine.Encode("c0")}
		if machine, ok := f.machine.(batcher); ok {
			machine.ApplyBatch([]*raft.Log{stale})
		} else {
			f.machine.Apply(stale)
		}
	}
	must(f.machine.Restore(io.NopCloser(reader)))
	f.node.Restore(commands)
	f.node.ReportState(f.machine.State())
	return source.Close()
}

// An fsmSnapshot is stored as one line with the applied commands, followed by your snapshot.
type fsmSnapshot struct {
	raft.FSMSnapshot
	node     *stepped.Node
	commands []string
}

// persistTimeouts is the number of election timeouts after which Persist counts as deadlocked.
const persistTimeouts = 20

// Persist first lets time pass, since the library may call Apply between Snapshot and Persist.
func (s *fsmSnapshot) Persist(into raft.SnapshotSink) error {
	elapsed := make(chan struct{})
	s.node.Slow(func() { close(elapsed) })
	<-elapsed

	ours, limit := into.(*sink), persistTimeouts*s.node.ElectionTimeout
	var watchdog *time.Timer
	watchdog = time.AfterFunc(limit, func() {
		if !ours.isWriting {
			panic("deadlock: Persist does not return")
		}
		watchdog.Reset(limit)
	})
	defer watchdog.Stop()

	must(json.NewEncoder(into).Encode(s.commands))
	err := s.FSMSnapshot.Persist(into)
	if !ours.hasFailed {
		must(err)
	}
	return err
}
