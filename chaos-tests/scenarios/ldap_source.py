"""People and groups are copied from another directory server, which changes and then fails. For `tests/system/ldap.rs` and
`make active-directory`. It needs root.

ldap_source.py PROGRAMS slapd|samba
"""

import imaplib
import json
import smtplib
import sys
import time

from peers.source_servers import Samba, Server, Slapd, replace
from rig.demo import PASSWORD as LOCAL_PASSWORD
from rig.demo import Demo
from rig.host import workplace
from rig.mail import log_in, message, subjects_in
from rig.wait import until
from rig.web import ACCOUNT_PAGE, Browser

PASSWORD, NEW_PASSWORD = "First-pa55word", "Second-pa55word"
# user1 has an account in the demo already.
NAMED = ["ann", "bob", "cid", "dan", "fay", "gus", "hal", "ivy", "joe", "user1"]


def fill(source):
    crowd = [f"p{number}" for number in range(source.crowd)]
    source.change([
        *source.first_entries(),
        *(source.person(uid, [f"{uid}@demo.test", f"{uid}.2@demo.test", f"{uid}@other.test"], PASSWORD) for uid in NAMED),
        *(source.person(uid, [f"{uid}@demo.test"]) for uid in crowd),
        source.group("crowd", [source.dn(uid) for uid in crowd]),
        source.group("optics", [source.dn("ann"), source.dn("dan")]),
        source.group("lab", [source.group_dn("optics"), source.dn("bob")], mail="lab@demo.test"),
    ])


def sync(demo, *options, status=0):
    report = demo.tool_json("ldap", "sync", *options, status=status)
    demo.wait_until_applied()
    return report


def accounts(demo):
    return {row["addresses"][0].split("@")[0]: row for row in demo.tool_json("account", "list")}


def problems(demo):
    """The subjects of the problems with the source that `holdfast status` shows."""
    status = demo.attempt("status")
    return [problem["subject"] for problem in json.loads(status.stdout)["problems"] if problem["kind"] == "ldap-source"]


def wait_for_problems(demo, *subjects):
    until(f"the problems are {subjects}", lambda: problems(demo) == list(subjects))


def accepts(demo, node, name, password):
    try:
        log_in(demo.port(node, 143), f"{name}@demo.test", password).logout()
        return True
    except imaplib.IMAP4.error as error:
        assert "AUTHENTICATIONFAILED" in str(error) or "CONTACTADMIN" in str(error), error
        return False


def send(demo, name, subject):
    with smtplib.SMTP("127.0.0.1", demo.port(1, 25)) as server:
        server.sendmail("zoe@example.net", [f"{name}@demo.test"], message(subject))


class Devices:
    """What a person has opened at node 1: a web session, an IMAP session and an app password."""

    def __init__(self, demo: Demo, name: str, password: str = PASSWORD) -> None:
        self.demo, self.name, self.browser = demo, name, Browser(demo, 1)
        self.browser.submit(ACCOUNT_PAGE, "/account/sign-in", address=f"{name}@demo.test", password=password)
        self.browser.submit('"secret">', action="make", name="phone")
        [self.app_password] = self.browser.secrets()
        self.imap = log_in(demo.port(1, 143), f"{name}@demo.test", self.app_password)

    def is_signed_in(self) -> bool:
        self.browser.open()
        return ACCOUNT_PAGE in self.browser.page

    def has_app_password(self) -> bool:
        return accepts(self.demo, 1, self.name, self.app_password)

    def is_connected(self) -> bool:
        try:
            return self.imap.noop()[0] == "OK"
        except (imaplib.IMAP4.error, OSError):
            return False

    def assert_stopped(self) -> None:
        until(f"the IMAP session of {self.name} has ended", lambda: not self.is_connected())
        assert not self.is_signed_in() and not self.has_app_password(), self.name


def copy_for_the_first_time(demo, source):
    wait_for_problems(demo, "copy")
    before = accounts(demo).keys()
    preview = sync(demo, "--dry-run")
    assert preview["changed"] == source.crowd + len(NAMED) + 3 and accounts(demo).keys() == before, preview["changed"]
    done = sync(demo)
    assert sorted(map(str, done["changes"])) == sorted(map(str, preview["changes"]))
    assert [change["name"] for change in done["changes"] if change["action"] == "adopt"] == ["user1@demo.test"]
    assert sync(demo)["changes"] == []
    assert demo.tool_json("ldap", "source", "status")["last_sync"]["people"] == source.crowd + len(NAMED)

    ann = accounts(demo)["ann"]
    assert (ann["addresses"], ann["uid"], ann["surname"]) == (["ann@demo.test", "ann.2@demo.test"], "ann", "Ann"), ann
    assert len(demo.tool_json("team", "show", "crowd")["members"]) == source.crowd
    assert all(accepts(demo, 1, name, PASSWORD) for name in ["ann", "cid", "user1"])
    assert not accepts(demo, 1, "user1", LOCAL_PASSWORD)
    send(demo, "lab", "to the lab")


def stop_without_times(demo: Demo, source: Slapd) -> None:
    """A default slapd tells no time of a reset, and has no lock but `shadowExpire`."""
    [warning] = demo.tool_json("ldap", "source", "status")["warnings"]
    assert "pwdChangedTime" in warning, warning
    ivy = Devices(demo, "ivy")
    source.change([source.set_password("ivy", NEW_PASSWORD), replace(source.dn("p100"), shadowExpire=18_000)])
    assert [(change["name"], change["details"]) for change in sync(demo)["changes"]] == [("p100@demo.test", "blocked")]
    # The node has to have stored the password, which it does in the background.
    until("the refusal counts", lambda: not accepts(demo, 2, "ivy", PASSWORD) and not ivy.is_signed_in())
    ivy.assert_stopped()
    source.add_password_policy()
    wait_for_problems(demo)


def stop_with_a_new_password_required(demo: Demo, source: Samba) -> None:
    """The help desk's usual reset sets `pwdLastSet` to 0. No copy sees the owner's own password between two of them."""
    assert demo.tool_json("ldap", "source", "status")["last_sync"]["without_password_time"] == 0
    password = PASSWORD
    for number in range(2):
        ivy = Devices(demo, "ivy", password)
        source.change([source.set_password("ivy", f"Handed-0ut-{number}"), replace(source.dn("ivy"), pwdLastSet=0)])
        sync(demo)
        ivy.assert_stopped()
        password = f"Chosen-pa55word-{number}"
        source.change([source.set_password("ivy", password)])


def stop_after_resets_and_expiry(demo: Demo, source: Server) -> None:
    gus, old = Devices(demo, "gus"), PASSWORD
    source.change([source.expire("gus")])
    for new in [NEW_PASSWORD, "Third-pa55word"]:
        fay = Devices(demo, "fay", old)
        # OpenLDAP keeps whole seconds.
        second = int(time.time())
        until("the next second has begun", lambda second=second: int(time.time()) > second)
        source.change([source.set_password("fay", new)])
        sync(demo)
        fay.assert_stopped()
        assert source.accepts("fay", old) == isinstance(source, Samba) and not accepts(demo, 1, "fay", old)
        old = new
    assert accepts(demo, 1, "fay", old)
    gus.assert_stopped()


def ignore_a_lockout(demo: Demo, source: Server) -> None:
    """Anybody can cause one, if the source is set up for it."""
    hal = Devices(demo, "hal")
    source.change([source.lock_out_after(3)])
    assert not any(source.accepts("hal", password) for password in ["guess 1", "guess 2", "guess 3", PASSWORD])
    assert not accepts(demo, 2, "hal", PASSWORD) and sync(demo)["changes"] == []
    assert hal.is_connected() and hal.is_signed_in() and hal.has_app_password()
    source.change([source.lock_out_after(0)])


def follow_changes(demo, source):
    # Bob's old DN goes to a newcomer, whose password must not open Bob's mailbox.
    source.change([source.rename("bob", "robert"), replace(source.dn("robert"), mail="robert@demo.test")])
    source.change([source.person("newcomer", ["newcomer@demo.test"], NEW_PASSWORD), source.rename("newcomer", "bob")])
    assert not accepts(demo, 2, "bob", NEW_PASSWORD) and accepts(demo, 2, "bob", PASSWORD)
    source.change([source.delete("bob"), source.disable("cid"), source.delete("dan"), source.set_password("ann", NEW_PASSWORD)])
    sync(demo)

    found = accounts(demo)
    assert found["robert"]["source_dn"].lower() == source.dn("robert") and "bob" not in found
    assert [(found[name]["state"], found[name]["source_status"]) for name in ["cid", "dan"]] == [("active", "blocked"), ("disabled", "removed")]
    assert demo.tool_json("team", "show", "optics")["members"] == ["ann@demo.test"]
    assert not accepts(demo, 1, "cid", PASSWORD) and not accepts(demo, 1, "ann", PASSWORD)
    send(demo, "cid", "to a blocked person")


def hold_mass_removal(demo, source):
    count = source.crowd // 16
    joe = Devices(demo, "joe")
    source.change([source.delete(f"p{number}") for number in range(count)])
    # Without addresses he no longer matches the filter.
    source.change([replace(source.dn("joe"), **dict.fromkeys(source.address_attributes, []))])
    assert sync(demo, status=3)["held_removals"] == count + 1
    assert accounts(demo)["p0"]["state"] == "active" and problems(demo) == ["removals"]
    assert accounts(demo)["joe"]["source_status"] == "suspended"
    joe.assert_stopped()
    send(demo, "joe", "during the hold")
    with log_in(demo.port(1, 143), "joe@demo.test", PASSWORD) as server:
        assert "during the hold" in subjects_in(server, "INBOX")

    source.change([replace(source.dn("joe"), mail="joe@demo.test")])
    assert sync(demo, status=3)["held_removals"] == count
    assert joe.is_signed_in() and joe.has_app_password()
    sync(demo, "--accept-removals")
    assert accounts(demo)["p0"]["state"] == "disabled" and problems(demo) == []


def outlast_an_outage(demo, source):
    source.stop()
    source.start(has_port_389=False)
    assert accepts(demo, 2, "ann", NEW_PASSWORD)
    wait_for_problems(demo, "ldap://localhost:389")

    source.stop()
    assert sync(demo, status=1)["changed"] == 0
    send(demo, "ann", "during the outage")
    # This node has never seen her password.
    with log_in(demo.port(3, 143), "ann@demo.test", NEW_PASSWORD) as server:
        assert subjects_in(server, "INBOX") == ["to the lab", "during the outage"]
    assert problems(demo) == ["ldap://localhost:389", "ldaps://localhost:636"]


def catch_up_on_the_schedule(demo):
    until("the schedule has copied Eve", lambda: "eve" in accounts(demo))
    wait_for_problems(demo)
    demo.tool_json("ldap", "source", "unlink", "dan@demo.test")
    assert accounts(demo)["dan"]["source_dn"] is None


def scenario(demo, source):
    source.start()
    fill(source)
    # The first start writes the cluster file.
    with demo.running():
        plain = demo.cluster_file.read_text()
    demo.cluster_file.write_text(plain.replace("[limits]\n", f"{source.table()}\n[limits]\n"))
    with demo.running():
        own_stop = stop_without_times if isinstance(source, Slapd) else stop_with_a_new_password_required
        stops = [own_stop, stop_after_resets_and_expiry, ignore_a_lockout]
        for step in [copy_for_the_first_time, *stops, follow_changes, hold_mass_removal, outlast_an_outage]:
            step(demo, source)
    demo.cluster_file.write_text(plain.replace("[limits]\n", f"{source.table()}interval_s = 5\n\n[limits]\n"))
    source.start()
    source.change([source.person("eve", ["eve@demo.test"])])
    with demo.running():
        catch_up_on_the_schedule(demo)


if __name__ == "__main__":
    with workplace() as work:
        server = {"slapd": Slapd, "samba": Samba}[sys.argv[2]](work / "source")
        try:
            scenario(Demo(sys.argv[1], work / "demo", accounts=1), server)
        finally:
            server.stop()
