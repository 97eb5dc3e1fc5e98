package hashiraft

import (
	"bytes"
	"errors"
	"io"
	"time"

	"example.com/sim/stepped"
	"github.com/hashicorp/raft"
)

// A transport carries the library's calls and their replies as the messages of package stepped.
type transport struct {
	node             *stepped.Node
	consumer         chan raft.RPC
	onHeartbeat      func(raft.RPC)
	queuesHeartbeats bool
	// lastID starts at a random number, so that no reply to an earlier start fits a call of this one.
	lastID  int
	replies map[int]chan *message
}

func newTransport(node *stepped.Node, queuesHeartbeats bool) *transport {
	return &transport{
		node:             node,
		consumer:         make(chan raft.RPC),
		queuesHeartbeats: queuesHeartbeats,
		lastID:           node.Rand.Intn(1e9),
		replies:          map[int]chan *message{},
	}
}

func (t *transport) Consumer() <-chan raft.RPC     { return t.consumer }
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.node.ID) }

func (t *transport) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(address)
}

func (t *transport) DecodePeer(address []byte) raft.ServerAddress {
	return raft.ServerAddress(address)
}

func (t *transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	if !t.queuesHeartbeats {
		t.onHeartbeat = handler
	}
}

func (t *transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) error {
	return t.begin(to, request, nil)(reply)
}

func (t *transport) RequestVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	return t.begin(to, request, nil)(reply)
}

func (t *transport) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, request *raft.TimeoutNowRequest, reply *raft.TimeoutNowResponse) error {
	return t.begin(to, request, nil)(reply)
}

func (t *transport) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress, request *raft.InstallSnapshotRequest, reply *raft.InstallSnapshotResponse, source io.Reader) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	return t.begin(to, request, data)(reply)
}

// begin sends a call. The returned function waits for the reply, for up to an election timeout.
func (t *transport) begin(to raft.ServerAddress, request any, snapshot []byte) func(reply any) error {
	t.lastID++
	id, answer, deadline := t.lastID, make(chan *message, 1), time.After(t.node.ElectionTimeout)
	t.replies[id] = answer
	t.node.Send(string(to), encodeMessage(request, message{ID: id, Snapshot: snapshot}))

	return func(reply any) error {
		defer delete(t.replies, id)
		select {
		case m := <-answer:
			if m.Error != "" {
				return errors.New(m.Error)
			}
			m.decodeInto(reply)
			return nil
		case <-deadline:
			return errors.New("the call has timed out")
		}
	}
}

func (t *transport) receive(from string, text stepped.Message) {
	m := &message{}
	text.Decode(m)
	if newRequest, isRequest := requests[m.Type]; isRequest {
		t.serve(from, m, newRequest())
	} else if answer, ok := t.replies[m.ID]; ok {
		delete(t.replies, m.ID)
		answer <- m
	}
}

func (t *transport) serve(from string, m *message, request any) {
	m.decodeInto(request)
	answer := make(chan raft.RPCResponse, 1)
	call := raft.RPC{Command: request, Reader: bytes.NewReader(m.Snapshot), RespChan: answer}
	if t.onHeartbeat != nil && isHeartbeat(request) {
		t.onHeartbeat(call)
	} else {
		t.consumer <- call
	}

	if reply := <-answer; reply.Error != nil {
		t.node.Send(from, message{Type: "Error", ID: m.ID, Error: reply.Error.Error()})
	} else {
		t.node.Send(from, encodeMessage(reply.Response, message{ID: m.ID}))
	}
}

// isHeartbeat has the same test as the library's NetworkTransport.
func isHeartbeat(request any) bool {
	a, ok := request.(*raft.AppendEntriesRequest)
	return ok && a.Term != 0 && a.PrevLogEntry == 0 && a.PrevLogTerm == 0 && len(a.Entries) == 0 && a.LeaderCommitIndex == 0
}
