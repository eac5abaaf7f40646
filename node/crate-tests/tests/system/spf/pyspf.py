"""Says what pyspf makes of each case on standard input, one result a line. A case is a line with the client and the sender, and
the lines of a zone as zone.rs reads them. An empty line ends it."""

import ipaddress
import sys

import spf


def look_up(name, kind, *_):
    for owner, its_kind, data in zone:
        if owner == name and its_kind == "FAIL":
            raise spf.TempError("the server fails")
        if owner == name and its_kind == kind:
            yield (name, kind), {"TXT": [data.encode()], "MX": (1, data)}.get(kind, data)


def record(line):
    owner, kind, data = (line.split(" ", 2) + [""])[:3]
    return ipaddress.ip_address(owner).reverse_pointer if kind == "PTR" else owner, kind, data


spf.DNSLookup = look_up
for case in sys.stdin.buffer.read().decode().split("\n\n"):
    head, *lines = case.split("\n")
    zone = [record(line) for line in lines]
    print(spf.query(*head.split(), "out.far.test").check()[0])
