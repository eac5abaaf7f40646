"""A cluster with one node at each site, which `holdfast init` creates. Its accounts and ports are those of a demo."""

import contextlib
import json
import os
import smtplib
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, Self

from rig.demo import PASSWORD, Demo
from rig.host import is_listening
from rig.mail import message
from rig.wait import PATIENCE_S, until

SETTINGS = """[cluster]
name = "sites"
groups = {groups}

[service]
names = ["mail.demo.test", "localhost"]
web = true
jmap = true

[limits]
shelf_full_percent = 99
"""


class Sites(Demo):
    """Node n is at `sites[n - 1]`, and all nodes are on loopback. Of three sites, the last only stores."""

    def __init__(
        self, programs: str | Path, directory: Path, sites: Sequence[str], *, shelves: int, groups: int, accounts: int
    ) -> None:
        super().__init__(programs, directory, nodes=len(sites))
        self.sites, self.shelves, self.groups = sites, shelves, groups
        self.accounts = [f"user{number}@demo.test" for number in range(1, accounts + 1)]

    def host(self, node: int) -> str:
        return "127.0.0.1"

    def at(self, node: int) -> contextlib.AbstractContextManager[None]:
        """Moves the calling thread to the network of a node."""
        return contextlib.nullcontext()

    def node_table(self, node: int) -> str:
        text = f'[[node]]\nname = "n{node}"\nhost = "{self.host(node)}"\nbase_port = {self.port(node, 0)}\n'
        text += f'state_dir = "n{node}"\nsite = "{self.sites[node - 1]}"\n'
        if node == 3:
            text += "storage_only = true\n"
        for shelf in range(1, self.shelves + 1):
            text += f'[[node.shelf]]\nname = "shelf{shelf}"\npath = "n{node}/shelf{shelf}"\n'
        return text

    def node_command(self, node: int) -> list[str | Path]:
        return [self.tool_path.with_name("holdfast-node"), "--config", self.cluster_file, "--node", f"n{node}"]

    @contextlib.contextmanager
    def running(self) -> Iterator[Self]:
        """Creates the cluster and its accounts. Afterwards kills the nodes; after a failure also prints their logs."""
        self.directory.mkdir()
        tables = [SETTINGS.format(groups=self.groups), self.settings, *map(self.node_table, self.nodes)]
        self.cluster_file.write_text("\n".join(tables))
        self.tool(" ".join(["init", *(f"--node n{node}" for node in self.nodes)]))
        for node in self.nodes:
            for shelf in range(1, self.shelves + 1):
                (self.directory / f"n{node}/shelf{shelf}").mkdir(exist_ok=True)
            run = subprocess.run([*self.node_command(node), "--init-shelves"], capture_output=True, text=True)
            assert run.returncode == 0, run
        try:
            self.killed.update(self.nodes)
            self.recover()
            until("all groups have the level of the cluster", lambda: self.attempt("upgrade", "status").returncode == 0)
            self.tool("domain add demo.test")
            for address in self.accounts:
                self.tool(f"account add {address} --password-stdin", PASSWORD)
            self.wait_until_applied()
            yield self
        except Exception:
            for node in self.restarted:
                print(f"n{node}:", *(self.directory / f"n{node}/log").read_text().splitlines()[-40:], sep="\n")
            print(self.run("status").stdout, flush=True)
            raise
        finally:
            self.discard()

    def kill(self, node: int) -> None:
        self.restarted[node].kill()
        self.restarted[node].wait()
        self.killed.add(node)

    def restart(self, node: int) -> None:
        """Starts a node, and waits for its admin port: not every node serves clients."""
        with self.at(node), (self.directory / f"n{node}/log").open("a") as log:
            process = self.restarted[node] = subprocess.Popen(self.node_command(node), stdout=log, stderr=log)
            self.killed.discard(node)
            until(f"n{node} listens", lambda: process.poll() is not None or is_listening(self.port(node, 90)))
        assert process.poll() is None, f"n{node} has exited with status {process.returncode}"

    def status(self) -> Any:
        return json.loads(self.attempt("status").stdout)

    def wait_for_standby(self) -> None:
        """Waits until the standby reports that it has everything acknowledged so far."""
        now_ms = time.time() * 1000

        def has_caught_up() -> bool:
            standby = self.status()["standby"]
            return not standby["groups_without_copy"] and (standby["recovery_point_ms"] or 0) > now_ms

        until("the standby has caught up", has_caught_up)

    def lmtp(self, node: int, timeout_s: float = PATIENCE_S) -> smtplib.LMTP:
        """Unlike SMTP, LMTP does not queue mail for a group that is down."""
        with self.at(node):
            return smtplib.LMTP("127.0.0.1", self.port(node, 24), "out.example.net", timeout=timeout_s)

    def accepts(self, node: int, address: str, subject: str, timeout_s: float = PATIENCE_S) -> bool:
        """Tries one delivery, and returns whether the node acknowledged it."""
        try:
            with contextlib.closing(self.lmtp(node, timeout_s)) as server:
                server.sendmail("zoe@example.net", [address], message(subject))
        except OSError:
            return False
        return True

    def shell(self, script: str) -> str:
        """Runs commands as the manual writes them, and returns their output. All must succeed."""
        environment = os.environ | {"PATH": f"{self.tool_path.parent}:{os.environ['PATH']}"}
        run = subprocess.run(
            ["sh", "-ec", script], cwd=self.directory, env=environment, input="", capture_output=True, text=True
        )
        assert run.returncode == 0, run
        return run.stdout
