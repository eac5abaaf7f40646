"""Ann signs in with a second factor while a node is killed, makes app passwords and restores mail, and the administrator ends her
sessions. A step of `features.py`.
"""

import imaplib
import subprocess

from rig.demo import ANN, PASSWORD
from rig.ldap import INVALID_CREDENTIALS, dn, trusting, wait_at_all_nodes
from rig.mail import expunge, log_in, message, ok, subjects_in
from rig.wait import until
from rig.web import ACCOUNT_PAGE, CODE_PAGE, SIGN_IN_PAGE, Browser, next_totp, totp

NEEDS_APP_PASSWORD = "use an app password from the account page"
NEW_PASSWORD = "lantern gravel mitten orbit"
SOME_NODES_DID_NOT_ANSWER = 3


def imap_answer(demo, password):
    try:
        with log_in(demo.port(3, 143), ANN, password) as server:
            return server.select("INBOX")[0]
    except imaplib.IMAP4.error as refusal:
        return str(refusal)


def ldap_answer(demo, password):
    """Returns the result code of a bind, and the DN or the server's reason."""
    command = ["ldapwhoami", "-x", "-H", f"ldaps://127.0.0.1:{demo.port(3, 636)}", "-D", ANN, "-w", password]
    run = subprocess.run(command, env=trusting(demo.ca_file), capture_output=True, text=True)
    return run.returncode, (run.stdout or run.stderr.partition("additional info:")[2]).strip()


def has_second_factor(demo):
    return demo.tool_json("account", "show", ANN)["has_second_factor"]


def set_up_second_factor(demo):
    """Returns the key and the recovery codes."""
    assert not has_second_factor(demo)
    browser = Browser(demo, 1)
    browser.sign_in(ACCOUNT_PAGE)
    browser.submit("Scan this picture", action="begin-second-factor")
    [key] = browser.find('name="key" value="([^"]+)')
    browser.submit("Your second factor is on.", action="confirm-second-factor", key=key, code=totp(key))
    recovery_codes = browser.secrets()
    assert len(set(recovery_codes)) == 10, recovery_codes
    assert has_second_factor(demo)
    browser.submit("You are signed out.", action="sign-out")
    demo.wait_until_applied()
    return key, recovery_codes


def sign_in_while_a_node_is_killed(demo, key):
    browser = Browser(demo, 1)
    browser.sign_in(CODE_PAGE)
    demo.kill(1)
    browser.node = 2
    until("n2 answers without n1", lambda: browser.open() != 503)
    browser.reload(CODE_PAGE)
    browser.type_code(ACCOUNT_PAGE, next_totp(key))
    return browser


def use_app_passwords(demo, browser):
    """Returns the one for mail."""
    assert imap_answer(demo, PASSWORD) == f"[AUTHENTICATIONFAILED] {NEEDS_APP_PASSWORD}"
    assert ldap_answer(demo, PASSWORD) == (INVALID_CREDENTIALS, NEEDS_APP_PASSWORD)

    def make(name, **fields):
        browser.submit(f"This is the app password for {name}:", action="make", name=name, has_scopes="on", **fields)
        return browser.secrets()[0]

    for_mail, for_ldap = make("phone", mail="on"), make("wiki", ldap="on", last_day="2099-03-31")
    assert imap_answer(demo, for_mail) == "OK"
    assert ldap_answer(demo, for_mail) == (INVALID_CREDENTIALS, "")
    Browser(demo, 3).sign_in("App passwords do not work on this page.", for_mail, status=403)
    assert ldap_answer(demo, for_ldap) == (0, f"dn:{dn('user1')}")
    assert imap_answer(demo, for_ldap).startswith("[AUTHENTICATIONFAILED]")
    rows = [(row["name"], row["scopes"], row["end_date"]) for row in demo.tool_json("account", "app-password", "list", ANN)]
    assert rows == [("phone", ["mail"], None), ("wiki", ["ldap"], "2099-03-31")], rows
    return for_mail


def restore_deleted_mail(demo, browser, password):
    def deleted():
        return sorted(browser.find('class="reason"><bdi>([^<]+)'))

    with log_in(demo.port(3, 143), ANN, password) as server:
        notices = ["A second factor was set up for your account"] + 2 * ["An app password was made for your account"]
        assert subjects_in(server, "INBOX") == notices
        ok(server.select("INBOX"))
        ok(server._simple_command("MOVE", "1:3", "Archive"))
        for subject in ["kept", "one", "two", "three"]:
            ok(server.append("INBOX", None, None, message(subject)))
        ok(server.select("INBOX"))
        expunge(server, "2:4")
        browser.submit("Restore all 3 messages", action="find-deleted")
        assert deleted() == ["one", "three", "two"], browser.page
        [item] = browser.find('(?s)<bdi>two</bdi>.*?name="item" value="([^"]+)')
        browser.submit("1 message is back in INBOX.", action="undelete", item=item)
        assert deleted() == ["one", "three"], browser.page
        assert subjects_in(server, "INBOX") == ["kept", "two"]
        browser.submit("2 messages are back in INBOX.", action="undelete")
        assert deleted() == [], browser.page
        assert sorted(subjects_in(server, "INBOX")) == ["kept", "one", "three", "two"]


def end_sessions(demo, browser, recovery_codes):
    def sign_in_again(password=PASSWORD):
        demo.wait_until_applied()
        browser.reload(SIGN_IN_PAGE)
        browser.sign_in(CODE_PAGE, password)
        browser.type_code(ACCOUNT_PAGE, recovery_codes.pop())
        assert browser.find(r"Unused recovery codes: <strong>(\d+)") == [str(len(recovery_codes))], browser.page

    demo.tool_json("session", "end", ANN, status=SOME_NODES_DID_NOT_ANSWER)
    sign_in_again()
    demo.tool_json("account", "lock", ANN)
    demo.tool_json("account", "unlock", ANN)
    sign_in_again()
    demo.tool_json("account", "passwd", ANN, "--password-stdin", line=NEW_PASSWORD)
    sign_in_again(NEW_PASSWORD)
    assert demo.tool_json("account", "app-password", "list", ANN) == []


def remove_second_factor(demo):
    demo.tool_json("account", "second-factor", "remove", ANN)
    demo.wait_until_applied()
    assert not has_second_factor(demo)
    Browser(demo, 3).sign_in(ACCOUNT_PAGE, NEW_PASSWORD)
    assert imap_answer(demo, NEW_PASSWORD) == "OK"


def run(demo, _work):
    wait_at_all_nodes(demo, "(uid=user1)", 1)
    key, recovery_codes = set_up_second_factor(demo)
    browser = sign_in_while_a_node_is_killed(demo, key)
    mail_password = use_app_passwords(demo, browser)
    restore_deleted_mail(demo, browser, mail_password)
    end_sessions(demo, browser, recovery_codes)
    remove_second_factor(demo)
