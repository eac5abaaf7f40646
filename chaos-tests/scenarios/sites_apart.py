"""Measures clusters whose sites are 2, 30 and 100 ms apart, and prints a table. Fails if a goal is missed. Needs root.

Each site is one node in a network namespace. Clients deliver by LMTP from the namespace of their node.
"""

import argparse
import contextlib
import functools
import itertools
import re
import socket
import statistics
import sys
import time
import urllib.request
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from rig.distance import Network, distant_sites
from rig.host import workplace
from rig.mail import message
from rig.sites import Sites
from rig.wait import PATIENCE_S, until

SERVING_NODES = (1, 2)
SAMPLES = 24
TEXT = "\r\n".join(["The quick brown fox jumps over the lazy dog."] * 90)
LOAD_PER_S, LOAD_S, LOAD_CLIENTS = 200, 12, 20
OUTAGE_MAX_S, LAG_MAX_S = 5, 2
# What a median may exceed its goal by.
TOLERANCE_ROUND_TRIPS = 0.3


class Table:
    def __init__(self) -> None:
        self.misses = 0
        print(f"{'layout':10}{'apart':>7}  {'measure':58}{'value':>8}  goal")

    def add(self, cluster: "DistantSites", measure: str, value: float, goal_max: float | None = None) -> None:
        verdict = ""
        if goal_max is not None:
            self.misses += value > goal_max
            verdict = f"at most {goal_max:g}{': MISSED' if value > goal_max else ''}"
        print(f"{cluster.layout:10}{cluster.round_trip_ms:4} ms  {measure:58}{value:8.2f}  {verdict}", flush=True)


class DistantSites(Sites):
    def __init__(self, programs: Path, work: Path, network: Network, layout: str) -> None:
        sites, shelves = ("abc", 1) if layout == "stretched" else ("ab", 3)
        super().__init__(programs, work / layout, sites, shelves=shelves, groups=4, accounts=4)
        self.network, self.layout, self.round_trip_ms = network, layout, 0

    def host(self, node: int) -> str:
        return self.network.address(node)

    def at(self, node: int) -> contextlib.AbstractContextManager[None]:
        return self.network.at(node)

    def measured_round_trip_ms(self) -> float:
        """The time in which a closed port of site b refuses a connection."""

        def sample() -> float:
            with socket.socket() as probe:
                start = time.monotonic()
                probe.connect_ex((self.host(2), 9))
                return (time.monotonic() - start) * 1000

        return statistics.median(sample() for _ in range(7))

    def deliveries_ms(self, node: int, addresses: list[str]) -> Iterator[float]:
        """Delivers to each address in turn on one connection, and yields the time of each transaction."""
        with self.lmtp(node) as server:
            for address in addresses:
                data, start = message(uuid.uuid4().hex, TEXT), time.monotonic()
                server.sendmail("zoe@example.net", [address], data)
                yield (time.monotonic() - start) * 1000

    def median_ms(self, node: int, address: str) -> float:
        return statistics.median(self.deliveries_ms(node, [address] * SAMPLES))

    def seconds_until_served(self, nodes: list[int]) -> float:
        """The time until each of these nodes has accepted a message for every account."""

        def wait(node: int, address: str) -> None:
            until(
                f"n{node} serves {address}", lambda: self.accepts(node, address, uuid.uuid4().hex), interval_max_s=0.1
            )

        start, pairs = time.monotonic(), list(itertools.product(nodes, self.accounts))
        with ThreadPoolExecutor(len(pairs)) as pool:
            list(pool.map(lambda pair: wait(*pair), pairs))
        return time.monotonic() - start

    def settle(self) -> dict[int, str]:
        """Ends all faults, and waits until the serving nodes lead equally many groups. Returns an account of each."""
        self.network.heal()
        self.recover()

        def led_accounts() -> dict[int, str] | None:
            leaders = [(group["leader"] or "")[:2] for group in self.status()["groups"]]
            # Until then, leaders would move during the measurement. Group 0 has no accounts.
            if any(leaders[1:].count(f"n{node}") != self.groups // len(SERVING_NODES) for node in SERVING_NODES):
                return None
            accounts = {leaders[group]: address for address, group in self.account_groups.items()}
            return {node: accounts[f"n{node}"] for node in SERVING_NODES}

        until("no frames are relayed", lambda: not any(self.metric(node, "relayed_nodes") for node in self.nodes))
        accounts = until("the leaders are spread over the serving sites", led_accounts)
        self.seconds_until_served([*SERVING_NODES])
        return accounts

    @functools.cached_property
    def account_groups(self) -> dict[str, int]:
        return {address: self.tool_json("account", "show", address)["group"] for address in self.accounts}

    def metric(self, node: int, name: str) -> float | None:
        """The highest value of a metric, if the node has it."""
        with self.at(node), urllib.request.urlopen(f"http://127.0.0.1:{self.port(node, 91)}/metrics") as response:
            values = re.findall(rf"(?m)^holdfast_{name}(?:{{.*}})? (\S+)$", response.read().decode())
        return max(map(float, values), default=None)


@contextlib.contextmanager
def running(programs: Path, work: Path, layout: str) -> Iterator[DistantSites]:
    with distant_sites(3 if layout == "stretched" else 2) as network:
        with DistantSites(programs, work, network, layout).running() as cluster:
            yield cluster


def set_distance(cluster: DistantSites, table: Table, round_trip_ms: int) -> None:
    cluster.network.heal()
    cluster.recover()
    cluster.network.set_round_trip(round_trip_ms)
    cluster.round_trip_ms = round_trip_ms
    table.add(cluster, "measured round trip, ms", cluster.measured_round_trip_ms())


def measure_latency(cluster: DistantSites, table: Table, nearest: dict[tuple[int, int], float]) -> None:
    """`nearest` has the medians at 2 ms, by node and leader. The run at that distance fills it."""
    accounts = cluster.settle()
    for node, leader in itertools.product(SERVING_NODES, repeat=2):
        measure = f"delivery at n{node}, leader at n{leader}"
        median_ms = cluster.median_ms(node, accounts[leader])
        table.add(cluster, f"{measure}: median, ms", median_ms)
        if cluster.round_trip_ms == 2:
            nearest[node, leader] = median_ms
        elif nearest:
            round_trips = (median_ms - nearest[node, leader]) / (cluster.round_trip_ms - 2)
            goal = (1 if node == leader else 2) + TOLERANCE_ROUND_TRIPS
            table.add(cluster, f"{measure}: round trips", round_trips, goal if cluster.round_trip_ms == 30 else None)


def measure_outages(cluster: DistantSites, table: Table) -> None:
    goal = OUTAGE_MAX_S if cluster.round_trip_ms <= 30 else None
    for first, second in itertools.combinations(cluster.nodes, 2):
        cluster.settle()
        cluster.network.cut(first, second)
        measure = f"link {cluster.sites[first - 1]}-{cluster.sites[second - 1]} is cut: all accounts accept mail, s"
        table.add(cluster, measure, cluster.seconds_until_served([*SERVING_NODES]), goal)
    for lost in cluster.nodes:
        cluster.settle()
        # The kernel of a lost machine does not report closed ports.
        for other in set(cluster.nodes) - {lost}:
            cluster.network.cut(lost, other)
        cluster.kill(lost)
        seconds = cluster.seconds_until_served([node for node in SERVING_NODES if node != lost])
        table.add(cluster, f"site {cluster.sites[lost - 1]} is lost: all accounts accept mail, s", seconds, goal)


def measure_lag(cluster: DistantSites, table: Table) -> None:
    def send(client: int) -> None:
        address = cluster.accounts[client % len(cluster.accounts)]
        time.sleep(client / LOAD_PER_S)
        deliveries = cluster.deliveries_ms(1, [address] * (LOAD_PER_S * LOAD_S // LOAD_CLIENTS))
        for count, _ in enumerate(deliveries, 1):
            time.sleep(max(0, start + (client + count * LOAD_CLIENTS) / LOAD_PER_S - time.monotonic()))

    start, lags_s = time.monotonic(), []
    with ThreadPoolExecutor(LOAD_CLIENTS) as pool:
        clients = [pool.submit(send, client) for client in range(LOAD_CLIENTS)]
        while not all(client.done() for client in clients):
            lags_s.append(cluster.metric(2, "standby_lag_seconds"))
            time.sleep(0.1)
        for client in clients:
            client.result()
    rate = LOAD_PER_S * LOAD_S / (time.monotonic() - start)
    assert None not in lags_s, "the standby has not reported its lag"
    table.add(cluster, "load: messages a second", rate)
    table.add(cluster, f"load: shortfall from {LOAD_PER_S} a second, %", max(0, 100 - 100 * rate / LOAD_PER_S), 5)
    table.add(cluster, "load: highest lag, s", max(lags_s), LAG_MAX_S)


def measure_standby(programs: Path, work: Path, table: Table) -> None:
    with running(programs, work, "standby") as cluster:
        cluster.tool("site standby b")
        medians_ms = []
        for round_trip_ms in (0, 100):
            set_distance(cluster, table, round_trip_ms)
            cluster.wait_for_standby()
            medians_ms.append(statistics.median(cluster.deliveries_ms(1, cluster.accounts * SAMPLES)))
            table.add(cluster, "delivery at n1: median, ms", medians_ms[-1])
        table.add(cluster, "delivery at n1: round trips", (medians_ms[1] - medians_ms[0]) / cluster.round_trip_ms, 0.1)
        measure_lag(cluster, table)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the directory of holdfast and holdfast-node")
    parser.add_argument("--part", choices=["latency", "outages", "standby"], help="measure only this")
    parser.add_argument("--ms", type=int, nargs="+", default=[2, 30, 100], help="round trips of the stretched cluster")
    options = parser.parse_args()
    socket.setdefaulttimeout(PATIENCE_S)
    table, nearest = Table(), {}
    with workplace() as work:
        if options.part != "standby":
            with running(options.programs, work, "stretched") as cluster:
                for round_trip_ms in sorted(set(options.ms)):
                    set_distance(cluster, table, round_trip_ms)
                    if options.part != "outages":
                        measure_latency(cluster, table, nearest)
                    if options.part != "latency":
                        measure_outages(cluster, table)
        if options.part in (None, "standby"):
            measure_standby(options.programs, work, table)
    sys.exit(f"goals missed: {table.misses}" if table.misses else 0)


if __name__ == "__main__":
    main()
