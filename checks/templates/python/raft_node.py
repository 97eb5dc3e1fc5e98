"""A small Raft (Ongaro and Ousterhout, 2014) with snapshots. It stands in for your implementation."""
import stepped  # It replaces the clock and the random numbers, so it comes first.

import random


class Raft:
    def __init__(self, node):
        self.node = node
        self.term, self.voted_for = node.stored.get("vote", [0, None])
        # An entry is [term, command]. log[0] is the snapshot's last entry, and has the index `base`.
        self.base, self.snapshot, self.log = node.stored.get("log", [0, [], [[0, None]]])
        self.commit = self.base
        self.role = "follower"
        self.waiting = {}  # The clients' requests, by the index and the term of their entries.
        if self.base > 0:
            node.restore(self.snapshot)
        self.reset_election_timer()

    # The test calls these six methods.

    def status(self):
        return {"term": self.term, "is_leader": self.role == "leader", "voted_for": self.voted_for}

    def tick(self):
        if self.role == "leader":
            return self.broadcast()
        self.role = "candidate"
        self.votes = set()
        self.save_vote(self.term + 1, self.node.id)
        self.reset_election_timer()
        for peer in self.node.peers:
            self.send(peer, "request_vote", last=self.last_entry())
        self.on_vote(self.node.id, {})

    def receive(self, sender, message):
        if message["term"] > self.term:
            if self.role == "leader":
                self.reset_election_timer()
            self.role = "follower"
            self.save_vote(message["term"], None)
        if message["term"] == self.term:
            getattr(self, "on_" + message["type"])(sender, message)

    def propose(self, command, request):
        if self.role != "leader":
            return request.refuse()
        self.waiting[self.last_index() + 1, self.term] = request
        self.append(command)

    def read(self, request):
        self.propose(None, request)

    def compact(self, request):
        self.log = self.log[self.commit - self.base :]
        self.base = self.commit
        self.snapshot = self.node.snapshot()
        self.save_log()
        request.ok()

    # Elections

    def reset_election_timer(self):
        self.node.next_tick = self.node.now + self.node.election_timeout * random.uniform(1, 2)

    def on_request_vote(self, sender, message):
        # To see a violation, delete the second condition: a node that lacks entries can then lead.
        if self.voted_for in (None, sender) and message["last"] >= self.last_entry():
            self.save_vote(self.term, sender)
            self.reset_election_timer()
            self.send(sender, "vote")

    def on_vote(self, sender, message):
        if self.role != "candidate":
            return
        self.votes.add(sender)
        if 2 * len(self.votes) > len(self.node.members):
            self.role = "leader"
            self.next = {peer: self.last_index() + 1 for peer in self.node.peers}
            self.match = {peer: 0 for peer in self.node.peers}
            self.append(None)

    # The leader

    def append(self, command):
        self.log.append([self.term, command])
        self.save_log()
        self.advance_commit()
        self.broadcast()

    def broadcast(self):
        self.node.next_tick = self.node.now + self.node.election_timeout / 2
        for peer in self.node.peers:
            self.replicate(peer)

    def replicate(self, peer):
        index = self.next[peer] - 1
        if index < self.base:
            self.send(peer, "snapshot", index=self.base, entry=self.log[0], commands=self.snapshot)
        else:
            entry, *entries = self.log[index - self.base :]
            self.send(peer, "append", index=index, entry=entry, entries=entries, commit=self.commit)

    def on_accepted(self, sender, message):
        if self.role == "leader":
            self.match[sender] = max(self.match[sender], message["index"])
            self.next[sender] = self.match[sender] + 1
            self.advance_commit()

    def on_rejected(self, sender, message):
        if self.role == "leader":
            self.next[sender] = min(self.next[sender], message["commit"] + 1)
            self.replicate(sender)

    def advance_commit(self):
        stored = sorted([self.last_index(), *self.match.values()], reverse=True)
        index = stored[len(stored) // 2]
        if self.term_at(index) == self.term:
            self.apply_up_to(index)

    # The follower

    def on_append(self, sender, message):
        self.role = "follower"
        self.reset_election_timer()
        index = message["index"]
        if index > self.base and self.term_at(index) != message["entry"][0]:
            return self.send(sender, "rejected", commit=self.commit)
        for entry in message["entries"]:
            index += 1
            if index > self.base and self.term_at(index) != entry[0]:
                self.log[index - self.base :] = [entry]
                self.save_log()
        self.apply_up_to(min(message["commit"], index))
        self.send(sender, "accepted", index=index)

    def on_snapshot(self, sender, message):
        self.role = "follower"
        self.reset_election_timer()
        index = message["index"]
        if index > self.commit and self.term_at(index) != message["entry"][0]:
            self.base = self.commit = index
            self.snapshot = message["commands"]
            self.log = [message["entry"]]
            self.save_log()
            self.node.restore(self.snapshot)
        self.send(sender, "accepted", index=index)

    # The log and the storage

    def apply_up_to(self, index):
        while self.commit < index:
            self.commit += 1
            term, command = self.log[self.commit - self.base]
            self.node.apply(command)
            if (self.commit, term) in self.waiting:
                self.waiting.pop((self.commit, term)).ok(self.node.applied)

    def last_index(self):
        return self.base + len(self.log) - 1

    def last_entry(self):
        return [self.log[-1][0], self.last_index()]

    def term_at(self, index):
        return self.log[index - self.base][0] if self.base <= index <= self.last_index() else None

    def save_vote(self, term, voted_for):
        self.term = term
        self.voted_for = voted_for
        self.node.write("vote", [term, voted_for])

    def save_log(self):
        self.node.write("log", [self.base, self.snapshot, self.log])

    def send(self, to, kind, **fields):
        self.node.send(to, {"type": kind, "term": self.term, **fields})


stepped.run(Raft)
