// Package hashiraft runs github.com/hashicorp/raft, and your FSM, under package stepped. The world
// needs `goroutines: true`.
package hashiraft

import (
	"os"
	"slices"
	"time"

	"example.com/sim/stepped"
	"github.com/hashicorp/raft"
)

// A StateMachine is your application. Each start of a node gets a new, empty one.
type StateMachine interface {
	raft.FSM
	// Encode turns a command of the test, such as "c7", into an operation of your application.
	Encode(command string) []byte
	// State describes the whole state. It must be equal on all nodes that have applied the same log.
	State() string
}

// Options choose how the transport and the log store behave. The zero value is like the library's
// NetworkTransport with raft-boltdb.
type Options struct {
	// Configure may change the library's settings.
	Configure func(*raft.Config)
	// MonotonicLog makes the store a MonotonicLogStore, as raft-wal is. Since version 1.5, the library
	// then discards its whole log when it installs a snapshot.
	MonotonicLog bool
	// QueuedHeartbeats passes heartbeats to the library's main loop, like any other call, and not to
	// the handler of SetHeartbeatHandler.
	QueuedHeartbeats bool
}

// A Replica offers the operations of package stepped, except joint changes, which the library lacks.
// Embed it to replace one with your own.
type Replica struct {
	// Raft is the library's node.
	Raft *raft.Raft

	node      *stepped.Node
	machine   StateMachine
	transport *transport
	stable    *stableStore
}

// Start starts a node with the library's defaults. The library logs its errors to the trace.
func Start(node *stepped.Node, machine StateMachine, options Options) *Replica {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(node.ID), os.Stderr, "ERROR"
	// The timeouts keep their default proportions.
	for _, timeout := range []*time.Duration{&config.HeartbeatTimeout, &config.LeaderLeaseTimeout, &config.CommitTimeout, &config.ElectionTimeout} {
		*timeout = time.Duration(float64(*timeout) / float64(config.ElectionTimeout) * float64(node.ElectionTimeout))
	}
	if options.Configure != nil {
		options.Configure(config)
	}

	if options.QueuedHeartbeats {
		node.Assume("no heartbeat takes the fast path of the library's NetworkTransport")
	}

	disk := &disk{node: node}
	logs, stable, snapshots := newLogStore(disk, options.MonotonicLog), newStableStore(disk), newSnapshotStore(disk)
	r := &Replica{node: node, machine: machine, transport: newTransport(node, options.QueuedHeartbeats), stable: stable}

	// Each start bootstraps the stores in memory, and loads the node's writes on top of that. So no
	// crash can tear the bootstrap.
	node.Assume("no crash interrupts BootstrapCluster")
	if slices.Contains(node.Members, node.ID) {
		var first raft.Configuration
		for _, member := range node.Members {
			first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
		}
		must(raft.BootstrapCluster(config, logs, stable, snapshots, r.transport, first))
	}
	logs.load()
	stable.load()
	snapshots.load()

	var err error
	r.Raft, err = raft.NewRaft(config, newFSM(node, machine), logs, stable, snapshots, r.transport)
	must(err)
	disk.hasStarted = true
	return r
}

// Receive implements stepped.Replica.
func (r *Replica) Receive(from string, message stepped.Message) {
	r.transport.receive(from, message)
}

// Status implements stepped.Replica. It reports the latest configuration, which may be uncommitted.
func (r *Replica) Status() stepped.Status {
	// With ShutdownOnRemove, a removed leader shuts down. The world's `supervised` starts it again.
	if r.Raft.State() == raft.Shutdown {
		r.node.Exit(0)
		return stepped.Status{}
	}

	status := stepped.Status{IsLeader: r.Raft.State() == raft.Leader, Voters: []string{}, Learners: []string{}}
	status.Term, status.VotedFor = r.stable.election()
	for _, server := range r.Raft.GetConfiguration().Configuration().Servers {
		if server.Suffrage == raft.Voter {
			status.Voters = append(status.Voters, string(server.ID))
		} else {
			status.Learners = append(status.Learners, string(server.ID))
		}
	}
	return status
}

// Propose implements stepped.Proposer. An entry holds the command, a space, and your operation.
func (r *Replica) Propose(command string, request *stepped.Request) {
	request.Answer(r.Raft.Apply(append([]byte(command+" "), r.machine.Encode(command)...), 0).Error())
}

// Read implements stepped.Reader with a barrier.
func (r *Replica) Read(request *stepped.Request) {
	request.Answer(r.Raft.Barrier(0).Error())
}

// Compact implements stepped.Compactor.
func (r *Replica) Compact(request *stepped.Request) {
	request.Answer(r.Raft.Snapshot().Error())
}

// AddMember implements stepped.MemberAdder.
func (r *Replica) AddMember(member string, request *stepped.Request) {
	request.Answer(r.Raft.AddVoter(raft.ServerID(member), raft.ServerAddress(member), 0, 0).Error())
}

// AddLearner implements stepped.LearnerAdder.
func (r *Replica) AddLearner(member string, request *stepped.Request) {
	request.Answer(r.Raft.AddNonvoter(raft.ServerID(member), raft.ServerAddress(member), 0, 0).Error())
}

// RemoveMember implements stepped.MemberRemover.
func (r *Replica) RemoveMember(member string, request *stepped.Request) {
	request.Answer(r.Raft.RemoveServer(raft.ServerID(member), 0, 0).Error())
}

// TransferLeadership implements stepped.LeadershipTransferrer.
func (r *Replica) TransferLeadership(member string, request *stepped.Request) {
	request.Answer(r.Raft.LeadershipTransferToServer(raft.ServerID(member), raft.ServerAddress(member)).Error())
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
