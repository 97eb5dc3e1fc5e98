// Package stepped runs the nodes of a replicated log in the simulator of Strategos.
//
// Call [Run] from main, or from the function TestStepped of a _test.go file. The simulator then
// decides when each node gets a message, a tick or a request, and when it crashes.
// The guide is docs/code/testing-go.md in the package strategos.
package stepped

// A Replica is one node of the code under test, from a start to the next crash. The test uses each
// further interface of this file that the replica implements.
//
// If the world has `goroutines: true`, each call runs in a goroutine of its own, and may block.
// Otherwise no call may block.
type Replica interface {
	Receive(from string, message Message)
	// Status is called after every step, and must only read.
	Status() Status
}

// Status is a node's view of the election and of the configuration.
type Status struct {
	Term     uint64 `json:"term"`
	IsLeader bool   `json:"is_leader"`
	VotedFor string `json:"voted_for,omitempty"`
	// Voters is nil if it is unknown. In a joint configuration, it has both halves.
	Voters   []string `json:"voters,omitzero"`
	Learners []string `json:"learners,omitzero"`
}

// A Ticker gets a tick ten times in an election timeout, or at the time of [Node.TickAt].
type Ticker interface {
	Tick()
}

// A Proposer takes commands, such as "c7". Applying a command also acknowledges it.
type Proposer interface {
	Propose(command string, request *Request)
}

// A Reader performs linearizable reads. [Request.OK] returns the commands applied by then.
type Reader interface {
	Read(request *Request)
}

// A Compactor takes a snapshot with [Node.Snapshot], and discards its log up to there.
type Compactor interface {
	Compact(request *Request)
}

// A MemberAdder adds a voter, or promotes a learner. Like every change of the configuration, that
// is confirmed by [Request.OK] once it is committed.
type MemberAdder interface {
	AddMember(member string, request *Request)
}

// A MemberRemover removes a voter or a learner.
type MemberRemover interface {
	RemoveMember(member string, request *Request)
}

// A LearnerAdder adds a member that receives the log, but does not vote.
type LearnerAdder interface {
	AddLearner(member string, request *Request)
}

// A MemberChanger adds and removes several voters in one joint change.
type MemberChanger interface {
	ChangeMembers(added, removed []string, request *Request)
}

// A LeadershipTransferrer hands its leadership to another node, which may be down or no voter.
type LeadershipTransferrer interface {
	TransferLeadership(member string, request *Request)
}
