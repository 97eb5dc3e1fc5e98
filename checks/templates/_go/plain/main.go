// This program is a small Raft (Ongaro and Ousterhout, 2014) with snapshots. It stands in for yours.
package main

import (
	"slices"
	"time"

	"example.com/sim/stepped"
)

func main() {
	stepped.Run(start)
}

type role int

const (
	follower role = iota
	candidate
	leader
)

// An entry without a command is a no-op.
type entry struct {
	Term    uint64 `json:"term"`
	Command string `json:"command,omitempty"`
}

type vote struct {
	Term uint64 `json:"term"`
	For  string `json:"for"`
}

// A log begins with the last entry of its snapshot, which has the index Base.
type log struct {
	Base     int      `json:"base"`
	Snapshot []string `json:"snapshot"`
	Entries  []entry  `json:"entries"`
}

type message struct {
	Type     string   `json:"type"`
	Term     uint64   `json:"term"`
	Index    int      `json:"index,omitempty"`
	LogTerm  uint64   `json:"logTerm,omitempty"`
	Entries  []entry  `json:"entries,omitempty"`
	Commit   int      `json:"commit,omitempty"`
	Commands []string `json:"commands,omitempty"`
}

type position struct {
	index int
	term  uint64
}

type raft struct {
	node        *stepped.Node
	vote        vote
	log         log
	commit      int
	role        role
	votes       map[string]bool
	next, match map[string]int
	// waiting has the clients' requests, by the positions of their entries.
	waiting map[position]*stepped.Request
}

func start(node *stepped.Node) *raft {
	r := &raft{node: node, log: log{Entries: []entry{{}}}, waiting: map[position]*stepped.Request{}}
	node.Load("vote", &r.vote)
	node.Load("log", &r.log)
	if r.commit = r.log.Base; r.commit > 0 {
		node.Restore(r.log.Snapshot)
	}
	r.resetElectionTimer()
	return r
}

// The test calls these six methods.

func (r *raft) Status() stepped.Status {
	return stepped.Status{Term: r.vote.Term, IsLeader: r.role == leader, VotedFor: r.vote.For}
}

func (r *raft) Tick() {
	if r.role == leader {
		r.broadcast()
		return
	}
	r.role, r.votes = candidate, map[string]bool{}
	r.saveVote(r.vote.Term+1, r.node.ID)
	r.resetElectionTimer()
	for _, peer := range r.node.Peers {
		r.send(peer, message{Type: "request_vote", Index: r.lastIndex(), LogTerm: r.termAt(r.lastIndex())})
	}
	r.onVote(r.node.ID)
}

func (r *raft) Receive(from string, text stepped.Message) {
	var m message
	text.Decode(&m)
	if m.Term > r.vote.Term {
		if r.role == leader {
			r.resetElectionTimer()
		}
		r.role = follower
		r.saveVote(m.Term, "")
	}
	if m.Term < r.vote.Term {
		return
	}

	switch m.Type {
	case "request_vote":
		r.onRequestVote(from, m)
	case "vote":
		r.onVote(from)
	case "append":
		r.onAppend(from, m)
	case "snapshot":
		r.onSnapshot(from, m)
	case "accepted":
		r.onAccepted(from, m)
	case "rejected":
		r.onRejected(from, m)
	}
}

func (r *raft) Propose(command string, request *stepped.Request) {
	if r.role != leader {
		request.Refuse()
		return
	}
	r.waiting[position{r.lastIndex() + 1, r.vote.Term}] = request
	r.append(command)
}

func (r *raft) Read(request *stepped.Request) {
	r.Propose("", request)
}

func (r *raft) Compact(request *stepped.Request) {
	r.log = log{r.commit, r.node.Snapshot(), r.log.Entries[r.commit-r.log.Base:]}
	r.node.Write("log", r.log)
	request.OK()
}

// Elections

func (r *raft) resetElectionTimer() {
	timeout := r.node.ElectionTimeout
	r.node.TickAt(r.node.Now() + timeout + time.Duration(r.node.Rand.Int63n(int64(timeout))))
}

func (r *raft) onRequestVote(from string, m message) {
	lastTerm := r.termAt(r.lastIndex())
	isUpToDate := m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= r.lastIndex()
	if (r.vote.For == "" || r.vote.For == from) && isUpToDate {
		r.saveVote(r.vote.Term, from)
		r.resetElectionTimer()
		r.send(from, message{Type: "vote"})
	}
}

func (r *raft) onVote(from string) {
	if r.role != candidate {
		return
	}
	if r.votes[from] = true; 2*len(r.votes) > len(r.node.Members) {
		r.role, r.next, r.match = leader, map[string]int{}, map[string]int{}
		for _, peer := range r.node.Peers {
			r.next[peer] = r.lastIndex() + 1
		}
		r.append("")
	}
}

// The leader

func (r *raft) append(command string) {
	r.log.Entries = append(r.log.Entries, entry{r.vote.Term, command})
	r.node.Write("log", r.log)
	r.advanceCommit()
	r.broadcast()
}

func (r *raft) broadcast() {
	r.node.TickAt(r.node.Now() + r.node.ElectionTimeout/2)
	for _, peer := range r.node.Peers {
		r.replicate(peer)
	}
}

func (r *raft) replicate(peer string) {
	if index, base := r.next[peer]-1, r.log.Base; index < base {
		r.send(peer, message{Type: "snapshot", Index: base, LogTerm: r.termAt(base), Commands: r.log.Snapshot})
	} else {
		r.send(peer, message{Type: "append", Index: index, LogTerm: r.termAt(index), Entries: r.log.Entries[index-base+1:], Commit: r.commit})
	}
}

func (r *raft) onAccepted(from string, m message) {
	if r.role == leader {
		r.match[from] = max(r.match[from], m.Index)
		r.next[from] = r.match[from] + 1
		r.advanceCommit()
	}
}

func (r *raft) onRejected(from string, m message) {
	if r.role == leader {
		r.next[from] = min(r.next[from], m.Commit+1)
		r.replicate(from)
	}
}

func (r *raft) advanceCommit() {
	stored := []int{r.lastIndex()}
	for _, peer := range r.node.Peers {
		stored = append(stored, r.match[peer])
	}
	slices.Sort(stored)
	// To see a violation, delete the /2: the leader then commits without a majority.
	if index := stored[(len(stored)-1)/2]; r.termAt(index) == r.vote.Term {
		r.applyUpTo(index)
	}
}

// The follower

func (r *raft) onAppend(from string, m message) {
	r.role = follower
	r.resetElectionTimer()
	index := m.Index
	if index > r.log.Base && r.termAt(index) != m.LogTerm {
		r.send(from, message{Type: "rejected", Commit: r.commit})
		return
	}

	hasChanged := false
	for _, e := range m.Entries {
		if index++; index > r.log.Base && r.termAt(index) != e.Term {
			r.log.Entries, hasChanged = append(r.log.Entries[:index-r.log.Base], e), true
		}
	}
	if hasChanged {
		r.node.Write("log", r.log)
	}
	r.applyUpTo(min(m.Commit, index))
	r.send(from, message{Type: "accepted", Index: index})
}

func (r *raft) onSnapshot(from string, m message) {
	r.role = follower
	r.resetElectionTimer()
	if m.Index > r.commit && r.termAt(m.Index) != m.LogTerm {
		r.log, r.commit = log{m.Index, m.Commands, []entry{{Term: m.LogTerm}}}, m.Index
		r.node.Write("log", r.log)
		r.node.Restore(m.Commands)
	}
	r.send(from, message{Type: "accepted", Index: m.Index})
}

// The log and the storage

func (r *raft) applyUpTo(index int) {
	for r.commit < index {
		r.commit++
		e := r.log.Entries[r.commit-r.log.Base]
		if e.Command != "" {
			r.node.Apply(e.Command)
		}
		if request, ok := r.waiting[position{r.commit, e.Term}]; ok {
			request.OK()
		}
	}
}

func (r *raft) lastIndex() int {
	return r.log.Base + len(r.log.Entries) - 1
}

// termAt returns 0 for an index that the log does not have.
func (r *raft) termAt(index int) uint64 {
	if index < r.log.Base || index > r.lastIndex() {
		return 0
	}
	return r.log.Entries[index-r.log.Base].Term
}

func (r *raft) saveVote(term uint64, votedFor string) {
	r.vote = vote{term, votedFor}
	r.node.Write("vote", r.vote)
}

func (r *raft) send(to string, m message) {
	m.Term = r.vote.Term
	r.node.Send(to, m)
}
