"""What every node needs: JSON messages on standard input and output, and calls to other nodes."""
import itertools
import json
import queue
import sys
import threading
import time
import traceback

# The planted defect that the first argument names, if any.
defect = sys.argv[1] if len(sys.argv) > 1 else None

# This node's name and those of all nodes, once `init` has arrived.
name, names = "", []

_waiting = {}
# Starts at the time, so that a restarted node does not mistake replies to its former self.
_ids = itertools.count(time.time_ns() // 1000)
_output = threading.Lock()


class RpcError(Exception):
    """Code 0 is a timeout, 20 a missing key, 22 a failed compare-and-set."""

    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


def send(dest, **body):
    with _output:
        print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def rpc(dest, **request):
    """Sends a request, and returns the body of its reply."""
    msg_id = next(_ids)
    replies = _waiting[msg_id] = queue.SimpleQueue()
    send(dest, **request, msg_id=msg_id)
    try:
        reply = replies.get(timeout=1)
    except queue.Empty:
        raise RpcError(0, f"no reply from {dest}") from None
    finally:
        del _waiting[msg_id]
    if reply["type"] == "error":
        raise RpcError(reply["code"], reply.get("text"))
    return reply


def serve(**handlers):
    """Runs each handler in a thread. It takes a body, and returns the fields of the reply."""
    global name, names
    handlers.setdefault("init", lambda body: None)
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            name, names = body["node_id"], body["node_ids"]
        if "in_reply_to" not in body:
            request = (handlers, message["src"], body)
            threading.Thread(target=_handle, args=request, daemon=True).start()
        elif replies := _waiting.get(body["in_reply_to"]):
            replies.put(body)


def _handle(handlers, src, body):
    kind = body["type"]
    try:
        if kind not in handlers:
            raise RpcError(10, f"no handler for {kind}")
        reply = {**(handlers[kind](body) or {}), "type": f"{kind}_ok"}
    except RpcError as error:
        reply = {"type": "error", "code": error.code, "text": str(error)}
    except Exception as error:
        traceback.print_exc()
        reply = {"type": "error", "code": 13, "text": repr(error)}
    if "msg_id" in body:
        send(src, **reply, in_reply_to=body["msg_id"])
