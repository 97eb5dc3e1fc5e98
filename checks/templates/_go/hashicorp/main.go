// This program tests github.com/hashicorp/raft together with an FSM. Replace the store with yours.
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"strings"

	"example.com/sim/stepped"
	"example.com/sim/stepped/hashiraft"
	"github.com/hashicorp/raft"
)

func main() {
	stepped.Run(func(node *stepped.Node) *hashiraft.Replica {
		// A transfer can leave the library without a leader for good: see "Known bugs" in the guide.
		node.Disable(stepped.TransferLeadership)
		return hashiraft.Start(node, &store{values: map[string]string{}}, hashiraft.Options{
			// Until you set this, the test finds https://github.com/hashicorp/raft/issues/695, a bug of the library.
			QueuedHeartbeats: false,
			Configure: func(config *raft.Config) {
				// Set what your application sets. With a small config.TrailingLogs, followers need the leader's
				// snapshot, and the test finds https://github.com/hashicorp/raft/issues/697.

				// With small batches, a short run needs several. Fewer idle messages make it faster.
				if node.Rand.Intn(2) == 0 {
					config.MaxAppendEntries = 3
				}
				config.CommitTimeout = config.ElectionTimeout / 2
			},
		})
	})
}

// A store maps keys to values.
type store struct {
	values map[string]string
}

// Encode makes each command a write to one of four keys.
func (s *store) Encode(command string) []byte {
	return fmt.Appendf(nil, "k%d=%s", crc32.ChecksumIEEE([]byte(command))%4, command)
}

func (s *store) State() string {
	return fmt.Sprint(s.values)
}

func (s *store) Apply(entry *raft.Log) any {
	key, value, _ := strings.Cut(string(entry.Data), "=")
	s.values[key] = value
	return nil
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	// To see a violation, delete maps.Clone: a later Apply then changes the snapshot.
	return snapshot(maps.Clone(s.values)), nil
}

func (s *store) Restore(source io.ReadCloser) error {
	clear(s.values)
	return json.NewDecoder(source).Decode(&s.values)
}

type snapshot map[string]string

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return err
	}
	return sink.Close()
}

func (s snapshot) Release() {}
