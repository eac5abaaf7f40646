"""Runs every command of docs/tour.md, and compares the output with the page. For `tests/system/tour.rs`; needs root.

tour.py PROGRAMS

The first `sh` block of the page prepares a terminal, and the second starts the demo. Each further block runs once and
must succeed, except that a block marked `sh repeat` runs until its output matches. A `text` block shows lines that the
commands before it must print, in that order. There, `...` stands for any text, and a number for any number. Of a
table that is marked `text varies`, only the header is compared.
"""

import contextlib
import os
import pty
import re
import subprocess
import sys
import termios
from dataclasses import dataclass
from pathlib import Path

from rig.host import background, workplace
from rig.wait import until

PAGE = Path(__file__).resolve().parents[2] / "docs/tour.md"
# Wide enough that no table wraps its cells.
TERMINAL_SIZE = (50, 1000)


@dataclass
class Step:
    commands: str
    is_repeated: bool
    shown: str = ""


def read_steps() -> list[Step]:
    steps: list[Step] = []
    for kind, text in re.findall(r"(?ms)^```(.*?)\n(.*?)^```$", PAGE.read_text()):
        if kind == "text":
            steps[-1].shown += text
        elif kind == "text varies":
            steps[-1].shown += text.splitlines(keepends=True)[0]
        else:
            assert kind in ("sh", "sh repeat"), f"a block of the unknown kind {kind!r}"
            steps.append(Step(text, is_repeated=kind == "sh repeat"))
    return steps


def normalized(line: str) -> str:
    """Removes padding and the values of numbers. The digits in a name such as n1 stay."""
    return re.sub(r"\b\d+(\.\d+)?\b", "0", " ".join(line.split()))


def first_missing_line(shown: str, output: str) -> str | None:
    printed = map(normalized, output.splitlines())
    for line in shown.splitlines():
        if line in ("", "..."):
            continue
        pattern = re.compile(".*".join(re.escape(part.strip()) for part in normalized(line).split("...")))
        if not any(map(pattern.fullmatch, printed)):
            return line
    return None


def run_on_terminal(script: str) -> tuple[int, str]:
    """Returns the exit status and the output. In a pipe, the tool would not print the tables that the page shows."""
    reader, terminal = pty.openpty()
    termios.tcsetwinsize(terminal, TERMINAL_SIZE)
    command = ["bash", "-c", script]
    with subprocess.Popen(
        command, stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal, start_new_session=True
    ) as shell:
        os.close(terminal)
        output = b""
        # Linux reports the end of a terminal's output as an error.
        with contextlib.suppress(OSError):
            while chunk := os.read(reader, 4096):
                output += chunk
    os.close(reader)
    return shell.returncode, output.decode()


def follow(step: Step, preparation: str) -> None:
    # A repeated block may go on after `holdfast status` has reported a problem.
    script = ("" if step.is_repeated else "set -e\n") + preparation + step.commands
    report = ""

    def prints_what_is_shown() -> bool:
        nonlocal report
        status, output = run_on_terminal(script)
        missing = first_missing_line(step.shown, output)
        report = f"{step.commands}{output}(exit status {status}, missing line: {missing})\n"
        return missing is None and (step.is_repeated or status == 0)

    try:
        if step.is_repeated:
            until("the output matches the page", prints_what_is_shown)
        else:
            assert prints_what_is_shown()
    finally:
        print(report, flush=True)


def take_the_tour(programs: Path, home: Path) -> None:
    (home / "debug").symlink_to(programs)
    os.environ.update(HOME=str(home), CARGO_TARGET_DIR=str(home), NO_COLOR="1", TERM="dumb")
    preparation, start, *steps = read_steps()
    assert steps
    log = home / "demo.log"
    command = ["bash", "-e", "-c", f"{preparation.commands}exec {start.commands}"]
    with log.open("w") as output, background(command, stdout=output) as demo:
        until("the demo is ready", lambda: first_missing_line(start.shown, log.read_text()) is None)
        for step in steps:
            follow(step, preparation.commands)
    assert demo.returncode == 0, f"the demo has exited with status {demo.returncode}"


if __name__ == "__main__":
    with workplace() as directory:
        take_the_tour(Path(sys.argv[1]).resolve(), directory)
