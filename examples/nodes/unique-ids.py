#!/usr/bin/env python3
"""Ids that need no coordination. Workload: unique-ids.

Defect `only-counts`: an id is only a count, which other nodes reach too.
Defect `no-epoch`: an id lacks the time at which its node started, and so recurs after a crash.
"""
import itertools
import time

import node

epoch = 0 if node.defect in ("only-counts", "no-epoch") else time.time_ns()
counter = itertools.count()


def generate(body):
    name = "" if node.defect == "only-counts" else node.name
    return {"id": f"{name}-{epoch}-{next(counter)}"}


node.serve(generate=generate)
