package etcdraft

// This file converts the library's protocol buffers to JSON that reads well in a trace, and back.

import (
	"encoding/json"

	"example.com/sim/stepped"
	pb "go.etcd.io/raft/v3/raftpb"
)

type message struct {
	Type       string        `json:"type"`
	Term       uint64        `json:"term,omitempty"`
	Index      uint64        `json:"index,omitempty"`
	LogTerm    uint64        `json:"logTerm,omitempty"`
	Commit     uint64        `json:"commit,omitempty"`
	Reject     bool          `json:"reject,omitempty"`
	RejectHint uint64        `json:"rejectHint,omitempty"`
	From       uint64        `json:"from,omitempty"`
	Context    stepped.Bytes `json:"context,omitempty"`
	Entries    []entry       `json:"entries,omitempty"`
	Snapshot   *snapshot     `json:"snapshot,omitempty"`
}

// encodeMessage keeps From only if the message is forwarded for another node.
func encodeMessage(m *pb.Message, sender uint64) message {
	encoded := message{
		Type:       get[pb.MessageType](&m.Type).String(),
		Term:       get[uint64](&m.Term),
		Index:      get[uint64](&m.Index),
		LogTerm:    get[uint64](&m.LogTerm),
		Commit:     get[uint64](&m.Commit),
		Reject:     get[bool](&m.Reject),
		RejectHint: get[uint64](&m.RejectHint),
		Context:    m.Context,
		Entries:    encodeEntries(m.Entries),
		Snapshot:   encodeSnapshot(&m.Snapshot),
	}
	if from := get[uint64](&m.From); from != sender {
		encoded.From = from
	}
	return encoded
}

func (m *message) decode(sender, to uint64) *pb.Message {
	decoded, kind := &pb.Message{Context: m.Context}, pb.MessageType(pb.MessageType_value[m.Type])
	if m.From == 0 {
		m.From = sender
	}
	set(&decoded.Type, &kind)
	set(&decoded.From, &m.From)
	set(&decoded.To, &to)
	set(&decoded.Term, &m.Term)
	set(&decoded.Index, &m.Index)
	set(&decoded.LogTerm, &m.LogTerm)
	set(&decoded.Commit, &m.Commit)
	set(&decoded.Reject, &m.Reject)
	set(&decoded.RejectHint, &m.RejectHint)
	decoded.Entries = decodeEntries(decoded.Entries, m.Entries)
	if m.Snapshot != nil {
		set(&decoded.Snapshot, m.Snapshot.decode())
	}
	return decoded
}

type entry struct {
	Term  uint64        `json:"term,omitempty"`
	Index uint64        `json:"index,omitempty"`
	Type  pb.EntryType  `json:"type,omitempty"`
	Data  stepped.Bytes `json:"data,omitempty"`
}

func (e entry) isChange() bool {
	return e.Type != pb.EntryNormal
}

func encodeEntries[Entry any](entries []Entry) (encoded []entry) {
	for i := range entries {
		e := deref[pb.Entry](&entries[i])
		encoded = append(encoded, entry{get[uint64](&e.Term), get[uint64](&e.Index), get[pb.EntryType](&e.Type), e.Data})
	}
	return encoded
}

// decodeEntries appends to a list of the library's entries.
func decodeEntries[Entry any](list []Entry, entries []entry) []Entry {
	for i := range entries {
		e := &entries[i]
		decoded := &pb.Entry{Data: e.Data}
		set(&decoded.Term, &e.Term)
		set(&decoded.Index, &e.Index)
		set(&decoded.Type, &e.Type)
		list = append(list, as[Entry](decoded))
	}
	return list
}

type hardState struct {
	Term   uint64 `json:"term"`
	Vote   uint64 `json:"vote"`
	Commit uint64 `json:"commit"`
}

func hardStateOf[Field any](field *Field) hardState {
	state := deref[pb.HardState](field)
	return hardState{get[uint64](&state.Term), get[uint64](&state.Vote), get[uint64](&state.Commit)}
}

func (h hardState) decode() *pb.HardState {
	decoded := &pb.HardState{}
	set(&decoded.Term, &h.Term)
	set(&decoded.Vote, &h.Vote)
	set(&decoded.Commit, &h.Commit)
	return decoded
}

type snapshot struct {
	Index    uint64        `json:"index"`
	Term     uint64        `json:"term"`
	Members  *pb.ConfState `json:"members"`
	Removed  []uint64      `json:"removed,omitempty"`
	Commands []string      `json:"commands"`
	Machine  stepped.Bytes `json:"machine"`
}

// encodeSnapshot returns nil for an empty snapshot.
func encodeSnapshot[Field any](field *Field) *snapshot {
	s := deref[pb.Snapshot](field)
	if len(s.Data) == 0 {
		return nil
	}
	encoded, metadata := &snapshot{}, deref[pb.SnapshotMetadata](&s.Metadata)
	stepped.Message(s.Data).Decode(encoded)
	encoded.Term = get[uint64](&metadata.Term)
	return encoded
}

func (s *snapshot) data() []byte {
	data, err := json.Marshal(s)
	must(err)
	return data
}

func (s *snapshot) decode() *pb.Snapshot {
	decoded, metadata := &pb.Snapshot{Data: s.data()}, &pb.SnapshotMetadata{}
	set(&metadata.Index, &s.Index)
	set(&metadata.Term, &s.Term)
	set(&metadata.ConfState, s.Members)
	set(&decoded.Metadata, metadata)
	return decoded
}
