// This program tests go.etcd.io/raft together with a state machine. Replace the store with yours.
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"strings"

	"example.com/sim/stepped"
	"example.com/sim/stepped/etcdraft"
	"go.etcd.io/raft/v3"
)

func main() {
	stepped.Run(func(node *stepped.Node) *etcdraft.Replica {
		return etcdraft.Start(node, &store{values: map[string]string{}}, func(config *raft.Config) {
			// Set what your application sets, such as config.PreVote and config.CheckQuorum.

			// Without this, a removed leader blocks the cluster: see "Known bugs" in the guide.
			config.StepDownOnRemoval = true
			// With limits of one or two entries, a short run reaches the code of flow control.
			if node.Rand.Intn(2) == 0 {
				config.MaxSizePerMsg, config.MaxInflightMsgs, config.MaxCommittedSizePerReady = 20, 2, 1024
			}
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

func (s *store) Apply(operation []byte) {
	key, value, _ := strings.Cut(string(operation), "=")
	s.values[key] = value
}

func (s *store) Snapshot() []byte {
	snapshot, _ := json.Marshal(s.values)
	return snapshot
}

func (s *store) Restore(snapshot []byte) {
	clear(s.values)
	// To see a violation, delete this call: a node that restores a snapshot then lacks its keys.
	stepped.Message(snapshot).Decode(&s.values)
}

func (s *store) State() string {
	return string(s.Snapshot())
}
