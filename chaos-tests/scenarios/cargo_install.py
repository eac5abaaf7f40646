"""Installs the last commit with the README's `cargo install`, outside the checkout. A cluster of three nodes then runs
with these programs, and serves mail while a node is killed. Needs root.
"""

import os
import subprocess
import tempfile
import time
from pathlib import Path

from rig.demo import ANN, Demo
from rig.host import workplace
from rig.mail import message, send, subject_of
from rig.wait import until

REPOSITORY = Path(__file__).resolve().parents[2]


def install(root: Path) -> None:
    # A user has none of the settings with which the tests are built.
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("RUSTC_", "MAKE"))}
    environment.pop("CARGO_TARGET_DIR", None)
    if os.uname().machine == "x86_64":
        environment["CXXFLAGS"] = "-msse4.2"
    command = ["cargo", "install", "--locked", "--git", REPOSITORY.as_uri(), "cli", "node"]
    # In a directory with the build of another commit, cargo would install that build: rust-lang/cargo#13259.
    target_dir = root / "target"
    started = time.monotonic()
    subprocess.run([*command, "--root", root, "--target-dir", target_dir], cwd=root, env=environment, check=True)
    print(f"ok: cargo install took {(time.monotonic() - started) / 60:.0f} minutes", flush=True)


def serve_with_a_killed_node(demo: Demo) -> None:
    subjects: list[str] = []

    def check_mail(subject: str, nodes: list[int]) -> None:
        send(demo.port(nodes[0], 25), "zoe@example.net", ANN, message(subject))
        subjects.append(subject)
        for node in nodes:
            until(f"n{node} has {subject}", lambda at=node: list(map(subject_of, demo.inbox(at, ANN))) == subjects)
        print(f"ok: {subject}", flush=True)

    check_mail("all nodes serve", list(demo.nodes))
    leader = demo.leader_of(ANN)
    demo.kill(leader)
    check_mail("two nodes serve", [node for node in demo.nodes if node != leader])
    demo.recover()
    check_mail("the killed node is back", [leader])


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="holdfast-") as directory:
        install(Path(directory))
        with workplace() as work, Demo(Path(directory) / "bin", work / "demo").running() as running:
            serve_with_a_killed_node(running)
