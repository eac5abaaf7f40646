"""Mail clients that keep what they have downloaded, for `migration.py`. Each can be pointed at another port."""

import re
import subprocess

from rig.mail import flags_in, log_in, ok, uid_in


class Mbsync:
    def __init__(self, directory, user, password):
        self.dir, self.user, self.password = directory, user, password
        (directory / "mail").mkdir(parents=True)

    def sync(self, port):
        """Returns the names of its message files, without their flags. A new download has a new name."""
        (self.dir / "rc").write_text(
            f'IMAPStore far\nHost 127.0.0.1\nPort {port}\nUser {self.user}\nPass "{self.password}"\nSSLType None\nAuthMechs PLAIN\n\n'
            f"MaildirStore near\nPath {self.dir}/mail/\nInbox {self.dir}/mail/INBOX\nSubFolders Verbatim\n\n"
            "Channel all\nFar :far:\nNear :near:\nPatterns *\nCreate Near\nExpunge Near\nSyncState *\n"
        )
        run = subprocess.run(["mbsync", "-c", self.dir / "rc", "all"], capture_output=True, text=True)
        assert run.returncode == 0 and "UIDVALIDITY change" not in run.stdout + run.stderr, run
        return {path.name.partition(":")[0] for path in self.dir.glob("mail/**/*,U=*")}


class Fetchmail:
    def __init__(self, directory, user, password):
        self.dir, self.user, self.password = directory, user, password
        directory.mkdir()

    def fetch(self, port):
        """Returns the subjects of all its downloads so far."""
        (self.dir / "rc").write_text(
            f'poll 127.0.0.1 service {port} protocol pop3 uidl auth password user "{self.user}" password "{self.password}" keep '
            f'sslproto "" mda "cat >>{self.dir}/downloaded"\n'
        )
        (self.dir / "rc").chmod(0o600)
        command = ["fetchmail", "-f", self.dir / "rc", "-i", self.dir / "ids", "--pidfile", self.dir / "pid"]
        run = subprocess.run(command, capture_output=True, text=True)
        assert run.returncode in (0, 1), run
        return re.findall(r"^Subject: (.*)$", (self.dir / "downloaded").read_text(), re.MULTILINE)


class Qresync:
    """Learns of changes in INBOX only by QRESYNC."""

    def __init__(self, user, password):
        self.user, self.password, self.validity, self.modseq, self.flags = user, password, None, 1, {}

    def sync(self, port):
        """Fails if it has missed a change."""
        with log_in(port, self.user, self.password) as server:
            ok(server.xatom("ENABLE", "QRESYNC"))
            if self.validity is None:
                self.validity = int(re.search(rb"UIDVALIDITY (\d+)", ok(server.status("INBOX", "(UIDVALIDITY)"))[0])[1])
            ok(server.select(f"INBOX (QRESYNC ({self.validity} {self.modseq}))", readonly=True))
            told = server.untagged_responses
            assert int(told["UIDVALIDITY"][0]) == self.validity, told
            for line in told.pop("VANISHED", []):
                for first, _, last in (part.partition(b":") for part in line.split()[-1].split(b",")):
                    self.flags = {uid: flags for uid, flags in self.flags.items() if not int(first) <= uid <= int(last or first)}
            self.flags.update((uid_in(line), flags_in(line)) for line in told.pop("FETCH", []))
            self.modseq = int(told["HIGHESTMODSEQ"][0])
            actual = {uid_in(line): flags_in(line) for line in ok(server.uid("FETCH", "1:*", "(FLAGS)"))}
            assert self.flags == actual, (self.flags, actual)
