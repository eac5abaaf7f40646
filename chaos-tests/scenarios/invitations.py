"""500 people are invited and answer while leaders are killed. No mail comes twice, and all copies agree. Needs root.

invitations.py PROGRAMS [PEOPLE]
"""

import sys

from rig.demo import Demo
from rig.host import workplace
from support.meetings import all_copies_agree


def main(programs: str, invited: int) -> None:
    with workplace() as work, Demo(programs, work / "demo", groups=4, accounts=1 + invited).running() as demo:
        all_copies_agree(demo, invited, kills=3)


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else 500)
