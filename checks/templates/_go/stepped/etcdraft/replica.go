// Package etcdraft runs the RawNode of go.etcd.io/raft, and your state machine, under package
// stepped. It works with the versions 3.4 to 3.7, and needs no goroutines.
package etcdraft

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"reflect"
	"slices"
	"strconv"

	"example.com/sim/stepped"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A StateMachine is your application. Each start of a node gets a new, empty one.
type StateMachine interface {
	// Encode turns a command of the test, such as "c7", into an operation of your application.
	Encode(command string) []byte
	Apply(operation []byte)
	Snapshot() []byte
	Restore(snapshot []byte)
	// State describes the whole state. It must be equal on all nodes that have applied the same log.
	State() string
}

// A Replica offers all operations of package stepped. Embed it to replace one with your own.
type Replica struct {
	// Raw is the library's node. After you call it, call Process.
	Raw *raft.RawNode

	node    *stepped.Node
	machine StateMachine
	config  raft.Config
	store   *store
	clock   clock
	// isWriting is true from a Ready to its Advance.
	isWriting bool
	applied   uint64
	members   *pb.ConfState
	status    stepped.Status

	// waiting has the requests that are not answered, by their commands or ids.
	waiting map[string]*stepped.Request
	// reads have got their index, but it is not applied yet.
	reads []raft.ReadState
	// jointChange is the id of the change that has begun the joint configuration.
	jointChange string
	// removed has the nodes that a change has removed, whose ids must never be used again.
	removed []uint64
	// isChanging is true while the Ready in progress has a committed change of the configuration.
	isChanging bool
	// isRestoring is true from the arrival of a snapshot until the library has no more work ready.
	isRestoring bool
	transport   transport
}

// Start starts a node with the library's defaults, or where it has none, with the example of its README.
// If configure is not nil, it may change those settings.
func Start(node *stepped.Node, machine StateMachine, configure func(*raft.Config)) *Replica {
	r := &Replica{node: node, machine: machine, store: openStore(node), waiting: map[string]*stepped.Request{}}
	r.transport = transport{node: node}
	r.config = raft.Config{
		ID:              numberOf(node.ID),
		Storage:         r.store,
		ElectionTick:    10,
		HeartbeatTick:   1,
		MaxSizePerMsg:   4096,
		MaxInflightMsgs: 256,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	if configure != nil {
		configure(&r.config)
	}

	r.restore(r.store.snapshot())
	r.config.Applied = r.applied
	raw, err := raft.NewRawNode(&r.config)
	must(err)
	r.Raw, r.clock = raw, newClock(node, raw, &r.config)
	if r.store.isEmpty() && len(node.Peers) < len(node.Members) {
		var peers []raft.Peer
		for _, member := range node.Members {
			peers = append(peers, raft.Peer{ID: numberOf(member), Context: change{text: part("v", member)}.context()})
		}
		must(r.Raw.Bootstrap(peers))
	}
	r.Process()
	return r
}

// Receive implements stepped.Replica.
func (r *Replica) Receive(from string, text stepped.Message) {
	var m message
	text.Decode(&m)
	// A snapshot replaces the library's configuration at once. A change that the Ready in progress has
	// committed would then be applied to that later configuration. So the snapshot counts as lost.
	if m.Snapshot != nil && r.isChanging {
		r.node.Assume("no snapshot arrives between a Ready and its ApplyConfChange, since the glue drops it")
		return
	}

	if m.Type == "MsgTimeoutNow" && r.defersElection() {
		return
	}
	r.isRestoring = r.isRestoring || m.Snapshot != nil

	r.clock.catchUp()
	if r.transport.receive(r.Raw, numberOf(from), &m) {
		if err := pass(r.Raw.Step, m.decode(numberOf(from), r.config.ID)); err != nil {
			fmt.Printf("Step of %s from %s: %v\n", m.Type, from, err)
		}
	}
	r.Process()
}

// Status implements stepped.Replica.
func (r *Replica) Status() stepped.Status {
	status := r.Raw.BasicStatus()
	state := hardStateOf(&status.HardState)
	r.status.Term, r.status.IsLeader, r.status.VotedFor = state.Term, status.RaftState == raft.StateLeader, ""
	if state.Vote != raft.None {
		r.status.VotedFor = nameOf(state.Vote)
	}
	return r.status
}

// Tick implements stepped.Ticker.
func (r *Replica) Tick() {
	if r.defersElection() {
		r.node.TickAt(r.node.Now() + r.clock.period())
		return
	}
	r.clock.tick()
	r.transport.reportFailures(r.Raw)
	r.Process()
}

// defersElection avoids a panic of version 3.4, which campaigns before it has stored a snapshot.
func (r *Replica) defersElection() bool {
	if !r.isRestoring || reflect.TypeOf(r.config).PkgPath() != "go.etcd.io/etcd/raft" {
		return false
	}
	r.node.Assume("no election begins while a node stores a snapshot, since version 3.4 of the library then panics")
	return true
}

// Propose implements stepped.Proposer. An entry holds the command, a space, and your operation.
func (r *Replica) Propose(command string, request *stepped.Request) {
	r.clock.catchUp()
	r.waiting[command] = request
	if err := r.Raw.Propose(append([]byte(command+" "), r.machine.Encode(command)...)); err != nil {
		request.Answer(err)
	}
	r.Process()
}

// Read implements stepped.Reader with ReadIndex.
func (r *Replica) Read(request *stepped.Request) {
	r.clock.catchUp()
	r.Raw.ReadIndex([]byte(r.await(request)))
	r.Process()
}

// Compact implements stepped.Compactor.
func (r *Replica) Compact(request *stepped.Request) {
	if r.applied == 0 {
		request.Refuse()
	} else {
		r.store.compact(r.snapshot(r.node.Snapshot()), request.OK)
	}
}

// TransferLeadership implements stepped.LeadershipTransferrer.
func (r *Replica) TransferLeadership(member string, request *stepped.Request) {
	r.clock.catchUp()
	r.Raw.TransferLeader(numberOf(member))
	r.Process()
	request.OK()
}

// await returns an id for a request, which also differs from those of the node's earlier starts.
func (r *Replica) await(request *stepped.Request) string {
	id := fmt.Sprintf("%s-%x", r.node.ID, r.node.Rand.Uint32())
	r.waiting[id] = request
	return id
}

func (r *Replica) answer(id string, err error) {
	if request, ok := r.waiting[id]; ok {
		delete(r.waiting, id)
		request.Answer(err)
	}
}

// Process does the work that the library has ready. While a write is slow, the library still gets
// messages and ticks, as it does under raft.Node.
func (r *Replica) Process() {
	for !r.isWriting && r.Raw.HasReady() {
		ready := r.Raw.Ready()
		r.isWriting = true
		r.isChanging = slices.ContainsFunc(encodeEntries(ready.CommittedEntries), entry.isChange)
		if r.store.save(&ready, func() { r.clock.catchUp(); r.finish(&ready); r.Process() }) {
			r.finish(&ready)
		}
	}
	r.isRestoring = r.isRestoring && r.isWriting
	r.clock.schedule()
}

// finish handles a Ready whose entries and hard state are durable.
func (r *Replica) finish(ready *raft.Ready) {
	for i := range ready.Messages {
		m := deref[pb.Message](&ready.Messages[i])
		r.transport.send(get[uint64](&m.To), encodeMessage(m, r.config.ID))
	}

	if snapshot := encodeSnapshot(&ready.Snapshot); snapshot != nil {
		r.restore(snapshot)
	}
	for _, entry := range encodeEntries(ready.CommittedEntries) {
		r.apply(entry)
	}
	r.reads = append(r.reads, ready.ReadStates...)
	for len(r.reads) > 0 && r.reads[0].Index <= r.applied {
		r.answer(string(r.reads[0].RequestCtx), nil)
		r.reads = r.reads[1:]
	}

	r.Raw.Advance(*ready)
	r.isWriting, r.isChanging = false, false
}

func (r *Replica) apply(e entry) {
	r.applied = e.Index
	if e.isChange() {
		r.applyChange(changeIn(e.Data))
	} else if command, operation, ok := bytes.Cut(e.Data, []byte(" ")); ok {
		r.node.Apply(string(command))
		r.machine.Apply(operation)
		r.node.ReportState(r.machine.State())
		r.answer(string(command), nil)
	}
}

func (r *Replica) snapshot(commands []string) *snapshot {
	return &snapshot{Index: r.applied, Members: r.members, Removed: r.removed, Commands: commands, Machine: r.machine.Snapshot()}
}

func (r *Replica) restore(s *snapshot) {
	if s == nil {
		return
	}
	r.applied, r.removed = s.Index, s.Removed
	r.setMembers(s.Members)
	r.node.Restore(s.Commands)
	r.machine.Restore(s.Machine)
	r.node.ReportState(r.machine.State())
}

func numberOf(id string) uint64 {
	number, err := strconv.ParseUint(id[1:], 10, 64)
	must(err)
	return number
}

func nameOf(number uint64) string {
	return "n" + strconv.FormatUint(number, 10)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
