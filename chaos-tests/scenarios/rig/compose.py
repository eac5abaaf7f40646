"""Runs a Compose file with docker-compose and podman. Needs root, and namespaces of its own for network and mounts."""

import contextlib
import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from rig.host import background
from rig.wait import until

SOCKET = Path("/run/podman.sock")
COMMAND_TIMEOUT_S = 600
STORAGE_SETTINGS = """[storage]
driver = "overlay"
graphroot = "{work}/storage"
runroot = "{work}/run"
"""
# crun refuses machines that have both versions of cgroups.
ENGINE_SETTINGS = """[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "{work}/engine"
[containers]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
network_config_dir = "{work}/networks"
"""


def run(*command: str | Path) -> str:
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert result.returncode == 0, f"{command}:\n{result.stdout}{result.stderr}"
    return result.stdout.strip()


def confine_podman(work: Path) -> None:
    """Makes podman keep its images, volumes, networks and locks apart from the machine's."""
    run("mount", "-t", "tmpfs", "tmpfs", "/dev/shm")
    for variable, settings in (("CONTAINERS_STORAGE_CONF", STORAGE_SETTINGS), ("CONTAINERS_CONF", ENGINE_SETTINGS)):
        (work / variable).write_text(settings.format(work=work))
        os.environ[variable] = str(work / variable)


class Project:
    """The services of `compose.yaml` in `directory`."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.command = ("docker-compose", "--file", directory / "compose.yaml")

    def compose(self, *arguments: str) -> None:
        run(*self.command, *arguments)

    def run(self, service: str, *arguments: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        command = [*self.command, "run", "--rm", "-T", service, *arguments]
        return subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=COMMAND_TIMEOUT_S)

    def container(self, service: str) -> str:
        return run("podman", "ps", "--all", "--quiet", f"--filter=label=com.docker.compose.service={service}")

    def inspect(self, service: str) -> dict[str, Any]:
        return json.loads(run("podman", "inspect", self.container(service)))[0]

    def address(self, service: str) -> str:
        (network,) = self.inspect(service)["NetworkSettings"]["Networks"].values()
        return network["IPAddress"]

    def log(self, service: str) -> str:
        return subprocess.run(["podman", "logs", self.container(service)], capture_output=True, text=True).stderr

    def is_healthy(self, service: str) -> bool:
        """Runs the health check. Without systemd, podman has no timer for it."""
        command = ["podman", "healthcheck", "run", self.container(service)]
        return subprocess.run(command, capture_output=True).returncode == 0

    def stop(self, service: str) -> int:
        """Returns the exit status."""
        self.compose("stop", service)
        return self.inspect(service)["State"]["ExitCode"]

    def remove_volume(self, name: str) -> None:
        run("podman", "volume", "rm", f"{self.directory.name}_{name}")


@contextlib.contextmanager
def project_in(directory: Path) -> Iterator[Project]:
    """Serves Docker's API during the block, and removes all containers afterwards."""
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    # Version 1 of docker-compose attaches to a container with the program docker, whose options podman shares.
    Path("/run/docker").symlink_to(run("sh", "-c", "command -v podman"))
    os.environ.update(DOCKER_HOST=f"unix://{SOCKET}", PATH=f"/run:{os.environ['PATH']}")
    with background(["podman", "system", "service", "--time=0", os.environ["DOCKER_HOST"]], stderr=subprocess.DEVNULL):
        until("podman listens", SOCKET.exists)
        try:
            yield Project(directory)
        finally:
            run("podman", "rm", "--all", "--force", "--time=0")
