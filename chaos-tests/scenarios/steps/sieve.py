"""People upload filters with sieve-connect and use the account page, and nodes are killed while mail arrives. A step of
`features.py`.
"""

import collections
import contextlib
import shutil
import smtplib
import subprocess
import threading

from rig.demo import PASSWORD
from rig.mail import log_in, subjects_in
from rig.wait import until
from rig.web import post_account_form

# No other step uses these accounts.
ANN, BOB, CID, EVE = (f"user{number}@demo.test" for number in range(6, 10))
FORWARDING_NOTICE = "Your mail is forwarded to a new address"
# With CRLF and letters beyond ASCII, which must come back as they are.
RULES = """require ["fileinto", "mailbox", "variables", "vacation-seconds", "editheader", "enotify"];\r
# Grüße\r
if header :matches "subject" "*" {\r
    fileinto :create "Filed";\r
    redirect "%s";\r
    vacation :seconds 0 :subject "${1}" "I am away.";\r
    notify :message "new ${1}" "mailto:%s";\r
    deleteheader "Subject";\r
    addheader "Subject" "edited ${1}";\r
    fileinto :create "Edited";\r
}\r
""" % (BOB, BOB)


def sieve_connect(demo, node, *arguments):
    command = ["sieve-connect", "-s", "localhost", "-4", "-p", str(demo.port(node, 190)), "-u", ANN, "--passwordfd", "0"]
    command += ["--nosrv", "--tlscafile", demo.ca_file, *arguments]
    return subprocess.run(command, input=PASSWORD + "\n", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def send(demo, node, sender, recipient, subject):
    """Sends a message again until it is accepted, as a mail server would."""

    def attempt():
        message = f"To: {recipient}\r\nSubject: {subject}\r\nMessage-ID: <{subject}@demo.test>\r\n\r\nx\r\n"
        try:
            server = smtplib.SMTP("127.0.0.1", demo.port(node, 25), "client.example", timeout=60)
            server.sendmail(sender, recipient, message)
        except OSError:
            return False
        with contextlib.suppress(OSError):
            server.quit()
        return True

    until(f"{subject} is accepted", attempt)


def subjects(demo, user, folder="INBOX"):
    with log_in(demo.port(3, 143), user, PASSWORD) as server:
        return collections.Counter(subjects_in(server, folder))


def upload_rules(demo, work):
    good, bad, copy = work / "good.sieve", work / "bad.sieve", work / "copy.sieve"
    good.write_bytes(RULES.encode())
    bad.write_text('keep;\nfileinto "Filed";\n')
    refused = sieve_connect(demo, 1, "--upload", "--localsieve", bad, "--remotesieve", "rules")
    assert refused.returncode != 0 and "line 2" in refused.stdout, refused
    for node, action in enumerate([["--upload", "--localsieve", good], ["--activate"], ["--download", "--localsieve", copy]], 1):
        run = sieve_connect(demo, node, *action, "--remotesieve", "rules")
        assert run.returncode == 0, run
    assert "Grüße" in copy.read_text()
    stored = subprocess.run(demo.command("sieve", "get", ANN), stdout=subprocess.PIPE).stdout
    assert stored == good.read_bytes(), stored
    demo.wait_until_applied()


def kill_nodes_during_delivery(demo):
    accepted, is_done = [], threading.Event()

    def send_mail():
        while not is_done.is_set():
            send(demo, len(accepted) % 3 + 1, CID, ANN, f"m{len(accepted)}")
            accepted.append(f"m{len(accepted)}")

    sender = threading.Thread(target=send_mail, daemon=True)
    sender.start()
    for node in [1, 2, 3, None]:
        wanted = len(accepted) + 6
        until("each node has accepted mail", lambda: len(accepted) >= wanted)
        if node:
            demo.kill(node)
            demo.restart(node)
    is_done.set()
    sender.join()
    expected = {(ANN, "Filed"): [""], (ANN, "Edited"): ["edited "], (BOB,): ["", "new "], (CID,): [""]}
    for place, prefixes in expected.items():
        once = collections.Counter(prefix + subject for prefix in prefixes for subject in accepted)
        until(f"{place} has all mail", lambda: not once - subjects(demo, *place))
        assert subjects(demo, *place) == once, place
    assert subjects(demo, ANN) == {FORWARDING_NOTICE: 1}
    assert 'script "rules" line 4: fileinto "Filed"' in demo.tool(f"trace {ANN} --limit 1000")


def use_account_page(demo):
    post_account_form(demo, EVE, f"action=forward&forward_to={BOB}&keeps_copy=on")
    demo.tool(f"account vacation {EVE} --subject Away --text Soon.")
    demo.wait_until_applied()
    assert "It is <strong>on</strong>" in post_account_form(demo, EVE, "")
    send(demo, 2, CID, EVE, "question")
    until("the copy and the reply arrive", lambda: subjects(demo, BOB)["question"] and subjects(demo, CID)["Away"])
    assert subjects(demo, EVE) == {FORWARDING_NOTICE: 1, "question": 1}
    demo.tool(f"account forward {BOB} {CID}")
    demo.tool(f"account forward {BOB} --stop")
    assert subjects(demo, BOB)[FORWARDING_NOTICE] == 1


def export_and_import(demo, work):
    demo.tool_json("export", ANN, work / "Maildir")
    demo.tool_json("import", EVE, work / "Maildir")
    assert demo.tool_json("sieve", "list", EVE)["scripts"] == demo.tool_json("sieve", "list", ANN)["scripts"] != []
    demo.tool_json("import", EVE, work / "Maildir")
    # Her own notice, and the copy of Ann's.
    assert subjects(demo, EVE)[FORWARDING_NOTICE] == 2

    (work / "Maildir" / "sieve" / "rules.sieve").write_text('require "vnd.unknown";')
    for _ in range(2):
        (missing,) = demo.tool_json("import", CID, work / "Maildir", status=3)["accounts"][0]["missing"]
        assert "vnd.unknown" in missing and subjects(demo, CID)["Your mail filters are not active"] == 1
    demo.tool_json("sieve", "put", CID, "rules", work / "good.sieve", "--activate")
    # The script that runs here may be a correction, or an older version.
    (missing,) = demo.tool_json("import", CID, work / "Maildir", status=3)["accounts"][0]["missing"]
    assert "a different script of that name" in missing
    shutil.copy(work / "good.sieve", work / "Maildir" / "sieve" / "rules.sieve")
    demo.tool_json("import", CID, work / "Maildir")
    assert "is the source itself" in demo.tool_json("mailbox", "merge", BOB, "--from", BOB, "--into", "Self", status=1)
    notes = demo.tool_json("import", BOB, work / "Maildir", "--into", "Ann")["accounts"][0]["notes"]
    assert "--into leaves out the Sieve scripts" in notes and demo.tool_json("sieve", "list", BOB)["scripts"] == []


def run(demo, work):
    upload_rules(demo, work)
    kill_nodes_during_delivery(demo)
    use_account_page(demo)
    export_and_import(demo, work)
