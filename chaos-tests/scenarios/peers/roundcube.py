"""Debian's Roundcube with its plug-in `acl` at the default settings, served by PHP itself and used through Chromium."""

import contextlib
import os
import subprocess
import urllib.parse
from collections.abc import Iterator
from pathlib import Path

from selenium.webdriver.common.by import By

from rig.chromium import Chromium
from rig.demo import PASSWORD
from rig.host import background, is_listening
from rig.wait import until

PORT = 8080
URL = f"http://127.0.0.1:{PORT}/"
CONFIGURATION = """<?php
$config['db_dsnw'] = 'sqlite:///{dir}/roundcube.db?mode=0640';
$config['imap_host'] = '127.0.0.1:{imap_port}';
$config['des_key'] = '{key}';
$config['log_dir'] = $config['temp_dir'] = '{dir}';
$config['plugins'] = ['acl'];
"""
# For each row of the editor, its identifier and the state of each column: enabled, partial or disabled.
READ_TABLE = """
const state = cell => ['enabled', 'partial', 'disabled'].find(name => cell.classList.contains(name));
const rows = [...document.querySelectorAll('#acltable tbody tr')];
return Object.fromEntries(rows.map(row => [row.dataset.userid, [...row.cells].slice(1).map(state)]));
"""


@contextlib.contextmanager
def serve_roundcube(directory: Path, imap_port: int) -> Iterator[None]:
    directory.mkdir()
    for name in ("defaults.inc.php", "mimetypes.php"):
        (directory / name).symlink_to(f"/etc/roundcube/{name}")
    settings = CONFIGURATION.format(dir=directory, imap_port=imap_port, key=os.urandom(12).hex())
    (directory / "config.inc.php").write_text(settings)
    command = ["php", "-S", f"127.0.0.1:{PORT}", "-t", "/var/lib/roundcube/public_html"]
    environment = {**os.environ, "ROUNDCUBE_CONFIG_DIR": str(directory)}
    with background(command, env=environment, stderr=subprocess.DEVNULL):
        until("Roundcube is served", lambda: is_listening(PORT))
        yield


class AclEditor:
    """The tab "Sharing" of a folder. Its columns are read, write, delete and other."""

    def __init__(self, browser: Chromium, user: str) -> None:
        self.browser = browser
        browser.delete_all_cookies()
        browser.get(URL)
        browser.submit("Login", _user=user, _pass=PASSWORD)

    def folders(self) -> list[str]:
        """The folders of the mail view."""
        self.browser.get(f"{URL}?_task=mail")
        return self.browser.execute_script("return rcmail.env.mailboxes_list")

    def open(self, folder: str) -> dict[str, list[str]]:
        """Loads the editor from the server, and returns its table."""
        self.browser.get(f"{URL}?_task=settings&_action=edit-folder&_framed=1&_mbox={urllib.parse.quote(folder)}")
        return self.table()

    def table(self) -> dict[str, list[str]]:
        return self.browser.execute_script(READ_TABLE)

    def add(self, identifier: str, *columns: str) -> str:
        """Returns Roundcube's message."""
        self.browser.execute_script("rcmail.command('acl-create')")
        dialog = self.browser.find_element(By.CSS_SELECTOR, ".ui-dialog")
        if identifier == "anyone":
            dialog.find_element(By.CSS_SELECTOR, "label[for=idanyone]").click()
        else:
            dialog.find_element(By.ID, "acluser").send_keys(identifier)
        for column in columns:
            if not dialog.find_element(By.ID, f"acl{column}").is_selected():
                dialog.find_element(By.CSS_SELECTOR, f"label[for=acl{column}]").click()
        return self.confirm()

    def remove(self, identifier: str) -> str:
        self.browser.find_element(By.CSS_SELECTOR, f"#acltable tr[data-userid='{identifier}'] td").click()
        self.browser.execute_script("rcmail.command('acl-delete')")
        return self.confirm()

    def confirm(self) -> str:
        self.browser.execute_script("""
            const show = rcmail.display_message;
            window.outcome = null;
            rcmail.display_message = function (text, type) {
                if (type != 'loading') window.outcome = type;
                return show.apply(this, arguments);
            }""")
        buttons = self.browser.find_elements(By.CSS_SELECTOR, ".ui-dialog button.mainaction")
        next(button for button in buttons if button.is_displayed()).click()
        return until("Roundcube answers", lambda: self.browser.execute_script("return window.outcome"))
