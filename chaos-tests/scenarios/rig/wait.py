"""Waiting for a state. The deadline only ends a run that hangs: no scenario measures time with it."""

import imaplib
import poplib
import smtplib
import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")

PATIENCE_S = 120
# Many conditions run the tool, which costs CPU. So the interval grows from the first to the second.
POLL_INTERVAL_MIN_S = 0.05
POLL_INTERVAL_MAX_S = 0.5
LOGIN_INTERVAL_S = 0.2
TEMPORARY_CODES = ("[UNAVAILABLE]", "[SYS/TEMP]", "[IN-USE]", "(454,")


def until(
    what: str,
    condition: Callable[[], T | None],
    timeout_s: float = PATIENCE_S,
    interval_max_s: float = POLL_INTERVAL_MAX_S,
) -> T:
    """Waits until `condition` returns something true, and returns that."""
    deadline = time.monotonic() + timeout_s
    interval_s = POLL_INTERVAL_MIN_S
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(interval_s)
        interval_s = min(1.5 * interval_s, interval_max_s)
    return result


def patiently(log_in: Callable[[], T]) -> T:
    """Repeats a login while the server refuses it with a temporary error."""
    deadline = time.monotonic() + PATIENCE_S
    while True:
        try:
            return log_in()
        except (imaplib.IMAP4.error, poplib.error_proto, smtplib.SMTPException) as error:
            if time.monotonic() > deadline or not any(code in str(error) for code in TEMPORARY_CODES):
                raise
        time.sleep(LOGIN_INTERVAL_S)
