package hashiraft

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.com/sim/stepped"
	"github.com/hashicorp/raft"
)

const retainedSnapshots = 2

// A snapshotStore keeps its snapshots under keys such as "snapshot/2-17-5300". Like the library's
// FileSnapshotStore, it orders them by term, by index and by time.
type snapshotStore struct {
	*disk
	newestFirst []*snapshot
}

type snapshot struct {
	Meta *raft.SnapshotMeta `json:"meta"`
	Data stepped.Bytes      `json:"data"`
}

func newSnapshotStore(disk *disk) *snapshotStore {
	return &snapshotStore{disk: disk}
}

func (s *snapshotStore) load() {
	for _, id := range keysBelow(s.node, "snapshot/") {
		stored := &snapshot{}
		s.node.Load("snapshot/"+id, stored)
		s.add(stored)
	}
}

func (s *snapshotStore) add(added *snapshot) {
	s.newestFirst = slices.DeleteFunc(s.newestFirst, func(old *snapshot) bool { return old.Meta.ID == added.Meta.ID })
	s.newestFirst = append([]*snapshot{added}, s.newestFirst...)
	slices.SortStableFunc(s.newestFirst, func(a, b *snapshot) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
	for len(s.newestFirst) > retainedSnapshots {
		s.node.BeginWrite("snapshot/"+s.newestFirst[retainedSnapshots].Meta.ID, nil, func(error) {})
		s.newestFirst = slices.Delete(s.newestFirst, retainedSnapshots, retainedSnapshots+1)
	}
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	meta := &raft.SnapshotMeta{
		ID:      fmt.Sprintf("%d-%d-%d", term, index, s.node.Now().Milliseconds()),
		Version: version, Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex,
	}
	return &sink{store: s, meta: meta}, nil
}

func (s *snapshotStore) List() (metas []*raft.SnapshotMeta, err error) {
	for _, stored := range s.newestFirst {
		metas = append(metas, stored.Meta)
	}
	return metas, nil
}

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	for _, stored := range s.newestFirst {
		if stored.Meta.ID == id {
			return stored.Meta, io.NopCloser(bytes.NewReader(stored.Data)), nil
		}
	}
	return nil, nil, fmt.Errorf("no snapshot %s", id)
}

type sink struct {
	bytes.Buffer
	store     *snapshotStore
	meta      *raft.SnapshotMeta
	isClosed  bool
	isWriting bool
	hasFailed bool
}

func (s *sink) ID() string {
	return s.meta.ID
}

func (s *sink) Cancel() error {
	s.isClosed = true
	return nil
}

// Close is called twice: by Persist, and by the library.
func (s *sink) Close() error {
	if s.isClosed {
		return nil
	}
	s.isClosed, s.meta.Size = true, int64(s.Len())
	closed := &snapshot{s.meta, s.Bytes()}
	s.isWriting = true
	err := s.store.write("snapshot/"+s.meta.ID, closed)
	s.isWriting = false
	if s.hasFailed = err != nil; !s.hasFailed {
		s.store.add(closed)
	}
	return err
}

// keysBelow lists the stored keys with a prefix, without that prefix.
func keysBelow(node *stepped.Node, prefix string) (keys []string) {
	for _, key := range node.Keys() {
		if rest, ok := strings.CutPrefix(key, prefix); ok {
			keys = append(keys, rest)
		}
	}
	return keys
}
