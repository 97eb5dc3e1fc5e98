#!/usr/bin/env python3
"""A counter that is kept in the service seq-kv. Workloads: g-counter and pn-counter.

Defect `stale-reads`: reads without writing first, although seq-kv may then answer from the past.
Defect `blind-writes`: adds without compare-and-set, and so overwrites the additions of others.
"""
import time

import node


def current():
    try:
        return node.rpc("seq-kv", type="read", key="sum")["value"]
    except node.RpcError as error:
        if error.code != 20:
            raise
        return 0


def add(body):
    while True:
        before = current()
        after = before + body["delta"]
        if node.defect == "blind-writes":
            node.rpc("seq-kv", type="write", key="sum", value=after)
            return
        try:
            change = {"from": before, "to": after, "create_if_not_exists": True}
            node.rpc("seq-kv", type="cas", key="sum", **change)
            return
        except node.RpcError as error:
            if error.code != 22:
                raise


def read(body):
    # A write of a new value is ordered after all earlier writes, and so is this node's next read.
    if node.defect != "stale-reads":
        node.rpc("seq-kv", type="write", key=node.name, value=str(time.time_ns()))
    return {"value": current()}


node.serve(add=add, read=read)
