#!/usr/bin/env python3
"""A state-based CRDT: nodes keep sending each other their whole sets. Workload: g-set.

Defect `overwrites`: a node replaces its set with the one it receives, instead of merging the two.
"""
import threading
import time

import node

elements = set()
lock = threading.Lock()


def add(body):
    with lock:
        elements.add(body["element"])


def read(body=None):
    with lock:
        return {"value": list(elements)}


def merge(body):
    with lock:
        if node.defect == "overwrites":
            elements.clear()
        elements.update(body["value"])


def replicate():
    while True:
        time.sleep(0.1)
        for peer in node.names:
            if peer != node.name:
                node.send(peer, type="merge", **read())


threading.Thread(target=replicate, daemon=True).start()
node.serve(add=add, read=read, merge=merge)
