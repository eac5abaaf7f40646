"""Thunderbird, and Evolution's backend as a client of CardDAV and CalDAV. Both need root, and a network namespace that has only loopback."""

import contextlib
import json
import os
import pathlib
import select
import signal
import socket
import subprocess

from rig.demo import PASSWORD
from rig.host import background, is_listening
from rig.wait import PATIENCE_S, until
from support.address_books import OWNER

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "clients/carddav"
MARIONETTE_PORT = 2828
MOUNTS = 'mount --bind "$HOME/resolv.conf" /etc/resolv.conf && mount --bind "$0" /etc/ssl/certs/ca-certificates.crt && exec "$@"'
THUNDERBIRD_PREFERENCES = {
    # Loopback alone counts as offline.
    "network.manage-offline-status": False,
    "offline.autoDetect": False,
    "mail.provider.suppress_dialog_on_startup": True,
    "mail.shell.checkDefaultClient": False,
    "mailnews.start_page.enabled": False,
    "datareporting.policy.dataSubmissionEnabled": False,
}


@contextlib.contextmanager
def confined(home, ca, command, variables, **options):
    """Runs a program in a new home directory. It has no route, name server, proxy or bus that leads out of the namespace."""
    links = json.loads(subprocess.run(["ip", "-json", "link", "show", "up"], check=True, capture_output=True).stdout)
    assert [link["ifname"] for link in links if link] == ["lo"], links
    home.mkdir(exist_ok=True)
    (home / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    buses = dict.fromkeys(["DBUS_SESSION_BUS_ADDRESS", "DBUS_SYSTEM_BUS_ADDRESS"], f"unix:path={home}/no-bus")
    places = dict.fromkeys(["HOME", "TMPDIR", "XDG_RUNTIME_DIR"], str(home))
    environment = {"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", **places, **buses, **variables}
    command = ["unshare", "--mount", "sh", "-c", MOUNTS, ca, *command]
    with (home / "log").open("w") as log:
        options = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, **options}
        with subprocess.Popen(command, env=environment, start_new_session=True, **options) as process:
            try:
                yield process
            except Exception:
                print((home / "log").read_text()[-4000:])
                raise
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)


@contextlib.contextmanager
def display():
    """Its socket is abstract, and so belongs to the network namespace."""
    command = ["Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-nolisten", "unix"]
    with background(command, stdout=subprocess.PIPE, text=True) as server:
        yield f":{int(server.stdout.readline())}"


class Thunderbird:
    """Calls the functions of a script by Marionette, Mozilla's protocol for remote control."""

    def __init__(self, stream, script):
        self.stream = stream
        self.receive()
        self.command("WebDriver:NewSession")
        self.command("WebDriver:SetTimeouts", script=120_000)
        self.command("Marionette:SetContext", value="chrome")
        self.command("WebDriver:ExecuteScript", script=script.read_text(), args=[])

    def receive(self):
        length = b"".join(iter(lambda: self.stream.read(1).strip(b":"), b""))
        assert length, "Thunderbird has ended"
        return json.loads(self.stream.read(int(length)))

    def command(self, name, **parameters):
        message = json.dumps([0, 1, name, parameters]).encode()
        self.stream.write(b"%d:%s" % (len(message), message))
        self.stream.flush()
        _, _, error, result = self.receive()
        assert not error, error
        return result

    def call(self, function, *arguments):
        script = f"return window.scenario.{function}(...arguments).then(result => JSON.stringify(result ?? null))"
        return json.loads(self.command("WebDriver:ExecuteScript", script=script, args=arguments)["value"])


@contextlib.contextmanager
def thunderbird(home, ca, script=SCRIPTS / "with_thunderbird.js"):
    """A new profile that trusts the CA."""
    (home / "profile").mkdir(parents=True)
    preferences = (f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in THUNDERBIRD_PREFERENCES.items())
    (home / "profile/user.js").write_text("".join(preferences))
    for arguments in [["-N", "--empty-password"], ["-A", "-n", "demo", "-t", "C,,", "-i", ca]]:
        subprocess.run(["certutil", "-d", f"sql:{home}/profile", *arguments], check=True)
    command = ["thunderbird", "--marionette", "--remote-allow-system-access", "--no-remote", "--profile", home / "profile"]
    with display() as name, confined(home, ca, command, {"DISPLAY": name, "MOZ_CRASHREPORTER_DISABLE": "1"}) as process:
        until("Thunderbird listens", lambda: process.poll() is not None or is_listening(MARIONETTE_PORT))
        with socket.create_connection(("127.0.0.1", MARIONETTE_PORT), timeout=180) as connection:
            yield Thunderbird(connection.makefile("rwb"), script)


class Evolution:
    """Calls the functions of `clients/carddav/with_evolution.py`."""

    def __init__(self, process):
        self.process = process

    def call(self, function, *arguments):
        print(json.dumps([function, *arguments]), file=self.process.stdin, flush=True)
        assert select.select([self.process.stdout], [], [], PATIENCE_S)[0], f"Evolution hangs in {function}"
        answer = json.loads(self.process.stdout.readline())
        assert "error" not in answer, (function, answer)
        return answer["result"]


@contextlib.contextmanager
def evolution(home, ca):
    """It gets a bus of its own."""
    # Only the system's Python has the system's libraries.
    command = ["dbus-run-session", "/usr/bin/python3", "-B", SCRIPTS / "with_evolution.py", OWNER, PASSWORD]
    variables = {"GIO_USE_NETWORK_MONITOR": "base", "GIO_USE_PROXY_RESOLVER": "dummy", "GSETTINGS_BACKEND": "memory"}
    with confined(home, ca, command, variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield Evolution(process)
