"""Uses the calendars, shares, roles, passkeys and legal holds of a recording, for `tests/system/released.rs`.

check_recording.py PROGRAMS running DIRECTORY BASE_PORT OFFICES    in a demo that runs on a recorded data directory
check_recording.py PROGRAMS backup FILE                            after restoring a recorded backup; needs root
"""

import json
import subprocess
import sys
from pathlib import Path

from recording.office import Office
from rig.demo import Demo
from rig.host import workplace


def check_offices(demo: Demo, file: Path) -> None:
    offices = json.loads(file.read_text())
    assert offices, f"{file} has no office"
    for name, record in offices.items():
        Office(demo, name).check(record)


def running(programs: str, directory: str, base_port: str, offices: str) -> None:
    check_offices(Demo(programs, Path(directory), base_port=int(base_port)), Path(offices))


def backup(programs: str, packed: str) -> None:
    with workplace() as work:
        subprocess.run(["tar", "--zstd", "--extract", "--file", packed, "--directory", work], check=True)
        demo = Demo(programs, work / "demo", nodes=1)
        demo.options += ["--restore-from", work / "archive", "--key", work / "backup.key"]
        with demo.running():
            check_offices(demo, work / "offices.json")


if __name__ == "__main__":
    {"running": running, "backup": backup}[sys.argv[2]](sys.argv[1], *sys.argv[3:])
