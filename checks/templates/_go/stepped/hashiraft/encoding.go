package hashiraft

// This file converts the library's calls and entries to JSON that reads well in a trace, and back.

import (
	"reflect"
	"slices"
	"strings"

	"example.com/sim/stepped"
	"github.com/hashicorp/raft"
)

// requests makes an empty request for each type of message that is no reply.
var requests = map[string]func() any{
	"AppendEntries":   func() any { return &raft.AppendEntriesRequest{} },
	"RequestVote":     func() any { return &raft.RequestVoteRequest{} },
	"InstallSnapshot": func() any { return &raft.InstallSnapshotRequest{} },
	"TimeoutNow":      func() any { return &raft.TimeoutNowRequest{} },
}

// A message is a call or a reply. The maps hold those fields of the library's struct that are not zero.
type message struct {
	Type     string                   `json:"type"`
	Numbers  map[string]uint64        `json:"with,omitempty"`
	Flags    []string                 `json:"flags,omitempty"`
	Entries  []entry                  `json:"entries,omitempty"`
	Error    string                   `json:"error,omitempty"`
	ID       int                      `json:"id"`
	Bytes    map[string]stepped.Bytes `json:"bytes,omitempty"`
	Snapshot stepped.Bytes            `json:"snapshot,omitempty"`
}

// encodeMessage adds a request or a response to a message. Reflection finds its fields, which differ
// between the library's versions.
func encodeMessage(body any, m message) *message {
	value := reflect.ValueOf(body).Elem()
	m.Type = strings.TrimSuffix(value.Type().Name(), "Request")
	m.Numbers, m.Bytes = map[string]uint64{}, map[string]stepped.Bytes{}
	for _, field := range fieldsOf(value.Type()) {
		switch value := value.FieldByIndex(field.Index); {
		case value.IsZero():
		case value.CanUint():
			m.Numbers[field.Name] = value.Uint()
		case value.CanInt():
			m.Numbers[field.Name] = uint64(value.Int())
		case value.Kind() == reflect.Bool:
			m.Flags = append(m.Flags, field.Name)
		case field.Name == "Entries":
			m.Entries = encodeEntries(value.Interface().([]*raft.Log))
		default:
			m.Bytes[field.Name] = value.Bytes()
		}
	}
	return &m
}

func (m *message) decodeInto(body any) {
	value := reflect.ValueOf(body).Elem()
	for _, field := range fieldsOf(value.Type()) {
		switch value := value.FieldByIndex(field.Index); {
		case value.CanUint():
			value.SetUint(m.Numbers[field.Name])
		case value.CanInt():
			value.SetInt(int64(m.Numbers[field.Name]))
		case value.Kind() == reflect.Bool:
			value.SetBool(slices.Contains(m.Flags, field.Name))
		case field.Name == "Entries":
			value.Set(reflect.ValueOf(decodeEntries(m.Entries)))
		default:
			value.SetBytes(m.Bytes[field.Name])
		}
	}
}

var fields = map[reflect.Type][]reflect.StructField{}

// fieldsOf lists the fields of a struct, with those of its embedded RPCHeader.
func fieldsOf(body reflect.Type) []reflect.StructField {
	if fields[body] == nil {
		fields[body] = slices.DeleteFunc(reflect.VisibleFields(body), func(field reflect.StructField) bool { return field.Anonymous })
	}
	return fields[body]
}

type entry struct {
	Index uint64        `json:"index"`
	Term  uint64        `json:"term"`
	Type  raft.LogType  `json:"type,omitempty"`
	Data  stepped.Bytes `json:"data,omitempty"`
}

func encodeEntries(logs []*raft.Log) (entries []entry) {
	for _, log := range logs {
		entries = append(entries, entry{log.Index, log.Term, log.Type, log.Data})
	}
	return entries
}

func (e entry) decode() *raft.Log {
	return &raft.Log{Index: e.Index, Term: e.Term, Type: e.Type, Data: e.Data}
}

func decodeEntries(entries []entry) (logs []*raft.Log) {
	for _, e := range entries {
		logs = append(logs, e.decode())
	}
	return logs
}
