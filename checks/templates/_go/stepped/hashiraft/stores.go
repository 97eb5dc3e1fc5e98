package hashiraft

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync"

	"example.com/sim/stepped"
	"github.com/hashicorp/raft"
)

// A disk is shared by the three stores of a node.
type disk struct {
	node *stepped.Node
	// Writes are dropped while the node starts, which must take only one step. Each start repeats the
	// bootstrap in memory, and raft.NewRaft only writes the term that it has just read.
	hasStarted bool
}

func (d *disk) write(key string, value any) error {
	if !d.hasStarted {
		return nil
	}
	return d.node.SlowWrite(key, value)
}

// A stableStore keeps its values under keys such as "stable/CurrentTerm".
type stableStore struct {
	*disk
	values map[string]stepped.Bytes
}

func newStableStore(disk *disk) *stableStore {
	return &stableStore{disk, map[string]stepped.Bytes{}}
}

func (s *stableStore) load() {
	for _, key := range keysBelow(s.node, "stable/") {
		var value stepped.Bytes
		s.node.Load("stable/"+key, &value)
		s.values[key] = value
	}
}

func (s *stableStore) Set(key, value []byte) error {
	err := s.write("stable/"+string(key), stepped.Bytes(value))
	if err == nil {
		s.values[string(key)] = slices.Clone(value)
	}
	return err
}

func (s *stableStore) Get(key []byte) ([]byte, error) {
	if value, ok := s.values[string(key)]; ok {
		return value, nil
	}
	return nil, errors.New("not found") // The library compares this text.
}

func (s *stableStore) SetUint64(key []byte, value uint64) error {
	return s.Set(key, strconv.AppendUint(nil, value, 10))
}

func (s *stableStore) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(value), 10, 64)
}

// election returns the stored term, and the vote in it. Older versions have no method for either.
func (s *stableStore) election() (term uint64, votedFor string) {
	term, _ = s.GetUint64([]byte("CurrentTerm"))
	if voteTerm, _ := s.GetUint64([]byte("LastVoteTerm")); voteTerm == term {
		votedFor = string(s.values["LastVoteCand"])
	}
	return term, votedFor
}

// A logStore writes each call as one record, under the keys "log/0", "log/1" and so on.
type logStore struct {
	*disk
	isMonotonic bool
	// writing admits one write at a time, as a database's transactions do.
	writing sync.Mutex
	records int
	entries map[uint64]entry
}

type logRecord struct {
	Store  []entry  `json:"store,omitempty"`
	Delete []uint64 `json:"delete,omitempty"`
}

func newLogStore(disk *disk, isMonotonic bool) *logStore {
	return &logStore{disk: disk, isMonotonic: isMonotonic, entries: map[uint64]entry{}}
}

func (s *logStore) load() {
	s.records = 0
	for next := (logRecord{}); s.node.Load(s.nextKey(), &next); next = (logRecord{}) {
		s.add(next)
	}
}

func (s *logStore) nextKey() string {
	return "log/" + strconv.Itoa(s.records)
}

func (s *logStore) commit(next logRecord) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	err := s.write(s.nextKey(), next)
	if err == nil {
		s.add(next)
	}
	return err
}

func (s *logStore) add(next logRecord) {
	s.records++
	for _, e := range next.Store {
		s.entries[e.Index] = e
	}
	if next.Delete != nil {
		maps.DeleteFunc(s.entries, func(index uint64, _ entry) bool { return next.Delete[0] <= index && index <= next.Delete[1] })
	}
}

func (s *logStore) IsMonotonic() bool {
	return s.isMonotonic
}

func (s *logStore) FirstIndex() (first uint64, err error) {
	for index := range s.entries {
		if first == 0 || index < first {
			first = index
		}
	}
	return first, nil
}

func (s *logStore) LastIndex() (last uint64, err error) {
	for index := range s.entries {
		last = max(last, index)
	}
	return last, nil
}

func (s *logStore) GetLog(index uint64, into *raft.Log) error {
	e, ok := s.entries[index]
	if !ok {
		return raft.ErrLogNotFound
	}
	*into = *e.decode()
	return nil
}

func (s *logStore) StoreLog(log *raft.Log) error {
	return s.StoreLogs([]*raft.Log{log})
}

func (s *logStore) StoreLogs(logs []*raft.Log) error {
	return s.commit(logRecord{Store: encodeEntries(logs)})
}

func (s *logStore) DeleteRange(first, last uint64) error {
	return s.commit(logRecord{Delete: []uint64{first, last}})
}
