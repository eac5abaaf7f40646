"""Prints what mail clients can remember of accounts, in the format of `rig/remember.py`. Changes nothing.

remember.py IMAP_PORT POP3_PORT PASSWORD USER...
"""

import sys

from rig.remember import remember

if __name__ == "__main__":
    for fact in remember(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3], sys.argv[4:]):
        print(fact)
