"""OpenLDAP's clients, and the names in a demo's LDAP tree."""

import os
import re
import subprocess
from pathlib import Path
from typing import Any

from rig.demo import Demo
from rig.wait import until

BASE = "dc=demo,dc=test"
INVALID_CREDENTIALS = 49
SIZE_LIMIT_EXCEEDED = 4


def dn(uid: str) -> str:
    return f"uid={uid},ou=people,{BASE}"


def trusting(ca_file: Path) -> dict[str, str]:
    """The environment in which a client verifies the server's certificate with this CA."""
    return {**os.environ, "LDAPTLS_CACERT": str(ca_file), "LDAPTLS_REQCERT": "demand"}


def client(demo: Demo, program: str, *arguments: str, node: int = 1, start_tls: bool = True, status: int = 0) -> str:
    """Runs a client, which must exit with `status`, and returns its output."""
    # For the name localhost, OpenLDAP would expect the machine's own name in the certificate.
    if start_tls:
        server = [f"ldap://127.0.0.1:{demo.port(node, 389)}", "-ZZ"]
    else:
        server = [f"ldaps://127.0.0.1:{demo.port(node, 636)}"]
    command = [program, "-x", "-H", *server, *arguments]
    run = subprocess.run(command, env=trusting(demo.ca_file), capture_output=True, text=True)
    assert run.returncode == status, run
    return run.stdout


def search(demo: Demo, search_filter: str, attribute: str, *options: str, **settings: Any) -> list[str]:
    """Returns the sorted values of an attribute. `settings` are those of `client`."""
    arguments = ["-LLL", "-o", "ldif-wrap=no", "-b", BASE, *options, search_filter, attribute]
    return sorted(re.findall(f"(?m)^{attribute}: (.*)", client(demo, "ldapsearch", *arguments, **settings)))


def wait_at_all_nodes(demo: Demo, search_filter: str, count: int) -> None:
    def is_found() -> bool:
        return all(len(search(demo, search_filter, "uid", node=node)) == count for node in demo.nodes)

    until(f"each node finds {count} entries for {search_filter}", is_found)
