"""Three people are invited and answer. The node that sends the invitations is killed. A step of `features.py`."""

from pathlib import Path

from rig.demo import Demo
from support.meetings import all_copies_agree


def run(site: Demo, _work: Path) -> None:
    all_copies_agree(site, invited=3, kills=1)
