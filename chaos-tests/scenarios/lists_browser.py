"""A list that Debian's Mailman 3 has run is imported twice. Then a stranger, a member and a moderator use it in Chromium, at a desk
and on a phone. Needs root, and a Python that has Selenium.

lists_browser.py PROGRAMS [DIRECTORY_FOR_SCREENSHOTS]
"""

import email.message
import email.policy
import json
import mailbox
import pathlib
import re
import sys

from selenium.webdriver.common.by import By

from peers import mailman3
from rig.chromium import Chromium
from rig.demo import ANN, BOB, CID, PASSWORD
from rig.host import workplace
from rig.mail import letter, send
from rig.wait import until
from support.list_site import LIST, POSTFIX_PORT, Sink, Site, subjects_up_to

ZOE, BANNED, STRANGER = "zoe@example.net", "spammer@example.org", "stranger@example.org"
PAGE, WIDTHS = f"/lists/{LIST}", [1280, 390]
# Author, subject, text, and the number of the parent.
POSTS = [
    (f"Zoë Müller <{ZOE}>", "Samples from the glacier", "The samples have arrived.\nWho has time to measure them?", None),
    (f"Bob Baker <{BOB}>", "Re: Samples from the glacier", "> Who has time to measure them?\n\nI do. The results are attached.", 0),
    (f"Zoë Müller <{ZOE}>", "Re: Samples from the glacier", f"Thank you! See https://example.net/{'glacier/' * 15}", 1),
    (f"Ann Lada <{ANN}>", "Seminar on Friday", "We meet at ten.", None),
]


def run_old_list(old, sink, mbox):
    old.configure(description="News of the laboratory", archive_policy="public")
    old.subscribe(ANN, role="owner")
    for member in [ANN, BOB, ZOE]:
        old.subscribe(member)
    old.subscribe(CID, delivery_mode="mime_digests")
    old.call(f"lists/{old.list_id}/bans", email=BANNED)
    for number, (author, subject, text, parent) in enumerate(POSTS):
        post = email.message.EmailMessage(email.policy.SMTP)
        post["From"], post["To"], post["Subject"], post["Message-ID"] = author, LIST, subject, f"<{number}@example.net>"
        if parent is not None:
            post["In-Reply-To"] = f"<{parent}@example.net>"
        post.set_content(text)
        if "attached" in text:
            post.add_attachment(b"1,2,3\n", "application", "octet-stream", filename="results.csv")
        send(POSTFIX_PORT, post["From"].addresses[0].addr_spec, LIST, bytes(post))
        until("Mailman has sent and archived the post", lambda: len(sink.copies) >= 3 * (number + 1) and len(old.archived()) > number)
    archive = mailbox.mbox(mbox)
    for file in old.archived():
        archive.add(file.read_bytes())
    archive.close()


def import_twice(site, work, sink):
    (work / "password").write_text(f"{mailman3.PASSWORD}\n")
    source = ["--mailman3", mailman3.URL, "--user", mailman3.USER, "--password-file", work / "password"]
    sent, members = len(sink.copies), []
    for _ in range(2):
        print(json.dumps(site.lists("import", *source, "--archive", f"{LIST}={work / 'old.mbox'}")))
        members.append(site.lists("member", "list", LIST))
    assert members[0] == members[1] and all(member in json.dumps(members) for member in [ANN, BOB, CID, ZOE]), members
    assert BANNED in json.dumps(site.lists("show", LIST))
    until("the archive is complete", lambda: "Seminar on Friday" in site.page(1, f"{PAGE}/archive")[1])
    assert len(sink.copies) == sent and not site.inbox(1, ANN) and not site.inbox(1, BOB), "an import sends no mail"


class Visitor(Chromium):
    def __init__(self, site, screenshots, width):
        super().__init__(site, screenshots)
        self.width = width
        self.resize(900)

    def resize(self, height):
        metrics = {"width": self.width, "height": height, "deviceScaleFactor": 1, "mobile": self.width < 600}
        self.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)

    def see(self, name, *texts):
        """Takes a picture of the whole page, which must have the texts and fit the width."""
        width, height = self.execute_script("return [document.documentElement.scrollWidth, document.documentElement.scrollHeight]")
        self.resize(height)
        self.expect(*texts, screenshot=f"{name}-{self.width}")
        self.resize(900)
        assert width <= self.width, f"{name} is {width} px wide"

    def follow(self, text):
        self.get(self.find_element(By.PARTIAL_LINK_TEXT, text).get_attribute("href"))

    def sign_in(self, address):
        self.delete_all_cookies()
        self.visit(1)
        self.submit("Sign in", address=address, password=PASSWORD)


def as_stranger(browser):
    browser.visit(1, "/lists")
    browser.see("lists", "News of the laboratory")
    browser.visit(1, PAGE)
    browser.see("list", "News of the laboratory")
    browser.visit(1, f"{PAGE}/archive")
    browser.see("archive", "Samples from the glacier", "Seminar on Friday")
    browser.follow("Samples from the glacier")
    browser.see("thread", "Zoë Müller", "The results are attached.", "results.csv", "Thank you!")
    assert browser.text().count("The samples have arrived.") == 1, "the second import adds no post"
    assert ZOE not in browser.page_source, "strangers see no addresses"
    attachment = browser.find_element(By.PARTIAL_LINK_TEXT, "results.csv").get_attribute("pathname")
    assert browser.demo.page(1, attachment) == (200, "1,2,3\n")


def confirmation_links(site):
    texts = [email.message_from_bytes(data, policy=email.policy.default).get_body().get_content() for data in site.inbox(1, BOB)]
    return set(re.findall(r"https://\S+/confirm/[\w-]+", "\n".join(texts)))


def as_member(site, browser):
    is_member = lambda: BOB in json.dumps(site.lists("member", "list", LIST))
    browser.sign_in(BOB)
    browser.visit(1, PAGE)
    browser.see("member", "gets each post")
    browser.submit("Leave the list")
    browser.see("left", "You get no more mail")
    assert not is_member()
    browser.visit(1, PAGE)
    known = confirmation_links(site)
    browser.submit("Join")
    if "Look into your mail" in browser.text():
        [link] = until("the link has arrived", lambda: confirmation_links(site) - known)
        browser.get(link)
        browser.see("confirm", BOB)
        browser.submit("Join")
    browser.see("joined", "You are a member now.")
    assert is_member()


def as_moderator(site, browser):
    subject = f"Question {browser.width}"
    send(site.port(1, 25), STRANGER, LIST, letter(STRANGER, LIST, subject))
    browser.sign_in(ANN)
    until("the post is held", lambda: subject in browser.visit(1, f"{PAGE}/moderate"))
    browser.see("moderate", STRANGER)
    browser.submit("Approve")
    browser.see("approved", "Approved")
    subjects_up_to(site, 1, BOB, f"[Physics] {subject}")
    assert not site.inbox(1, CID), "a digest member gets no single posts"
    for page, text in [("members", ZOE), ("settings", "Subject prefix")]:
        browser.visit(1, f"{PAGE}/{page}")
        browser.see(page, text)


if __name__ == "__main__":
    with workplace() as work, Site(sys.argv[1], work, nodes=1).running() as site:
        screenshots, sink = pathlib.Path(sys.argv[2]) if len(sys.argv) > 2 else work, Sink()
        screenshots.mkdir(parents=True, exist_ok=True)
        with mailman3.Mailman(work, LIST).running() as old:
            run_old_list(old, sink, work / "old.mbox")
            import_twice(site, work, sink)
        for width in WIDTHS:
            with Visitor(site, screenshots, width) as browser:
                as_stranger(browser)
                as_member(site, browser)
                as_moderator(site, browser)
