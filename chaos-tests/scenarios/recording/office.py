"""A small office in a domain of its own, with calendars, shares, roles, a passkey and a legal hold with held mail.

`store` creates it with the release that is recorded. `check` uses all of it with a later release, so `check` has to
accept every office that was ever recorded.
"""

import re
import uuid
from typing import Any

from rig.demo import PASSWORD, Demo
from rig.mail import expunge, log_in, message, messages_in, ok, quoted
from rig.passkey import add_passkey, sign_in_by_passkey
from rig.wait import until
from rig.web import ACCOUNT_PAGE, CONSOLE_HOST, Browser
from support.meetings import Person, answers_in, meeting

SHARED_MESSAGE = message("shared")
HELD_WORD = "harbour"
HELD_MESSAGE = message("held", f"The {HELD_WORD} is closed.")


class Office:
    """`name` is also the name of the team and of the legal hold."""

    def __init__(self, demo: Demo, name: str) -> None:
        self.demo = demo
        self.name = name
        self.domain = f"{name}.test"
        # The owner shares a folder and a calendar with the colleague, and is under the legal hold.
        self.owner = f"owner@{self.domain}"
        self.colleague = f"colleague@{self.domain}"
        # The compliance officer has the passkey.
        self.officer = f"officer@{self.domain}"
        self.shared_account = f"desk@{self.domain}"
        self.room = f"room@{self.domain}"
        self.shared_folders = [f"Shared/{self.owner}/Archive", f"Shared/{self.shared_account}/INBOX"]

    def store(self) -> dict[str, Any]:
        """Returns the record that `check` needs. The cluster must have no deleted mail that is to be kept."""
        self.store_accounts()
        self.store_meeting()
        self.store_shares()
        self.store_held_mail()
        return {"user_handle": self.store_passkey(), "facts": self.facts(), "meetings": self.meetings()}

    def store_accounts(self) -> None:
        self.demo.tool(f"domain add {self.domain}")
        for address in (self.owner, self.colleague, self.officer):
            self.demo.tool(f"account add {address} --password-stdin", PASSWORD)
        self.demo.tool(f"team add {self.name}")
        self.demo.tool(f"team member add {self.name} {self.colleague}")
        self.demo.tool(f"shared add {self.shared_account} --team {self.name}")
        self.demo.tool(f"room add {self.room} --name Library")
        self.demo.tool(f"role add compliance-officer {self.officer}")
        self.demo.tool(f"role add help-desk --team {self.name} --domain {self.domain}")
        self.demo.tool(f"token create {self.name} --permission view-accounts --until 2099-03-31")
        self.demo.wait_until_applied()

    def store_meeting(self) -> None:
        owner = Person(self.demo, self.owner)
        assert owner.put(f"{owner.calendar}meeting.ics", meeting([self.colleague, self.room], organizer=self.owner), {})
        Person(self.demo, self.colleague).answer("TENTATIVE")
        answers = {self.colleague: "TENTATIVE", self.room: "ACCEPTED"}
        until("the organizer has both answers", lambda: answers_in(owner.lines()) == answers)

    def store_shares(self) -> None:
        grant = f"shared grant {self.owner} {self.colleague} --rights write"
        self.demo.tool(f"{grant} --folder Archive --until 2099-03-31")
        self.demo.tool(f"{grant} --calendar calendar")
        self.demo.wait_until_applied()
        with log_in(self.demo.port(1, 143), self.colleague, PASSWORD) as server:
            for folder in self.shared_folders:
                ok(server.append(quoted(folder), None, None, SHARED_MESSAGE))

    def store_held_mail(self) -> None:
        """Undelete is off meanwhile, so that nothing but the legal hold keeps the message."""
        self.demo.tool("case enable")
        self.demo.tool(f"hold add {self.name} --reason Inquiry --account {self.owner}")
        undelete_days = self.demo.tool_json("policy", "show")["undelete_days"]
        self.demo.tool("policy set --undelete-days 0")
        self.demo.wait_until_applied()
        with log_in(self.demo.port(1, 143), self.owner, PASSWORD) as server:
            ok(server.append("Trash", None, None, HELD_MESSAGE))
            ok(server.select("Trash"))
            expunge(server, "1")
        until(
            "the message is held", lambda: self.demo.tool_json("hold", "show", self.name)["accounts"][0]["held_bytes"]
        )
        self.demo.tool(f"policy set --undelete-days {undelete_days}")

    def store_passkey(self) -> str:
        browser = Browser(self.demo, 1, CONSOLE_HOST)
        browser.submit(self.officer, "/account/sign-in", address=self.officer, password=PASSWORD)
        browser.reload(ACCOUNT_PAGE)
        return add_passkey(browser)

    def facts(self) -> dict[str, list[Any]]:
        """The rows that each of some commands prints."""
        commands = [
            f"shared show {self.owner}",
            f"shared show {self.shared_account}",
            f"calendar list {self.owner}",
            f"calendar list {self.room}",
            f"hold show {self.name}",
            "room list",
            "role list",
            "token list",
        ]
        return {command: self.demo.told(command) for command in commands}

    def meetings(self) -> dict[str, list[str]]:
        """Each person's copy of the meeting, read by CalDAV."""
        return {address: Person(self.demo, address).lines() for address in (self.owner, self.colleague)}

    def check(self, record: dict[str, Any]) -> None:
        """Can be repeated on the same cluster."""
        for command, recorded_rows in record["facts"].items():
            rows = self.demo.told(command)
            for recorded in recorded_rows:
                assert any(contains_recorded(row, recorded) for row in rows), (command, recorded, rows)
        meetings = self.meetings()
        assert meetings == record["meetings"], (meetings, record["meetings"])
        self.check_shares()
        self.check_held_mail(record["user_handle"])

    def check_shares(self) -> None:
        with log_in(self.demo.port(1, 143), self.colleague, PASSWORD) as server:
            for folder in self.shared_folders:
                assert [data for _, data in messages_in(server, folder)] == [SHARED_MESSAGE], folder
            status, _ = server.select(quoted(f"Shared/{self.owner}/INBOX"))
            assert status == "NO", "the owner has not shared INBOX"
        colleague = Person(self.demo, self.colleague)
        _, listing = colleague.request("PROPFIND", f"/dav/calendars/{self.colleague}/", "", {"Depth": "1"})
        room_answers = set()
        for path in re.findall(r">(/dav/[^<]*/shared-[^<]*)<", listing.decode()):
            colleague.calendar = path
            room_answers.add(answers_in(colleague.lines()).get(self.room))
        # The owner's calendar has the meeting, and that of the shared account is empty.
        assert room_answers == {"ACCEPTED", None}, room_answers

    def check_held_mail(self, user_handle: str) -> None:
        """Only a case reads held mail. Its approval also shows that the officer's passkey and role work."""
        case = uuid.uuid4().hex[:8]
        search = f"--account {self.owner} --word {HELD_WORD}"
        self.demo.tool(f"case open {case} --reason Inquiry --auditor {self.colleague} {search}")
        browser = Browser(self.demo, 1, CONSOLE_HOST)
        sign_in_by_passkey(browser, user_handle)
        assert browser.open(f"/do/approve-case?name={case}") == 200, browser.page
        browser.submit("The case is approved", "/do/approve-case", name=case, confirmed="yes")
        self.demo.tool(f"case show {case} --wait")
        self.demo.wait_until_applied()
        with log_in(self.demo.port(1, 143), self.colleague, PASSWORD) as server:
            [row] = ok(server.list('""', f'"Shared/case-{case}@*/{self.owner}*"'))
            copies = [data for _, data in messages_in(server, row.decode().split('"')[-2])]
        assert copies == [HELD_MESSAGE], copies
        self.demo.tool(f"case close {case} --yes")


def contains_recorded(value: Any, recorded: Any) -> bool:
    """Whether `value` has everything that was recorded. Later releases may add fields."""
    if isinstance(value, dict) and isinstance(recorded, dict):
        return all(key in value and contains_recorded(value[key], recorded[key]) for key in recorded)
    if isinstance(value, list) and isinstance(recorded, list):
        return len(value) == len(recorded) and all(map(contains_recorded, value, recorded))
    return value == recorded
