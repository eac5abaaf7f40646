"""Uses books and calendars through evolution-data-server, without Evolution's window. For `desktop.py`.

with_evolution.py USER PASSWORD

Each line of its input is a JSON list: the name of a function of `COMMANDS`, and its arguments. It prints the result.
"""

import json
import os
import sys
import time
from collections.abc import Callable
from typing import Any

import gi

gi.require_versions({"EBook": "1.2", "EBookContacts": "1.2", "ECal": "2.0", "EDataServer": "1.2", "ICalGLib": "3.0"})
from gi.repository import EBook, EBookContacts, ECal, EDataServer, GLib, ICalGLib  # noqa: E402

USER, PASSWORD = sys.argv[1:]
DO_NOT_WAIT = 0xFFFF_FFFF
# By the extension of their sources.
CALENDAR_KINDS = {"Calendar": ECal.ClientSourceType.EVENTS, "Task List": ECal.ClientSourceType.TASKS}
NO_FLAGS = ECal.OperationFlags.NONE
Status = EDataServer.SourceConnectionStatus

registry = EDataServer.SourceRegistry.new_sync(None)
# By the kind and the last segment of the URL, as in `Task List/calendar`.
calendars: dict[str, ECal.Client] = {}


def until(condition: Callable[[], Any]) -> Any:
    while not (result := condition()):
        while GLib.MainContext.default().iteration(False):
            pass
        time.sleep(0.1)
    return result


def register(source: EDataServer.Source) -> EDataServer.Source:
    source.get_extension("Authentication").set_properties(user=USER, method="plain/password")
    registry.commit_source_sync(source, None)
    return until(lambda: registry.ref_source(source.get_uid()))


def log_in(source: EDataServer.Source) -> None:
    """Answers the prompt for a password, and waits for the connection."""
    until(lambda: source.get_connection_status() == Status.AWAITING_CREDENTIALS)
    credentials = EDataServer.NamedParameters.new()
    credentials.set(EDataServer.SOURCE_CREDENTIAL_USERNAME, USER)
    credentials.set(EDataServer.SOURCE_CREDENTIAL_PASSWORD, PASSWORD)
    source.invoke_authenticate_sync(credentials, None)
    until(lambda: source.get_connection_status() == Status.CONNECTED)


def edit_book(url: str) -> list[str]:
    """Returns the UIDs that it finds. Then it creates the card `evolution`, renames `scripts` and deletes `group`."""
    source = EDataServer.Source.new_with_uid("book", None)
    source.get_extension("Address Book").set_backend_name("carddav")
    source.get_extension("WebDAV Backend").set_uri(GLib.Uri.parse(url, GLib.UriFlags.ENCODED))
    source = register(source)
    book = EBook.BookClient.connect_sync(source, DO_NOT_WAIT, None)
    log_in(source)
    found = until(lambda: book.get_contacts_uids_sync('(contains "x-evolution-any-field" "")', None)[1])

    flags = EBookContacts.BookOperationFlags.CONFLICT_FAIL
    contact = EBookContacts.Contact.new_from_vcard_with_uid("BEGIN:VCARD\nVERSION:3.0\nFN:Eve\nEND:VCARD", "evolution")
    book.add_contact_sync(contact, flags, None)
    contact = book.get_contact_sync("scripts", None)[1]
    contact.set_property("full-name", "Renamed in Evolution")
    book.modify_contact_sync(contact, flags, None)
    book.remove_contact_by_uid_sync("group", flags, None)
    return found


def discover(url: str) -> dict[str, bool]:
    """Adds a collection account, and opens its calendars. Returns for each whether the server sends its invitations."""
    account = EDataServer.Source.new_with_uid("account", None)
    account.get_extension("Collection").set_properties(backend_name="webdav", identity=USER, calendar_url=url)
    account = register(account)
    log_in(account)
    for extension, kind in CALENDAR_KINDS.items():
        for source in registry.list_sources(extension):
            if source.get_parent() == account.get_uid():
                name = source.get_extension("WebDAV Backend").get_resource_path().split("/")[-2]
                calendars[f"{extension}/{name}"] = ECal.Client.connect_sync(source, kind, DO_NOT_WAIT, None)
                log_in(source)
    return {name: calendar.check_save_schedules() for name, calendar in calendars.items()}


def titles(name: str) -> dict[str, str]:
    """Starts a sync, and returns the titles that the calendar has so far, by UID."""
    calendars[name].refresh_sync(None)
    return {entry.get_uid(): entry.get_summary() for entry in calendars[name].get_object_list_sync("#t", None)[1]}


def create(name: str, text: str) -> None:
    entry = ICalGLib.Component.new_from_string(text).get_first_real_component()
    calendars[name].create_object_sync(entry, NO_FLAGS, None)


def rename(name: str, uid: str, title: str) -> None:
    entry = calendars[name].get_object_sync(uid, None, None)[1]
    entry.set_summary(title)
    calendars[name].modify_object_sync(entry, ECal.ObjModType.ALL, NO_FLAGS, None)


def remove(name: str, uid: str) -> None:
    calendars[name].remove_object_sync(uid, None, ECal.ObjModType.ALL, NO_FLAGS, None)


def receive(name: str, text: str) -> None:
    """Stores the calendar part of a mail, as the buttons below it do after they have written the answer into it."""
    calendars[name].receive_objects_sync(ICalGLib.Component.new_from_string(text), NO_FLAGS, None)


COMMANDS = {it.__name__: it for it in (edit_book, discover, titles, create, rename, remove, receive)}

for line in sys.stdin:
    command, *arguments = json.loads(line)
    try:
        print(json.dumps({"result": COMMANDS[command](*arguments)}), flush=True)
    except GLib.Error as error:
        print(json.dumps({"error": error.message}), flush=True)
# Its threads would wait for a main loop.
os._exit(0)
