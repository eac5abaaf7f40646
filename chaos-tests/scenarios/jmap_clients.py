"""Three JMAP libraries use a demo, each at another node: they send a message, get a push, search for it, and read it. With a
corpus, its Email objects are also compared with those of Cyrus. Needs root.

jmap_clients.py PROGRAMS LIBRARIES [CORPUS]

LIBRARIES is the directory that `make jmap-clients` installs them in.
"""

import os
import pathlib
import subprocess
import sys

from rig.demo import BASE_PORT, PASSWORD, Demo
from rig.host import workplace

HERE = pathlib.Path(__file__).resolve().parent


def main(programs: str, libraries: pathlib.Path, corpus: str | None) -> None:
    clients = {
        "jmapc": [sys.executable, "-B", HERE.parent / "clients/jmap/with_jmapc.py"],
        "jmap-jam": ["node", libraries / "with_jam.mjs"],
        "jmap-client": [libraries / "debug/with-crate"],
    }
    with workplace() as work, Demo(programs, work / "demo", relay=BASE_PORT).running() as site:
        trust = dict.fromkeys(["REQUESTS_CA_BUNDLE", "NODE_EXTRA_CA_CERTS", "SSL_CERT_FILE"], str(site.ca_file))
        environment = {**os.environ, **trust, "PYTHONPATH": str(libraries / "python")}
        for node, (name, command) in enumerate(clients.items(), 1):
            arguments = [f"localhost:{site.port(node, 443)}", f"user{node}@demo.test", PASSWORD]
            subprocess.run([*command, *arguments], env=environment, check=True, timeout=60)
            print(f"{name} has sent, got a push, searched and read", flush=True)
        if corpus:
            session = f"https://localhost:{site.port(1, 443)}/.well-known/jmap"
            command = [sys.executable, "-B", HERE / "jmap_cyrus.py", session, "user4@demo.test", PASSWORD, corpus]
            subprocess.run(command, env=environment, check=True)


if __name__ == "__main__":
    main(sys.argv[1], pathlib.Path(sys.argv[2]).resolve(), next(iter(sys.argv[3:]), None))
