"""Checks that the documents type every extension member that the servers' sources add to a problem."""

import json
import os
import re
import unittest
from pathlib import Path

SERVERS = [
    "cluster/api",
    "cluster/server/http",
    "node",
    "client/services/order",
    "client/services/common",
    "client/services/sync",
]


class ProblemMembers(unittest.TestCase):
    def test_the_documents_have_exactly_the_members_that_the_servers_send(self) -> None:
        checkout = Path(os.environ["HOLDFAST_CHECKOUT"])
        sources = (file.read_text("utf-8") for crate in SERVERS for file in (checkout / crate / "src").rglob("*.rs"))
        sent = {name for source in sources for name in re.findall(r'\.with\(\s*"(\w+)",', source)}
        for service in ["node", "order", "sync"]:
            problem = json.loads(Path(f"{service}.json").read_bytes())["components"]["schemas"]["Problem"]
            self.assertEqual(set(problem["properties"]) - set(problem["required"]), sent, service)
