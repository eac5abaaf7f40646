"""Uses a book through evolution-data-server, without Evolution's window. For `desktop.py`, which gives it a bus of its own.

with_evolution.py URL USER PASSWORD

Prints the UIDs that it finds. Before that, it creates the card `evolution`, renames `scripts` and deletes `group`.
"""

import json
import os
import sys
import time

import gi

gi.require_versions({"EBook": "1.2", "EBookContacts": "1.2", "EDataServer": "1.2"})
from gi.repository import EBook, EBookContacts, EDataServer, GLib

url, user, password = sys.argv[1:]
FAIL_ON_CONFLICT = EBookContacts.BookOperationFlags.CONFLICT_FAIL
DO_NOT_WAIT = 0xFFFF_FFFF


def until(condition):
    while not (result := condition()):
        while GLib.MainContext.default().iteration(False):
            pass
        time.sleep(0.1)
    return result


registry = EDataServer.SourceRegistry.new_sync(None)
source = EDataServer.Source.new_with_uid("holdfast", None)
source.get_extension(EDataServer.SOURCE_EXTENSION_ADDRESS_BOOK).set_backend_name("carddav")
source.get_extension(EDataServer.SOURCE_EXTENSION_WEBDAV_BACKEND).set_uri(GLib.Uri.parse(url, GLib.UriFlags.ENCODED))
source.get_extension(EDataServer.SOURCE_EXTENSION_AUTHENTICATION).set_properties(user=user, method="plain/password")
registry.commit_source_sync(source, None)
source = until(lambda: registry.ref_source("holdfast"))

book = EBook.BookClient.connect_sync(source, DO_NOT_WAIT, None)
until(lambda: source.get_connection_status() == EDataServer.SourceConnectionStatus.AWAITING_CREDENTIALS)
credentials = EDataServer.NamedParameters.new()
credentials.set(EDataServer.SOURCE_CREDENTIAL_USERNAME, user)
credentials.set(EDataServer.SOURCE_CREDENTIAL_PASSWORD, password)
source.invoke_authenticate_sync(credentials, None)
found = until(lambda: book.get_contacts_uids_sync('(contains "x-evolution-any-field" "")', None)[1])

contact = EBookContacts.Contact.new_from_vcard_with_uid("BEGIN:VCARD\nVERSION:3.0\nFN:Eve\nEND:VCARD", "evolution")
book.add_contact_sync(contact, FAIL_ON_CONFLICT, None)
contact = book.get_contact_sync("scripts", None)[1]
contact.set_property("full-name", "Renamed in Evolution")
book.modify_contact_sync(contact, FAIL_ON_CONFLICT, None)
book.remove_contact_by_uid_sync("group", FAIL_ON_CONFLICT, None)
print(json.dumps(found), flush=True)
# Its threads would wait for a main loop.
os._exit(0)
