package etcdraft

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"example.com/sim/stepped"
	pb "go.etcd.io/raft/v3/raftpb"
)

// AddMember implements stepped.MemberAdder.
func (r *Replica) AddMember(member string, request *stepped.Request) {
	r.proposeChange(request, part("v", member))
}

// RemoveMember implements stepped.MemberRemover.
func (r *Replica) RemoveMember(member string, request *stepped.Request) {
	r.proposeChange(request, part("r", member))
}

// AddLearner implements stepped.LearnerAdder.
func (r *Replica) AddLearner(member string, request *stepped.Request) {
	r.proposeChange(request, part("l", member))
}

// ChangeMembers implements stepped.MemberChanger.
func (r *Replica) ChangeMembers(added, removed []string, request *stepped.Request) {
	var parts []string
	for _, member := range added {
		parts = append(parts, part("v", member))
	}
	for _, member := range removed {
		parts = append(parts, part("r", member))
	}
	r.proposeChange(request, parts...)
}

// part writes one step of a change in the notation of pb.ConfChangesFromString, such as "v4".
func part(kind, member string) string {
	return kind + member[1:]
}

// A change of the configuration is also written in its own Context, and is read back from there.
// The library's versions share no function that decodes an entry.
type change struct{ text, id string }

var contextPattern = regexp.MustCompile(`\(([vlr0-9 ]+)\)\((\S*)\)`)

func (c change) context() []byte {
	return []byte("(" + c.text + ")(" + c.id + ")")
}

// changeIn returns an empty change for the entry with which the library leaves a joint configuration.
func changeIn(data []byte) change {
	if match := contextPattern.FindSubmatch(data); match != nil {
		return change{string(match[1]), string(match[2])}
	}
	return change{}
}

func (c change) decode() *pb.ConfChangeV2 {
	if c.text == "" {
		return &pb.ConfChangeV2{}
	}
	changes, err := pb.ConfChangesFromString(c.text)
	must(err)
	return &pb.ConfChangeV2{Changes: changes, Context: c.context()}
}

var (
	errNoLeader = errors.New("only a leader proposes a change")
	errReusedID = errors.New("the id of a removed node must not be used again")
)

func (r *Replica) proposeChange(request *stepped.Request, parts ...string) {
	r.clock.catchUp()
	if !r.Status().IsLeader {
		// The network could repeat a forwarded change after a later one.
		r.node.Assume("no follower forwards a change of the configuration")
		request.Answer(errNoLeader)
	} else if err := r.Raw.ProposeConfChange(change{strings.Join(parts, " "), r.await(request)}.decode()); err != nil {
		request.Answer(err)
	}
	r.Process()
}

// reusesID reports whether a change adds a removed node again, which the library's documentation forbids.
func (r *Replica) reusesID(c change) bool {
	return slices.ContainsFunc(strings.Fields(c.text), func(part string) bool {
		return part[0] != 'r' && slices.Contains(r.removed, numberOf(part))
	})
}

// applyChange decides whether to reject a change only now, so that all nodes decide alike.
func (r *Replica) applyChange(c change) {
	if r.reusesID(c) {
		r.node.Assume("no removed node is added again, which the library forbids")
		r.answer(c.id, errReusedID)
		return
	}
	for _, part := range strings.Fields(c.text) {
		if part[0] == 'r' {
			r.removed = append(r.removed, numberOf(part))
		}
	}

	r.setMembers(r.Raw.ApplyConfChange(c.decode()))
	// A new member refuses a snapshot whose configuration does not name it.
	r.store.offer(r.snapshot(r.node.Applied()))

	switch {
	case len(r.members.VotersOutgoing) > 0:
		r.jointChange = c.id
	case c.text == "":
		r.answer(r.jointChange, nil)
	default:
		r.answer(c.id, nil)
	}
}

func (r *Replica) setMembers(members *pb.ConfState) {
	r.members = members
	r.status.Voters, r.status.Learners = namesOf(members.Voters, members.VotersOutgoing), namesOf(members.Learners)
}

func namesOf(lists ...[]uint64) []string {
	names := []string{}
	for _, list := range lists {
		for _, number := range list {
			names = append(names, nameOf(number))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
