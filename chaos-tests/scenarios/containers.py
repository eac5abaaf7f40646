"""Builds the image with podman, and follows docs/admin/containers.md with podman and docker-compose. Mail goes in and
out through the published ports, also while a node is killed. Nodes get other addresses, restart in turn, lose their
quorum, and return with empty volumes.

No registry is needed: mmdebstrap makes the base image, unless BASE_TARBALL names a root file system of Debian.

usage: containers.py PROGRAMS
"""

import contextlib
import http.client
import imaplib
import json
import os
import shutil
import smtplib
import ssl
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from rig.compose import Project, confine_podman, project_in, run
from rig.host import resolve_on_loopback, workplace
from rig.mail import letter, subjects_in
from rig.wait import patiently, until

HERE = Path(__file__).resolve().parent
PACKAGING = HERE.parents[1] / "node/packaging/container"
# The address at which each node publishes its ports.
NODES = {"n1": "127.0.0.1", "n2": "127.0.0.2", "n3": "127.0.0.3"}
SMARTHOST = "192.0.2.1"
INIT = ("init", "--bundles-only", "--bundles", "/bundles")
ANN = "ann@example.org"
PASSWORD = "seven-otters-swim-upstream"
# Well below the interval of the periodic lookup.
FOUND_AGAIN_MAX_S = 15


def build_image(programs: Path, work: Path) -> None:
    tarball = os.environ.get("BASE_TARBALL")
    if not tarball:
        tarball = work / "base.tar"
        run("mmdebstrap", "--variant=apt", run("sh", "-c", ". /etc/os-release && echo $VERSION_CODENAME"), tarball)
    run("podman", "import", tarball, "localhost/debian-base")
    run("env", "ENGINE=podman", "BASE=localhost/debian-base", PACKAGING / "build", f"BUILT={programs}")
    print("ok: the image is built", flush=True)


def any_certificate() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


class Cluster:
    def __init__(self, project: Project) -> None:
        self.project = project
        self.recovery_key = ""
        self.subjects: list[str] = []

    def tool(self, *arguments: str, stdin: str = "") -> str:
        result = self.project.run("admin", *arguments, stdin=stdin)
        assert result.returncode == 0, f"{arguments}:\n{result.stdout}{result.stderr}"
        return result.stdout

    def ask(self, node: str, path: str) -> tuple[int, str]:
        """The status and body from the metrics port, which is asked from outside the container."""
        connection = http.client.HTTPConnection(self.project.address(node), 10091, timeout=10)
        try:
            with contextlib.closing(connection):
                connection.request("GET", path)
                response = connection.getresponse()
                return response.status, response.read().decode().strip()
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error)

    def wait_until_ready(self, node: str) -> None:
        until(f"{node} is ready", lambda: self.ask(node, "/readyz") == (200, "ok"))

    def wait_until_healthy(self) -> None:
        for node in NODES:
            self.wait_until_ready(node)
        until("the cluster is healthy", lambda: self.project.run("admin", "status").returncode == 0)

    def replica_ids(self, node: str) -> set[int]:
        groups = json.loads(self.tool("status", "--json"))["groups"]
        return {replica["replica"] for group in groups for replica in group["replicas"] if replica["node"] == node}

    def submit(self, node: str, to: str, subject: str) -> None:
        def attempt() -> None:
            with smtplib.SMTP_SSL(NODES[node], 10465, "client.test", context=any_certificate()) as server:
                server.login(ANN, PASSWORD)
                server.sendmail(ANN, [to], letter(ANN, to, subject))

        patiently(attempt)

    def check_mail(self, subject: str, sent_at: str, read_at: str) -> None:
        """Sends a message to Ann, and finds it after all earlier ones."""

        def log_in() -> imaplib.IMAP4:
            server = imaplib.IMAP4_SSL(NODES[read_at], 10993, ssl_context=any_certificate())
            server.login(ANN, PASSWORD)
            return server

        self.submit(sent_at, ANN, subject)
        self.subjects.append(subject)
        with patiently(log_in) as server:
            until(f"{subject} arrives", lambda: subjects_in(server, "INBOX") == self.subjects)
        print(f"ok: {subject}", flush=True)


def set_up(cluster: Cluster) -> None:
    project = cluster.project
    cluster.recovery_key = json.loads(cluster.tool(*INIT, "--json"))["recovery_key"]
    project.compose("up", "--detach", "n1")
    until("n1 runs although no other name resolves", lambda: cluster.ask("n1", "/healthz")[0] == 200)
    assert cluster.ask("n1", "/readyz")[0] == 503 and not project.is_healthy("n1")
    project.compose("up", "--detach")
    cluster.wait_until_healthy()
    assert all(map(project.is_healthy, NODES))
    cluster.tool("domain", "add", "example.org")
    cluster.tool("account", "add", ANN, "--password-stdin", stdin=PASSWORD)
    cluster.check_mail("first mail", "n1", "n3")


def check_image(cluster: Cluster) -> None:
    assert [node["pid"] for node in json.loads(cluster.tool("status", "--json"))["nodes"]] == [1, 1, 1]
    script = "id -u; ls /bundles; test -s /usr/share/zoneinfo/UTC; test -s /etc/ssl/certs/ca-certificates.crt"
    assert run("podman", "exec", cluster.project.container("n1"), "sh", "-ec", script) == "10000"
    webmail = http.client.HTTPSConnection(NODES["n1"], 10443, context=any_certificate())
    with contextlib.closing(webmail):
        webmail.request("GET", "/service-worker.js", headers={"Host": "webmail.localhost:10443"})
        response = webmail.getresponse()
        assert response.status == 200, response.status


def move_to_other_addresses(cluster: Cluster) -> None:
    project = cluster.project
    old_address = project.address("n2")
    assert project.stop("n2") == 0 and "node has stopped" in project.log("n2")
    project.compose("up", "--detach", "--force-recreate", "n2")
    assert project.address("n2") != old_address
    until("n2 runs", lambda: cluster.ask("n2", "/healthz")[0] == 200)
    since = time.monotonic()
    cluster.wait_until_ready("n2")
    took_s = time.monotonic() - since
    cluster.wait_until_healthy()
    cluster.check_mail(f"found at another address after {took_s:.1f} s", "n2", "n1")
    assert took_s < FOUND_AGAIN_MAX_S

    project.compose("down")
    project.compose("up", "--detach")
    cluster.wait_until_healthy()
    cluster.check_mail("all containers are new", "n3", "n1")


def lose_the_quorum(cluster: Cluster) -> None:
    project = cluster.project
    project.compose("kill", "n3")
    cluster.check_mail("one node is killed", "n1", "n2")
    assert project.is_healthy("n1") and project.is_healthy("n2")
    project.compose("kill", "n2")
    until("n1 has no quorum", lambda: cluster.ask("n1", "/readyz")[1].startswith("no quorum"))
    assert cluster.ask("n1", "/healthz")[0] == 200 and not project.is_healthy("n1")
    project.compose("up", "--detach")
    cluster.wait_until_healthy()
    cluster.check_mail("the quorum is back", "n3", "n2")


def change_the_cluster_file(cluster: Cluster) -> None:
    file = cluster.project.directory / "config/cluster.toml"
    file.write_text(file.read_text().replace("jmap = true", "jmap = true\ncarddav = true"))
    assert "carddav" in cluster.tool("config", "apply", "--dry-run")
    cluster.tool("node", "restart", "--all")
    cluster.wait_until_healthy()
    cluster.check_mail("all nodes were restarted", "n1", "n3")


def lose_volumes(cluster: Cluster, volumes: list[str]) -> None:
    project, old_ids = cluster.project, cluster.replica_ids("n3")
    project.compose("rm", "--stop", "--force", "n3")
    for volume in volumes:
        project.remove_volume(f"n3-{volume}")
    project.compose("up", "--detach", "n3")
    if "state" in volumes:
        until("n3 says what to run", lambda: "holdfast node restore n3 --out /bundles/n3" in project.log("n3"))
        assert "not overwritten" in project.run("admin", *INIT).stderr
        assert not project.is_healthy("n3") and project.stop("n3") == 0
        project.compose("start", "n3")
        cluster.tool("node", "restore", "n3", "--out", "/bundles/n3", stdin=cluster.recovery_key)
    if "shelf" in volumes:
        until("n3 has no shelf", lambda: cluster.ask("n3", "/readyz") == (503, "no shelf is in use"))
        until("n3 says what to run", lambda: "holdfast shelf replace" in project.log("n3"))
        cluster.tool("shelf", "replace", "n3/shelf1", *["--accept-risk"] * ("state" in volumes))
    cluster.wait_until_healthy()
    new_ids = cluster.replica_ids("n3")
    assert len(new_ids) == len(old_ids), (old_ids, new_ids)
    assert new_ids.isdisjoint(old_ids) if "shelf" in volumes else new_ids == old_ids, (old_ids, new_ids)
    cluster.check_mail(f"empty {' and '.join(volumes)}", "n3", "n3")


def use_cluster(cluster: Cluster) -> None:
    file, sent = cluster.project.directory / "config/cluster.toml", cluster.project.directory / "sent"
    text = file.read_text().replace('"smtp.example.org"', f'"{SMARTHOST}"\ntls = "optional"')
    file.write_text(text.replace("[cluster]", "[cluster]\ngroups = 2"))
    sent.touch()
    run("ip", "address", "add", SMARTHOST, "dev", "lo")
    subprocess.run([sys.executable, HERE.parent / "clients/smarthost.py", SMARTHOST, sent], check=True)

    set_up(cluster)
    check_image(cluster)
    cluster.submit("n2", "zoe@example.net", "by the smarthost")
    until("the smarthost has the mail", lambda: "by the smarthost" in sent.read_text())
    move_to_other_addresses(cluster)
    lose_the_quorum(cluster)
    change_the_cluster_file(cluster)
    for volumes in (["state"], ["shelf"], ["state", "shelf"]):
        lose_volumes(cluster, volumes)


def in_namespaces(programs: Path, work: Path) -> None:
    confine_podman(work)
    build_image(programs, work)
    resolve_on_loopback(work)
    with workplace(), project_in(shutil.copytree(PACKAGING, work / "project")) as project:
        try:
            use_cluster(Cluster(project))
        except Exception:
            for node in NODES:
                print(node, *project.log(node).splitlines()[-20:], sep="\n")
            raise


def main() -> None:
    programs = Path(sys.argv[1]).resolve()
    if os.getpid() == 1:
        in_namespaces(programs, Path(sys.argv[2]))
        return
    # All processes and mounts end with process 1 of these namespaces.
    with tempfile.TemporaryDirectory(prefix="holdfast-", dir="/var/tmp") as work:
        unshare = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"]
        status = subprocess.run([*unshare, sys.executable, "-B", sys.argv[0], programs, work]).returncode
    sys.exit(status)


if __name__ == "__main__":
    main()
