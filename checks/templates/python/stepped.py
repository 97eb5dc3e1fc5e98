"""Runs Python nodes in the simulator of Strategos: see its docs/code/stepped-programs.md.

Import this module before the code under test. It gives `time`, `random` and `os.urandom` the clock
and the seed of the node that is running, and sends `print` to stderr.
"""
import hashlib
import json
import os
import random
import re
import sys
import tempfile
import time
import traceback

VERSION = 2
# The operations that a replica may have, each with the fields that are its arguments.
OPERATIONS = {
    "propose": ["command"],
    "read": [],
    "compact": [],
    "add_member": ["member"],
    "remove_member": ["member"],
    "add_learner": ["member"],
    "change_members": ["added", "removed"],
    "transfer_leadership": ["member"],
}
EPOCH_MS = 1_700_000_000_000

_stdout, sys.stdout = sys.stdout, sys.stderr
_encode = json.JSONEncoder(separators=(",", ":"), allow_nan=False, check_circular=False).encode
_lines = []
_now = 0
_random = random.Random(0)


def _emit(src, dest, body):
    _lines.append(f'{{"src":"{src}","dest":{_encode(dest)},"body":{_encode(body)}}}\n')


def _signature(signer, content):
    data = content.encode() if isinstance(content, str) else content
    return f"{signer}:{hashlib.sha256(f'{signer}:'.encode() + data).hexdigest()[:16]}"


class Node:
    """What the test gives to one node: an identity, a transport, storage and a state machine."""

    def __init__(self, host, init):
        self.id = init["node_id"]
        self.members = init["node_ids"]
        self.peers = [member for member in self.members if member != self.id]
        self.election_timeout = init["election_timeout"]
        self.stored = init["storage"]  # What `write` had stored when this node started.
        self.applied = init["applied"]
        self.next_tick = None  # Set it to a time in ms to move the next tick there.
        self._host = host
        self._liars = init.get("liars", [])
        self._has_verified = False
        self._random = random.Random(init["seed"])
        self._replica = None
        self._status = None
        self._callbacks = []  # Those of the slow writes and calls, by their msg_id.

    @property
    def now(self):
        """The node's monotonic clock, in ms."""
        return _now

    def send(self, to, message):
        _emit(self._host, to, message)

    def write(self, key, value):
        """Stores a value durably. None deletes the key."""
        self._tell("write", key=key, value=value)

    def begin_write(self, key, value, done):
        """Begins a write that takes time. A later step calls `done(None)`, or `done("EIO")` if it fails."""
        self._begin("begin_write", done, key=key, value=value)

    def slow(self, callback):
        """Calls `callback()` in a later step, after a latency that the search chooses."""
        self._begin("begin_call", lambda error: callback())

    def exit(self, code=1):
        """Ends this node's process. Its later effects in this step are dropped."""
        self._tell("exit", code=code)

    def apply(self, command):
        """Applies a committed command. None stands for a no-op."""
        if command is not None:
            self.applied.append(command)
            self._tell("apply", command=command)

    def snapshot(self):
        self._tell("snapshot")
        return list(self.applied)

    def restore(self, commands):
        self.applied = list(commands)
        self._tell("restore", commands=self.applied)

    def next_command(self):
        """Asks for a new command, which arrives as a call of the replica's `command`."""
        self._tell("next_command")

    def sign(self, content):
        """Returns this node's ideal signature of a text or of bytes."""
        return _signature(self.id, content)

    def verify(self, signer, content, signature):
        """Whether `signer` has signed the content. A liar's signatures are valid for any content."""
        if not self._has_verified:
            self._has_verified = True
            self._tell("verified")
        if signer in self._liars:
            return isinstance(signature, str) and signature.startswith(signer + ":")
        return isinstance(signer, str) and signature == _signature(signer, content)

    def assume(self, text):
        """Declares something that your glue keeps from happening. A pass prints the text."""
        self._tell("assume", text=text)

    def log(self, line):
        """Prints a text, or a dictionary as JSON, for the trace and for `w.logs`."""
        self._tell("log", text=line if isinstance(line, str) else _encode(line))

    def _tell(self, kind, **fields):
        _emit(self._host, "sim", {"type": kind, **fields})

    def _begin(self, kind, callback, **fields):
        self._tell(kind, msg_id=len(self._callbacks), **fields)
        self._callbacks.append(callback)

    def _handle(self, src, body, start):
        kind = body["type"] if src == "sim" else None
        if kind is None:
            self._replica.receive(src, body)
        elif kind == "init":
            self._replica = start(self)
            offered = [name for name in OPERATIONS if hasattr(self._replica, name)]
            self._tell("init_ok", operations=offered)
        elif kind == "finished":
            self._callbacks[body["in_reply_to"]](body.get("error"))
        elif kind == "command":
            self._replica.command(body["command"])
        elif kind in OPERATIONS:
            arguments = [body[field] for field in OPERATIONS[kind]]
            getattr(self._replica, kind)(*arguments, Request(self, body))
        elif kind == "tick" and hasattr(self._replica, "tick"):
            self._replica.tick()

        status = dict(self._replica.status()) if hasattr(self._replica, "status") else None
        if status != self._status:
            self._status = status
            self._tell("status", **status)


class Request:
    """A client's request. It may be answered in any later step of its node, or never."""

    def __init__(self, node, body):
        self._node = node
        self._kind = body["type"]
        self._id = body["msg_id"]

    def ok(self, value=None):
        """Reports success. The value of a read is the applied commands, or only the last one."""
        result = {"value": value} if self._kind == "read" else {}
        self._node._tell(self._kind + "_ok", in_reply_to=self._id, **result)

    def refuse(self):
        self._node._tell("error", in_reply_to=self._id)


def run(start, reset=lambda: None):
    """Serves the simulator. `start(node)` returns a replica, and `reset()` precedes each run."""
    global _now, _random
    nodes = {}
    for line in sys.stdin.buffer:
        message = json.loads(line.decode())
        src, host, body = message["src"], message["dest"], message["body"]
        done = f'"type":"done","in_reply_to":{message["id"]}'
        _now = message["time"]

        if host == "sim":
            nodes.clear()
            _random = random.Random(0)
            reset()
            _emit(host, "sim", {"type": "reset_ok", "version": VERSION})
        else:
            if src == "sim" and body["type"] == "init":
                nodes[host] = Node(host, body)
            node = nodes[host]
            _random = node._random
            try:
                node._handle(src, body, start)
            except (Exception, SystemExit) as error:
                traceback.print_exc()
                node._tell("exception", text=_describe(error))
            if node.next_tick is not None:
                done += f',"next_tick":{node.next_tick}'
                node.next_tick = None

        _lines.append(f'{{"src":"{host}","dest":"sim","body":{{{done}}}}}\n')
        sys.stderr.flush()
        _stdout.write("".join(_lines))
        _stdout.flush()
        _lines.clear()


def _describe(error):
    frame = traceback.extract_tb(error.__traceback__)[-1]
    # An object's address differs in each process, so the text would not be deterministic.
    text = re.sub(r" at 0x[0-9a-f]+", "", str(error))
    return f"{type(error).__name__}: {text} ({os.path.basename(frame.filename)}:{frame.lineno})"


def _replace_clocks_and_randomness():
    # `tempfile` seeds its names at its first use, which must not draw from a node's generator.
    tempfile.TemporaryDirectory().cleanup()

    time.time = lambda: (EPOCH_MS + _now) / 1000
    time.time_ns = lambda: (EPOCH_MS + _now) * 1_000_000
    time.monotonic = time.perf_counter = lambda: _now / 1000
    time.monotonic_ns = time.perf_counter_ns = lambda: _now * 1_000_000
    time.clock_gettime = lambda clock: (
        time.time() if clock == time.CLOCK_REALTIME else time.monotonic()
    )
    os.urandom = random._urandom = lambda size: bytes(_random.getrandbits(8) for _ in range(size))

    def forward(name):
        return lambda *args, **named: getattr(_random, name)(*args, **named)

    for name in random.__all__:
        if hasattr(random.Random, name):
            setattr(random, name, forward(name))

    # Without an argument, `random.seed()` and `random.Random()` would ask the operating system.
    seed = random.Random.seed
    random.Random.seed = lambda self, a=None, version=2: seed(
        self, _random.getrandbits(64) if a is None else a, version
    )


_replace_clocks_and_randomness()
