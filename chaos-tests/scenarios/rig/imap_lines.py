"""An IMAP client that shows each line of a reply. `imaplib` has no IDLE, and hides response codes."""

import socket
from typing import Self

from rig.wait import PATIENCE_S, until


class SessionEnded(Exception):
    """The connection has ended before the tagged reply."""


class LineClient:
    """Logs in at a port on loopback. Repeats a login that fails temporarily."""

    def __init__(self, port: int, user: str, password: str) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=PATIENCE_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.line()

        def is_logged_in() -> bool:
            reply = self.ask(f'LOGIN "{user}" "{password}"')[-1]
            assert reply.startswith(("OK", "NO [UNAVAILABLE]")), reply
            return reply.startswith("OK")

        until(f"{user} is logged in", is_logged_in)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.input.close()
        self.socket.close()

    def send(self, text: str) -> None:
        self.socket.sendall(f"{text}\r\n".encode())

    def line(self) -> str:
        try:
            line = self.input.readline()
        except ConnectionError as error:
            raise SessionEnded from error
        if not line:
            raise SessionEnded
        return line.decode().rstrip("\r\n")

    def reply(self) -> list[str]:
        """The lines up to the tagged one, which comes last and without its tag."""
        lines = []
        while not (line := self.line()).startswith("tag "):
            lines.append(line)
        return [*lines, line.removeprefix("tag ")]

    def ask(self, command: str) -> list[str]:
        self.send(f"tag {command}")
        return self.reply()

    def ok(self, command: str) -> list[str]:
        """The untagged lines of a command, which must succeed."""
        *lines, status = self.ask(command)
        assert status.startswith("OK"), (command[:200], lines, status)
        return lines

    def idle(self) -> None:
        self.send("tag IDLE")
        while not self.line().startswith("+"):
            pass


def append_command(folder: str, *messages: bytes, flags: str = "") -> str:
    return f'APPEND "{folder}"' + "".join(f" ({flags}) {{{len(data)}+}}\r\n{data.decode()}" for data in messages)
