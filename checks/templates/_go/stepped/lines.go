package stepped

// This file reads and writes the lines of docs/reference/stepped-protocol.md.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"time"
)

const (
	simulator = "sim"
	version   = 2
)

type fields = map[string]any

type input struct {
	id, src, dest string
	time          time.Duration
	body          Message
}

// An order is the body of a line from the simulator.
type order struct {
	Type, Command, Member, Error   string
	Added, Removed, Applied, Liars []string
	Place                          string
	Rank, Visit                    int
	Duration                       float64
	MsgID                          int      `json:"msg_id"`
	InReplyTo                      int      `json:"in_reply_to"`
	NodeID                         string   `json:"node_id"`
	NodeIDs                        []string `json:"node_ids"`
	ElectionTimeout                float64  `json:"election_timeout"`
	Seed                           uint64
	Storage                        map[string]json.RawMessage
}

// decode has shortcuts for the two most frequent orders.
func (o *order) decode(body Message) {
	if string(body) == `{"type":"tick"}` {
		o.Type = "tick"
		return
	}
	if rest, ok := bytes.CutPrefix(body, []byte(`{"type":"finished","in_reply_to":`)); ok {
		if id, err := strconv.Atoi(string(rest[:len(rest)-1])); err == nil {
			o.Type, o.InReplyTo = "finished", id
			return
		}
	}
	must(json.Unmarshal(body, o))
}

// parseInput relies on the simulator's fixed order of fields, which saves a pass over each message.
func parseInput(line []byte) input {
	rest := bytes.TrimPrefix(line, []byte(`{"id":`))
	upTo := func(separator string) (field string) {
		before, after, _ := bytes.Cut(rest, []byte(separator))
		rest = after
		return string(before)
	}
	in := input{id: upTo(`,"src":"`), src: upTo(`","dest":"`), dest: upTo(`","time":`)}
	ms, err := strconv.Atoi(upTo(`,"body":`))
	if err != nil {
		reject("this program is to be started by `strategos simulate`")
	}
	in.time, in.body = time.Duration(ms)*time.Millisecond, bytes.TrimSuffix(rest, []byte("}\n"))
	return in
}

// output collects the lines of the current step.
var output []byte

func emit(src, dest string, body []byte) {
	output = append(output, `{"src":"`...)
	output = append(output, src...)
	output = append(output, `","dest":`...)
	output = strconv.AppendQuote(output, dest)
	output = append(output, `,"body":`...)
	output = append(output, body...)
	output = append(output, "}\n"...)
}

func (n *Node) emit(dest string, body any) {
	n.assertStepping()
	emit(n.host, dest, encode(body))
}

// tell prints a line to the simulator. The body is nil, or has at least one field.
func (n *Node) tell(kind string, body any) {
	n.assertStepping()
	line := []byte(`{"type":"` + kind + `"}`)
	if body != nil {
		line = append(append(line[:len(line)-1], ','), encode(body)[1:]...)
	}
	emit(n.host, simulator, line)
}

// emitDone ends the answer to an input. A negative nextTick leaves the next tick where it is.
func emitDone(in input, nextTick time.Duration) {
	body := append([]byte(`{"type":"done","in_reply_to":`), in.id...)
	if nextTick >= 0 {
		ms := (nextTick + time.Millisecond - 1).Milliseconds()
		body = strconv.AppendInt(append(body, `,"next_tick":`...), ms, 10)
	}
	emit(in.dest, simulator, append(body, '}'))
}

func milliseconds(count float64) time.Duration {
	return time.Duration(count * float64(time.Millisecond))
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	must(err)
	return text
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// reject ends the search because the test itself is wrong. Status 64 tells the simulator that no node has failed.
func reject(mistake string) {
	fmt.Fprintln(os.Stderr, "stepped:", mistake)
	os.Exit(64)
}
