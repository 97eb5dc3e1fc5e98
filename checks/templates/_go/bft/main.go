// This program is a small IBFT (Moniz, "The Istanbul BFT Consensus Algorithm", 2020), which stands in
// for your code. It decides one block at each height, in as many rounds as that takes. A block is one command.
package main

import (
	"encoding/json"
	"regexp"
	"slices"
	"time"

	"example.com/sim/stepped"
)

func main() {
	stepped.Run(start)
}

type message struct {
	Type   string `json:"type"`
	Height uint32 `json:"height"`
	Round  uint32 `json:"round"`
	// In a round change, Block is the block that the sender has last prepared.
	Block string `json:"block,omitempty"`
	// Certificate has the messages that justify a proposal, a round change or a decision.
	Certificate []message     `json:"certificate,omitempty"`
	From        string        `json:"from"`
	Signature   stepped.Bytes `json:"signature"`
}

func (m message) content() []byte {
	m.Signature = nil
	content, _ := json.Marshal(m)
	return content
}

type bft struct {
	node           *stepped.Node
	faulty, quorum int
	decisions      []message
	height, round  uint32
	// latest has the latest message of each type from each node, at this height.
	latest []message
	// prepared is the certificate of the block that this node has last prepared.
	prepared []message
	// sent has the types of the messages that this node has sent in this round.
	sent map[string]bool
	// roundEnd is the time of the round's timeout.
	roundEnd time.Duration
}

func start(node *stepped.Node) *bft {
	b := &bft{node: node, faulty: (len(node.Members) - 1) / 3}
	b.quorum = (len(node.Members)+b.faulty)/2 + 1
	b.beginHeight()
	return b
}

// The test calls these three methods.

// Status needs one number that grows with both the height and the round.
func (b *bft) Status() stepped.Status {
	return stepped.Status{Term: uint64(b.height)*1000 + uint64(b.round), IsLeader: b.isProposer()}
}

func (b *bft) Tick() {
	if b.node.Now() < b.roundEnd {
		b.node.TickAt(b.roundEnd)
		b.propose(nil)
		return
	}

	// A node leaves a round only if a quorum has reached it. Otherwise it repeats its round change.
	arrived := b.received("change", func(m message) bool { return m.Round >= b.round })
	if b.round == 0 || len(arrived) >= b.quorum {
		b.enterRound(b.round + 1)
	}
	b.announceRound()
}

func (b *bft) Receive(_ string, text stepped.Message) {
	var m message
	if !text.Decode(&m) {
		return
	}
	// A node that changes rounds at an old height has fallen behind, and catches up by certificates.
	if m.Type == "change" && m.Height < b.height && b.isAuthentic(m) {
		for _, decision := range b.decisions[m.Height:] {
			b.node.Send(m.From, decision)
		}
	}
	if !b.isValid(m) {
		return
	}

	b.keep(m)
	votes := b.received(m.Type, func(vote message) bool { return vote.Round == m.Round && vote.Block == m.Block })
	switch {
	case m.Type == "decision":
		b.decide(m.Block, m.Certificate)
	case m.Type == "commit" && len(votes) >= b.quorum:
		b.decide(m.Block, votes)
	case m.Type == "change":
		b.onRoundChange()
	case m.Type == "proposal":
		b.onProposal(m)
	case m.Type == "prepare" && m.Round == b.round && len(votes) >= b.quorum && !b.sent["commit"]:
		b.prepared = votes
		b.broadcast(b.signed("commit", m.Block, nil))
	}
}

// What a node checks

var command = regexp.MustCompile(`^c\d+$`)

func (b *bft) isAuthentic(m message) bool {
	return slices.Contains(b.node.Members, m.From) && b.node.Verify(m.From, m.content(), m.Signature)
}

func (b *bft) isValid(m message) bool {
	if m.Height != b.height || !b.isAuthentic(m) {
		return false
	}
	switch m.Type {
	case "decision":
		return b.certifies(m, "commit")
	case "change":
		return len(m.Certificate) == 0 || b.certifies(m, "prepare")
	case "proposal":
		lock := lockOf(m.Certificate)
		isJustified := m.Round == 0 || b.isQuorum(m.Certificate, "change", m.Round) && (lock == "" || lock == m.Block)
		return m.From == b.proposerOf(m.Round) && command.MatchString(m.Block) && isJustified
	}
	return m.Type == "prepare" || m.Type == "commit"
}

func (b *bft) isQuorum(list []message, kind string, round uint32) bool {
	signers := map[string]bool{}
	for _, m := range list {
		if m.Type != kind || m.Round != round || !b.isValid(m) {
			return false
		}
		signers[m.From] = true
	}
	return len(signers) >= b.quorum
}

func (b *bft) certifies(m message, kind string) bool {
	for _, vote := range m.Certificate {
		// To see a fork, delete this loop: any quorum then decides any block.
		if vote.Block != m.Block {
			return false
		}
	}
	return len(m.Certificate) > 0 && b.isQuorum(m.Certificate, kind, m.Certificate[0].Round)
}

// lockOf returns the block that a proposal must repeat, after these round changes; empty if it is free.
func lockOf(changes []message) string {
	var highest message
	for _, m := range changes {
		if len(m.Certificate) > 0 && m.Certificate[0].Round >= highest.Round {
			highest = m.Certificate[0]
		}
	}
	return highest.Block
}

// Heights and rounds

func (b *bft) proposerOf(round uint32) string {
	return b.node.Members[(b.height+round)%uint32(len(b.node.Members))]
}

func (b *bft) isProposer() bool {
	return b.proposerOf(b.round) == b.node.ID
}

func (b *bft) beginHeight() {
	b.latest, b.prepared = nil, nil
	b.enterRound(0)
	// The block time keeps a healthy cluster from making blocks without a pause.
	b.node.TickAt(b.node.Now() + b.node.ElectionTimeout/2)
}

func (b *bft) enterRound(round uint32) {
	b.round, b.sent = round, map[string]bool{}
	b.roundEnd = b.node.Now() + b.node.ElectionTimeout
}

// announceRound sends a round change, and restarts the round's timer.
func (b *bft) announceRound() {
	b.roundEnd = b.node.Now() + b.node.ElectionTimeout
	b.node.TickAt(b.roundEnd)
	block := ""
	if len(b.prepared) > 0 {
		block = b.prepared[0].Block
	}
	b.broadcast(b.signed("change", block, b.prepared))
}

func (b *bft) onRoundChange() {
	// Of any faulty + 1 nodes that are ahead, one is correct.
	if ahead := b.received("change", func(m message) bool { return m.Round > b.round }); len(ahead) > b.faulty {
		b.enterRound(slices.MinFunc(ahead, func(x, y message) int { return int(x.Round) - int(y.Round) }).Round)
		b.announceRound()
	}
	if changes := b.received("change", func(m message) bool { return m.Round == b.round }); len(changes) >= b.quorum {
		b.propose(changes)
	}
}

func (b *bft) propose(changes []message) {
	if !b.isProposer() || b.sent["proposal"] {
		return
	}
	b.sent["proposal"] = true
	if lock := lockOf(changes); lock != "" {
		b.broadcast(b.signed("proposal", lock, changes))
		return
	}

	// The command arrives in a later step, by which the round may be over.
	height, round := b.height, b.round
	b.node.NextCommand(func(block string) {
		if b.height == height && b.round == round {
			b.broadcast(b.signed("proposal", block, changes))
		}
	})
}

func (b *bft) onProposal(m message) {
	if m.Round > b.round {
		b.enterRound(m.Round)
		b.announceRound()
	}
	if m.Round == b.round && !b.sent["prepare"] {
		b.broadcast(b.signed("prepare", m.Block, nil))
	}
}

func (b *bft) decide(block string, commits []message) {
	b.decisions = append(b.decisions, b.signed("decision", block, commits))
	b.node.Apply(block)
	b.height++
	b.beginHeight()
}

// Messages

func (b *bft) signed(kind, block string, certificate []message) message {
	m := message{Type: kind, Height: b.height, Round: b.round, Block: block, Certificate: certificate, From: b.node.ID}
	m.Signature = b.node.Sign(m.content())
	return m
}

func (b *bft) broadcast(m message) {
	b.sent[m.Type] = true
	for _, member := range b.node.Members {
		b.node.Send(member, m)
	}
}

func (b *bft) keep(m message) {
	at := slices.IndexFunc(b.latest, func(old message) bool { return old.Type == m.Type && old.From == m.From })
	if at < 0 {
		b.latest = append(b.latest, m)
	} else if m.Round >= b.latest[at].Round {
		b.latest[at] = m
	}
}

func (b *bft) received(kind string, fits func(message) bool) []message {
	return slices.DeleteFunc(slices.Clone(b.latest), func(m message) bool { return m.Type != kind || !fits(m) })
}
