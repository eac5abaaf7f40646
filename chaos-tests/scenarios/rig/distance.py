"""Network namespaces that are joined pairwise by links with a delay. Needs root, VDE's wirefilter, and nftables."""

import contextlib
import ctypes
import itertools
import os
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from rig.host import CLONE_NEWNET
from rig.wait import until

LIBC = ctypes.CDLL(None)
OWN_NAMESPACE = "/proc/thread-self/ns/net"


def run(command: str) -> str:
    return subprocess.run(command.split(), check=True, stdout=subprocess.PIPE, text=True).stdout


@contextlib.contextmanager
def returning() -> Iterator[None]:
    """After the block, the calling thread returns to its present network namespace."""
    with open(OWN_NAMESPACE) as original:
        try:
            yield
        finally:
            assert LIBC.setns(original.fileno(), CLONE_NEWNET) == 0


class Network(contextlib.ExitStack):
    """Sites are numbered from 1. `distant_sites` creates the namespace of site 1."""

    def __init__(self) -> None:
        super().__init__()
        self.namespaces: dict[int, int] = {}
        # It has the management socket of each link.
        self.directory = Path(self.enter_context(tempfile.TemporaryDirectory()))

    @staticmethod
    def address(site: int) -> str:
        return f"192.0.2.{site}"

    def build(self, sites: int) -> None:
        for site in range(1, sites + 1):
            with returning():
                if site > 1:
                    assert LIBC.unshare(CLONE_NEWNET) == 0
                self.namespaces[site] = self.enter_context(open(OWN_NAMESPACE)).fileno()
                run("ip link set lo up")
                run("nft add table inet cuts ; add chain inet cuts input { type filter hook input priority 0 ; }")
        for first, second in itertools.combinations(self.namespaces, 2):
            self.join(first, second)

    def join(self, first: int, second: int) -> None:
        ends = {f"to{second}from{first}": (first, second), f"to{first}from{second}": (second, first)}
        left, right = ends
        for device in ends:
            run(f"ip tuntap add {device} mode tap")
            run(f"ip link set {device} up")
        # At normal priority, busy nodes would add to the delay.
        command = (
            f"nice -n -15 dpipe vde_plug tap://{left} = wirefilter -M {self.directory / left} = vde_plug tap://{right}"
        )
        link = subprocess.Popen(command.split(), stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.callback(link.wait)
        # dpipe makes a process group of itself and its children.
        self.callback(os.killpg, link.pid, signal.SIGKILL)
        until("the link is up", lambda: all("LOWER_UP" in run(f"ip link show {device}") for device in ends))
        until("wirefilter listens", (self.directory / left).exists)
        for device, (own, other) in ends.items():
            run(f"ip link set {device} netns /proc/{os.getpid()}/fd/{self.namespaces[own]}")
            with self.at(own):
                run(f"ip address add {self.address(own)} peer {self.address(other)} dev {device}")
                run(f"ip link set {device} up")

    @contextlib.contextmanager
    def at(self, site: int) -> Iterator[None]:
        """Sockets and processes that the calling thread creates during the block are at this site."""
        with returning():
            assert LIBC.setns(self.namespaces[site], CLONE_NEWNET) == 0
            yield

    def set_round_trip(self, round_trip_ms: int) -> None:
        """Applies to all links, which start without a delay."""
        for path in self.directory.iterdir():
            with socket.socket(socket.AF_UNIX) as link, link.makefile("rb") as replies:
                link.connect(str(path))
                link.sendall(f"delay {round_trip_ms / 2}\n".encode())
                assert any(b"Success" in line for line in replies), "wirefilter has refused the delay"

    def cut(self, first: int, second: int) -> None:
        """Silently drops all packets between two sites."""
        for own, other in ((first, second), (second, first)):
            with self.at(own):
                run(f"nft add rule inet cuts input ip saddr {self.address(other)} drop")

    def heal(self) -> None:
        for site in self.namespaces:
            with self.at(site):
                run("nft flush chain inet cuts input")


@contextlib.contextmanager
def distant_sites(sites: int) -> Iterator[Network]:
    """Builds the network, and keeps the calling thread at site 1 during the block."""
    with returning(), Network() as network:
        assert LIBC.unshare(CLONE_NEWNET) == 0, "a network namespace needs root"
        network.build(sites)
        yield network
