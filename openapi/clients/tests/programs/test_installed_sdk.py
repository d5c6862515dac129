"""Puts an agent on duty with the installed SDK. The arguments are methods that it must have."""

import sys

import yunling

assert "/site/" in yunling.__file__, yunling.__file__
client = yunling.Yunling()
assert sys.argv[1:] and [name for name in sys.argv[1:] if not hasattr(client, name)] == []

client.put_queue("python", {"name": "python"})
agent = {"number": "7001", "pstn_number": "13800150050", "queues": {"python": 1}}
client.put_agent("7001", agent)
client.perform_agent_action("7001", {"action": "login", "phoneType": "2"})
client.perform_agent_action("7001", {"action": "ready"})
state = client.get_agent_state("7001")
print(*state["queues"], state["activity"])
