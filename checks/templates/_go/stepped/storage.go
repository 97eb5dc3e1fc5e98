package stepped

import (
	"encoding/json"
	"slices"
)

// Load reads the value that a key had when the node started, and reports whether it had one.
func (n *Node) Load(key string, into any) bool {
	value, ok := n.stored[key]
	if ok {
		must(json.Unmarshal(value, into))
	}
	return ok
}

// Keys returns the keys that had a value when the node started, in sorted order.
func (n *Node) Keys() []string {
	keys := make([]string, 0, len(n.stored))
	for key := range n.stored {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// Write stores the JSON of a value, atomically and durably. A nil value deletes the key. The write
// takes no time and never fails, but the node may crash just before it.
func (n *Node) Write(key string, value any) {
	n.tell("write", entry{key, value})
}

// BeginWrite is like Write, but takes a time that the search chooses. A later step calls done, with
// an error if the world allows the fault `diskError`. Writes of different keys may overtake each other.
func (n *Node) BeginWrite(key string, value any, done func(error)) {
	n.tell("begin_write", struct {
		entry
		ID int `json:"msg_id"`
	}{entry{key, value}, n.await(done)})
}

// SlowWrite is BeginWrite for a world with goroutines: it blocks until the write is done.
func (n *Node) SlowWrite(key string, value any) error {
	if !hasGoroutines {
		reject("SlowWrite blocks, so set `goroutines: true` in the world, or use BeginWrite")
	}
	done := make(chan error, 1)
	n.BeginWrite(key, value, func(err error) { done <- err })
	return <-done
}

// Slow calls done in a later step, after a time that the search chooses.
func (n *Node) Slow(done func()) {
	n.tell("begin_call", fields{"msg_id": n.await(func(error) { done() })})
}

type entry struct {
	Key   string `json:"key"`
	Value any    `json:"value"`
}

// await returns the msg_id by which the simulator will report the end of some slow work.
func (n *Node) await(done func(error)) int {
	n.pending++
	n.callbacks = append(n.callbacks, done)
	return len(n.callbacks) - 1
}
