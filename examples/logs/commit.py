"""Two-phase commit: python3 commit.py logs && npx strategos validate two-phase-commit logs"""
import json, os, sys

VOTES = {"participant1": "Yes", "participant2": "Yes", "participant3": "No"}
os.makedirs(sys.argv[1], exist_ok=True)
logs = {node: open(f"{sys.argv[1]}/{node}.jsonl", "w") for node in ["coordinator", *VOTES]}
seq, phase, yes = dict.fromkeys(logs, 0), dict.fromkeys(logs, "working"), set()
inbox = [("coordinator", "Begin", None)]

def step(node, on, sender, new_phase, tag=None, receivers=()):
    """Logs one input of a node, and only then sends its messages."""
    seq[node], phase[node] = seq[node] + 1, new_phase
    line = {"node": node, "seq": seq[node], "on": on, "from": sender, "state": {"phase": new_phase}}
    line["sends"] = [{"to": to, "tag": tag} for to in receivers]
    print(json.dumps(line), file=logs[node], flush=True)
    inbox.extend((to, tag, node) for to in receivers)

while inbox:
    node, on, sender = inbox.pop(0)
    if on == "Yes": yes.add(sender)
    if on == "Begin": step(node, on, sender, "collecting", "Prepare", VOTES)
    elif on == "Prepare":
        step(node, on, sender, "asked")
        vote = VOTES[node]
        step(node, "Vote" + vote, None, "prepared" if vote == "Yes" else "aborted", vote, [sender])
    elif on == "Commit": step(node, on, sender, "committed", "Ack", [sender])
    elif on == "Abort": step(node, on, sender, "aborted", "Ack", [sender])
    elif phase[node] != "collecting": step(node, on, sender, phase[node])
    elif on == "No": step(node, on, sender, "aborted", "Abort", VOTES)
    elif len(yes) == len(VOTES): step(node, on, sender, "committed", "Commit", VOTES)
    else: step(node, on, sender, "collecting")
