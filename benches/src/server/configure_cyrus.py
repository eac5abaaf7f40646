"""Unpacks Debian's Cyrus, configures it below a directory, and prints as JSON how to start it. See `cyrus.rs`."""

import json
import pathlib
import sys

from peers import cyrus

directory = pathlib.Path(sys.argv[1])
cyrus.IMAP, cyrus.HTTP = int(sys.argv[2]), int(sys.argv[3])
cyrus.ADMIN, cyrus.USER, cyrus.PASSWORD = sys.argv[4:7]
files = cyrus.unpack()
programs = files / "usr/lib/cyrus/bin"
cyrus.configure(directory, programs)
print(json.dumps({"master": str(programs / "master"), "libraries": str(next(files.glob("usr/lib/*/libcyrus.so.0")).parent)}))
