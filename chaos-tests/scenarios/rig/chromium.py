"""Debian's Chromium, driven by Selenium."""

import os
import shutil
from pathlib import Path

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By

from rig.demo import Demo
from rig.wait import PATIENCE_S, until

OPTIONS = """--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking
--disable-component-update --disable-sync --no-proxy-server --lang=en-US --window-size=1280,1000""".split()


class Chromium(webdriver.Chrome):
    """A browser with a new profile."""

    def __init__(self, demo: Demo, screenshots: Path) -> None:
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        options.accept_insecure_certs = True
        for option in OPTIONS + ["--no-sandbox"] * (os.geteuid() == 0):
            options.add_argument(option)
        super().__init__(service=Service(shutil.which("chromedriver")), options=options)
        self.implicitly_wait(PATIENCE_S)
        self.demo = demo
        self.screenshots = screenshots

    def visit(self, node: int, path: str = "/account") -> str:
        self.get(f"https://localhost:{self.demo.port(node, 443)}{path}")
        return self.text()

    def text(self) -> str:
        return self.execute_script("return document.body.innerText")

    def expect(self, *texts: str, screenshot: str | None = None) -> None:
        if screenshot:
            self.save_screenshot(str(self.screenshots / f"{screenshot}.png"))
        assert all(text in self.text() for text in texts), (texts, self.current_url, self.text())

    def click(self, label: str) -> None:
        path = f"//*[self::button or self::a or self::summary][normalize-space() = '{label}']"
        self.find_element(By.XPATH, path).click()

    def submit(self, button: str, **fields: str) -> None:
        """Fills in fields, clicks, and waits for the next page."""
        for name, value in fields.items():
            self.find_element(By.CSS_SELECTOR, f"[name={name}]:not([hidden], [type=hidden])").send_keys(value)
        self.execute_script("window.isOld = true")
        self.click(button)
        has_loaded = "return !window.isOld && document.readyState == 'complete'"
        until(f"{button} leads to a page", lambda: self.execute_script(has_loaded))
