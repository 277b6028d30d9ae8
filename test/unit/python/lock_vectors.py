"""python3 lock_vectors.py FILE: checks the lock's rules, and prints the number of vectors."""
import json
import sys

from flockstep._lock import names, rules
from flockstep._lock.names import format_name, parse_name


def fields(name):
    state = parse_name(name)
    if state is None:
        return None
    assert format_name(state) == name
    return [*state[:4], *state.holder] if state.holder else [state.token, state.releaser]


def listing(listed):
    found = names.read_listing(listed)
    return found if isinstance(found, str) else format_name(found)


def mount(mountinfo, device):
    found = rules.find_mount(mountinfo, device)
    return found and rules.unsafe_kind(*found)


FUNCTIONS = {
    "fields": fields,
    "label": names.label_of,
    "holder": lambda name: names.describe_holder(parse_name(name).holder),
    "listing": listing,
    "heartbeatMs": rules.heartbeat_ms,
    "initialState": lambda wall_ms: format_name(rules.initial_state(wall_ms)),
    "claim": lambda name, by: format_name(rules.claim(parse_name(name), parse_name(by).holder)),
    "heartbeat": lambda name: format_name(rules.heartbeat(parse_name(name))),
    "release": lambda name: format_name(rules.release(parse_name(name))),
    "abandon": lambda name: format_name(rules.abandon(parse_name(name))),
    "miss": lambda name, seen: rules.explain_miss(parse_name(name), seen and parse_name(seen)),
    "mount": mount,
}

with open(sys.argv[1], encoding="utf-8") as file:
    tables = json.load(file)
count = sum(map(len, tables.values()))
for vector in tables.pop("wait"):
    watch = None
    for name, elapsed_ms in vector["listings"]:
        watch = rules.observe(watch, parse_name(name), elapsed_ms)
    recorded = rules.record_silence(watch)
    found = {
        "silentMs": watch.silent_ms,
        "decision": rules.decide(watch, parse_name(vector["waiter"]).holder, vector["status"]),
        "isOverdue": rules.is_overdue(watch),
        "recorded": recorded and format_name(recorded),
    }
    assert {**vector, **found} == vector, (vector, found)
for function, rows in tables.items():
    for *given, expected in rows:
        assert FUNCTIONS[function](*given) == expected, (function, given, expected)
print(count)
