"""Brings a copy of INBOX up to date with Camel, the library by which Evolution speaks IMAP, and without Evolution's window.

Arguments: the directory of the copy, a port on loopback, the user, the password.
Prints how many messages the copy has afterwards, and how many of them are unseen.
"""

import os
import sys

import gi

gi.require_version("Camel", "1.2")
from gi.repository import Camel

directory, port, user, password = sys.argv[1:]


class Session(Camel.Session):
    def do_authenticate_sync(self, service, mechanism, cancellable):
        service.set_password(password)
        return service.authenticate_sync(mechanism, cancellable) == Camel.AuthenticationResult.ACCEPTED


Camel.init(directory, False)
Camel.Provider.init()
session = Session(user_data_dir=directory, user_cache_dir=directory, online=True)
store = session.add_service("account", "imapx", Camel.ProviderType.STORE)
settings = store.ref_settings()
settings.set_properties(host="127.0.0.1", port=int(port), user=user, security_method=Camel.NetworkSecurityMethod.NONE)
settings.set_properties(use_qresync=True, use_idle=False, filter_inbox=False, filter_junk=False)
store.set_online_sync(True, None)
store.connect_sync(None)
inbox = store.get_folder_sync("INBOX", 0, None)
inbox.refresh_info_sync(None)
summary = inbox.get_folder_summary()
summary.save()
print(summary.count(), summary.get_unread_count(), flush=True)
# Camel's threads would wait for a main loop.
os._exit(0)
