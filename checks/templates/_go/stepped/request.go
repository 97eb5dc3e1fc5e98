package stepped

import (
	"fmt"
	"reflect"
	"slices"
)

// An Operation is a kind of request.
type Operation string

// The operations that a replica may offer.
const (
	Propose            Operation = "propose"
	Read               Operation = "read"
	Compact            Operation = "compact"
	AddMember          Operation = "add_member"
	RemoveMember       Operation = "remove_member"
	AddLearner         Operation = "add_learner"
	ChangeMembers      Operation = "change_members"
	TransferLeadership Operation = "transfer_leadership"
)

// A Request comes from a client. It may be answered in any later step of its node, or never.
type Request struct {
	node      *Node
	operation Operation
	id        int
}

// OK reports success. A read returns the commands that the node has applied by now.
func (r *Request) OK() {
	if r.operation == Read {
		r.Return(r.node.applied)
	} else {
		r.node.tell(string(r.operation)+"_ok", fields{"in_reply_to": r.id})
	}
}

// Return answers a read with the commands that the code under test has read itself.
func (r *Request) Return(commands []string) {
	r.node.tell("read_ok", fields{"in_reply_to": r.id, "value": append([]string{}, commands...)})
}

// Refuse reports a failure. The request may still take effect.
func (r *Request) Refuse() {
	r.node.tell("error", fields{"in_reply_to": r.id})
}

// Answer calls OK if err is nil, and otherwise refuses the request with a text for the trace.
func (r *Request) Answer(err error) {
	if err != nil {
		r.node.tell("error", fields{"in_reply_to": r.id, "text": withoutAddresses(err.Error())})
	} else {
		r.OK()
	}
}

func (r *Request) perform(replica Replica, o *order) {
	switch r.operation {
	case Propose:
		replica.(Proposer).Propose(o.Command, r)
	case Read:
		replica.(Reader).Read(r)
	case Compact:
		replica.(Compactor).Compact(r)
	case AddMember:
		replica.(MemberAdder).AddMember(o.Member, r)
	case RemoveMember:
		replica.(MemberRemover).RemoveMember(o.Member, r)
	case AddLearner:
		replica.(LearnerAdder).AddLearner(o.Member, r)
	case ChangeMembers:
		replica.(MemberChanger).ChangeMembers(o.Added, o.Removed, r)
	case TransferLeadership:
		replica.(LeadershipTransferrer).TransferLeadership(o.Member, r)
	}
}

// offeredBy lists the operations of a replica, without those that are disabled.
func offeredBy(replica Replica, disabled []Operation) []Operation {
	offered := []Operation{}
	offer := func(operation Operation, isImplemented bool) {
		if isImplemented && !slices.Contains(disabled, operation) {
			offered = append(offered, operation)
		}
	}
	offer(Propose, implements[Proposer](replica))
	offer(Read, implements[Reader](replica))
	offer(Compact, implements[Compactor](replica))
	offer(AddMember, implements[MemberAdder](replica))
	offer(RemoveMember, implements[MemberRemover](replica))
	offer(AddLearner, implements[LearnerAdder](replica))
	offer(ChangeMembers, implements[MemberChanger](replica))
	offer(TransferLeadership, implements[LeadershipTransferrer](replica))
	return offered
}

// implements reports whether a replica has the method of an interface. It ends the test if the
// method has another signature, since that operation would go untested.
func implements[Interface any](replica Replica) bool {
	if _, ok := replica.(Interface); ok {
		return true
	}
	expected := reflect.TypeOf((*Interface)(nil)).Elem().Method(0)
	if _, ok := reflect.TypeOf(replica).MethodByName(expected.Name); ok {
		reject(fmt.Sprintf("the method %s of %T must be a %v", expected.Name, replica, expected.Type))
	}
	if _, ok := reflect.PointerTo(reflect.TypeOf(replica)).MethodByName(expected.Name); ok {
		reject(fmt.Sprintf("the method %s has a pointer receiver, so the start function must return a *%T", expected.Name, replica))
	}
	return false
}
