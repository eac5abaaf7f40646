"""The known differences between the Email objects of Holdfast and of Cyrus 3.6, each with a test that recognizes it."""

import dataclasses
import os
import re
from collections.abc import Callable
from typing import Any

ADDRESSES = "from sender replyTo to cc bcc header:To:asGroupedAddresses"
LISTS = "textBody htmlBody attachments"
CONTENT = "part.size part.value part.isEncodingProblem"
FIELD_OF = {"sentAt": "Date", "replyTo": "Reply-To", "inReplyTo": "In-Reply-To", "messageId": "Message-ID"}
ENCODINGS = ["", "7bit", "8bit", "binary", "base64", "quoted-printable"]
FIELD_BYTES_MAX = 64 << 10


@dataclasses.dataclass
class Message:
    """A message, and the values that each server gives, by position of the part and by property."""

    raw: bytes
    ours: dict[tuple[str, str], Any]
    theirs: dict[tuple[str, str], Any]


@dataclasses.dataclass
class Difference:
    message: Message
    place: str
    name: str
    ours: Any
    theirs: Any

    def __str__(self) -> str:
        ours, theirs = repr(self.ours), repr(self.theirs)
        start = max(0, len(os.path.commonprefix([ours, theirs])) - 30)
        return f"{self.place} {self.name}: Holdfast {ours[start : start + 90]} | Cyrus {theirs[start : start + 90]}"

    def part(self, name: str) -> Any:
        """A property of the part, as Holdfast gives it."""
        return self.message.ours.get((self.place or "1", f"part.{name}"))

    def fields(self, name: str) -> list[str]:
        """The raw values of a header field of the part, or of the message."""
        return [field["value"] for field in self.part("headers") if field["name"].lower() == name.lower()]

    @property
    def source(self) -> str:
        """The raw value of the field that a header property comes from."""
        name = self.name.split(":")[1] if ":" in self.name else FIELD_OF.get(self.name, self.name)
        return "".join(self.fields(name)[-1:])

    @property
    def encoding(self) -> str:
        return "".join(self.fields("Content-Transfer-Encoding")[:1]).strip().lower()

    def attached(self) -> list[tuple[str, str | None, str | None]]:
        """The type, disposition and cid of each attachment."""
        values = self.message.ours
        return [tuple(values[at, f"part.{name}"] for name in ["type", "disposition", "cid"]) for at in values["", "attachments"]]


@dataclasses.dataclass(frozen=True)
class Kind:
    title: str
    properties: str
    test: Callable[[Difference], Any]
    reason: str

    def explains(self, difference: Difference) -> bool:
        return difference.name in self.properties.split() and bool(self.test(difference))


def is_embedded(media_type: str, disposition: str | None, cid: str | None) -> bool:
    return media_type.split("/")[0] in ("image", "audio", "video") and (disposition == "inline" or bool(cid and not disposition))


def has_broken_multipart(d: Difference) -> bool:
    """The trees differ, and a boundary is used twice or does not have exactly one closing delimiter."""
    raw = d.message.raw
    boundaries = [quoted or plain for quoted, plain in re.findall(rb'(?i)boundary=(?:"([^"]*)"|([^\s;]+))', raw)]
    endings = lambda boundary: re.findall(rb"(?m)^--%s--\s*$" % re.escape(boundary), raw)
    is_closed = lambda boundary: boundary and b"\n" not in boundary and len(endings(boundary)) == 1
    is_broken = len(set(boundaries)) < len(boundaries) or not all(map(is_closed, boundaries))
    return d.message.ours["", "bodyStructure"] != d.message.theirs["", "bodyStructure"] and is_broken


def has_malformed_line(raw: bytes) -> bool:
    """Whether the header has a line that is neither a field nor its continuation."""
    return not all(re.match(rb"[!-9;-~]+:|[ \t]|$", line) for line in raw.split(b"\r\n\r\n")[0].split(b"\r\n"))


def is_address_list(value: str) -> bool:
    """Whether `value` is a list of mailboxes by RFC 5322 3.4, in ASCII and without groups."""
    atom = r"[A-Za-z0-9!#$%&'*+/=?^_`{|}~.-]+"
    plain = re.sub(r'"(?:[^"\\]|\\.)*"', "q", re.sub(r"\([^()]*\)", " ", value))
    return all(re.fullmatch(rf"{atom}@{atom}|[^<>@:;]*<{atom}@{atom}>", item.strip()) for item in plain.split(","))


def differs_by_types(d: Difference, *types: str) -> bool:
    return all(d.message.ours.get((place, "part.type")) in types for place in set(d.ours) ^ set(d.theirs))


def ascii_of(text: str | None) -> str:
    return re.sub(r"[^!-~]", "", text or "")


def has_only_lost_bytes(d: Difference) -> bool:
    """Cyrus has replacement characters, and the ASCII is the same."""
    theirs = d.message.theirs[d.place, "part.value"] or ""
    return "\ufffd" in theirs and ascii_of(d.part("value")) == ascii_of(theirs)


KINDS = [
    Kind("Preview", "preview", lambda d: len(d.ours) <= 256,
         "Both conform: the server chooses it (RFC 8621 4.1.4). Cyrus takes 64 characters, Holdfast 200."),
    Kind("Keyword $hasattachment", "keywords", lambda d: d.ours == {} and list(d.theirs) == ["$hasattachment"],
         "Cyrus stores hasAttachment as a keyword. The import asked for none (RFC 8621 4.8)."),
    Kind("Attachments that Cyrus does not count", "hasAttachment",
         lambda d: d.ours and not all(is_embedded(*part) for part in d.attached()),
         "Holdfast follows the SHOULD of RFC 8621 4.1.4, also for parts without a name. Cyrus uses heuristics, as it may."),
    Kind("Inline images", "hasAttachment", lambda d: not d.ours and all(is_embedded(*part) for part in d.attached()),
         "Both conform (RFC 8621 4.1.4). Holdfast does not count what the body shows."),
    Kind("Invalid messages", "rejected",
         lambda d: (d.ours, d.theirs) == (None, "invalidEmail") and (b"\0" in d.message.raw or has_malformed_line(d.message.raw)),
         "Both conform (RFC 8621 4.8). Cyrus rejects NUL and header lines that are not fields."),
    Kind("No header", "rejected",
         lambda d: (d.ours, d.theirs) == ("invalidEmail", None) and d.message.raw.startswith((b"\n", b"\r\n")),
         "Both conform (RFC 8621 4.8). Holdfast rejects a message that begins with an empty line."),
    Kind("Broken multiparts", f"bodyStructure {LISTS}", has_broken_multipart,
         "The message is invalid. Holdfast lets an outer delimiter end inner parts (RFC 2046 5.1.2), and shows a multipart "
         "without parts as text."),
    Kind("Multiparts without a usable boundary", CONTENT,
         lambda d: d.message.theirs[d.place, "part.size"] == 0 and "multipart/" in "".join(d.fields("Content-Type")).lower(),
         "The message is invalid. Holdfast shows the body as text (RFC 2045 5.2). Cyrus shows nothing."),
    Kind("Repeated MIME fields", f"bodyStructure {LISTS} part.charset part.disposition",
         lambda d: len(d.fields("Content-Disposition" if d.name == "part.disposition" else "Content-Type")) > 1,
         "The message is invalid. Holdfast takes the first field, as it does in IMAP. Cyrus takes the last."),
    Kind("Content-Type without a semicolon", f"{LISTS} {CONTENT} part.type part.charset part.isTruncated",
         lambda d: any(re.match(r"\s*\w+/[\w-]+\s+\w", value) for value in d.fields("Content-Type"))
         or (not d.place and re.search(rb"(?im)^content-type: \w+/[\w-]+ +\w", d.message.raw)),
         "Cyrus takes text/plain, as RFC 2045 5.2 recommends. Holdfast keeps the type, so a PDF stays a PDF."),
    Kind("Enriched text", LISTS, lambda d: differs_by_types(d, "text/enriched", "text/richtext"),
         "Holdfast follows RFC 8621 4.1.4, which allows only plain text, HTML and media in the bodies."),
    Kind("Charset of message types", "part.charset", lambda d: d.part("type").startswith("message/"),
         "Holdfast follows RFC 8621 4.1.4: the parameter if present, us-ascii without a Content-Type, otherwise null."),
    Kind("Unknown charsets", "part.charset part.value part.isEncodingProblem",
         lambda d: d.part("isEncodingProblem") and not re.fullmatch(r"(?i)us-ascii|utf-.*|iso-.*|windows-.*", d.part("charset"))
         and not d.message.theirs[d.place, "part.isEncodingProblem"],
         "Holdfast follows RFC 8621 4.1.4: it returns the label, and sets isEncodingProblem. Cyrus substitutes a charset."),
    Kind("Unknown transfer encodings", CONTENT, lambda d: d.encoding not in ENCODINGS,
         "Holdfast follows RFC 8621 4.1.4: the body counts as not encoded, and isEncodingProblem is set."),
    Kind("Encoded messages", "part.size", lambda d: d.part("type").startswith("message/") and d.encoding == "base64",
         "Holdfast follows RFC 8621 4.1.4 and gives the decoded size."),
    Kind("Line end after an attached multipart", "part.size", lambda d: d.theirs - d.ours == 2 and d.encoding != "base64"
         and d.part("type") == "message/rfc822",
         "Holdfast follows RFC 2046 5.1.1: the CRLF before a delimiter belongs to the delimiter."),
    Kind("Base64 that Cyrus ends early", CONTENT,
         lambda d: d.encoding == "base64" and d.message.theirs[d.place, "part.size"] < d.part("size"),
         "Both conform (RFC 2045 6.8). Holdfast decodes data after the padding and an incomplete last group."),
    Kind("8-bit text without a charset", "part.value part.isEncodingProblem",
         lambda d: d.part("charset") in ("us-ascii", "US-ASCII") and has_only_lost_bytes(d),
         "Both conform (RFC 8621 4.1.4). Holdfast tries UTF-8, then windows-1252. Cyrus replaces the bytes."),
    Kind("Number of replacement characters", "part.value",
         lambda d: re.sub("\ufffd+", "\ufffd", d.ours.replace("\r", "")) == re.sub("\ufffd+", "\ufffd", d.theirs)
         and "\ufffd" in d.ours,
         "Both conform: RFC 8621 4.1.4 does not say how long a malformed section is."),
    Kind("CR and NUL in text", "part.value", lambda d: (d.ours or "").replace("\r", "").split("\0")[0] == d.theirs,
         "Holdfast follows RFC 8621 4.1.4 and replaces only CRLF. Cyrus drops every CR, and stops at a NUL."),
    Kind("UTF-16 without a byte order mark", "part.value subject",
         lambda d: "utf-16" in (d.part("charset") if d.place else d.source).lower(),
         "Cyrus follows RFC 2781 4.3 (big-endian). Holdfast reads little-endian, as browsers do and as the sender meant."),
    Kind("Fields that are not UTF-8", "headers part.headers",
         lambda d: [field for field in d.ours if "\ufffd" not in field["value"]] == d.theirs,
         "Holdfast follows RFC 8621 4.1.2.1 and replaces the bytes. Cyrus omits the field."),
    Kind("Header text that is not UTF-8", f"{ADDRESSES} subject header:List-Id:asText part.name",
         lambda d: "\ufffd" in (d.theirs or "" if d.name == "part.name" else d.source),
         "The message is invalid. Holdfast reads windows-1252, as its search does. Cyrus replaces the bytes."),
    Kind("Malformed header lines", "headers part.headers",
         lambda d: any("\n" in field["name"] for field in d.theirs)
         or (d.ours[:-1] == d.theirs[:-1] and d.part("size") == 0 and d.ours[-1]["value"][:-2] == d.theirs[-1]["value"]),
         "The message is invalid. Cyrus joins a line without a colon to the next name, and shortens an unterminated field."),
    Kind("Huge fields", f"headers part.headers {ADDRESSES} subject sentAt messageId",
         lambda d: any(len(field["value"]) > FIELD_BYTES_MAX - 3 for field in d.part("headers")),
         "Neither conforms. Holdfast cuts a field at 64 KiB. Cyrus loses the parsed forms of later fields."),
    Kind("Empty address fields", ADDRESSES, lambda d: (d.ours, d.theirs) == ([], None) and not d.source.strip(),
         "Holdfast follows RFC 8621 4.1.3: null means that the field is absent."),
    Kind("Comment as name", ADDRESSES, lambda d: re.fullmatch(r"\s*<[^<>]+>\s*\([^()]+\)\s*", d.source),
         "Holdfast follows the SHOULD of RFC 8621 4.1.2.3, also after angle brackets."),
    Kind("Internationalized domains", f"{ADDRESSES} messageId", lambda d: re.search(r"@[^\s>,]*[^\0-\x7f]", d.source),
         "Holdfast follows RFC 8621 4.8, which demands EAI. Cyrus cuts the domain or drops the value."),
    Kind("Encoded line breaks", ADDRESSES, lambda d: "=0A" in d.source and repr(d.theirs).count("\\n") > repr(d.ours).count("\\n"),
         "Holdfast follows RFC 8621 4.1.2.2 and drops encoded control characters."),
    Kind("Invalid addresses", ADDRESSES, lambda d: d.source.strip() and not is_address_list(d.source),
         "Both conform: parsing is best effort (RFC 8621 4.1.2.3). Holdfast keeps addresses without a domain."),
    Kind("Invalid message ids", "messageId inReplyTo references",
         lambda d: d.ours is None and ("<" not in d.source or len(d.source) > 998),
         "Holdfast follows RFC 8621 4.1.2.5: an id without angle brackets, or longer than a line, gives null."),
    Kind("Unusual dates", "sentAt",
         lambda d: d.ours and not re.fullmatch(r"\s*(\w{3}, +)?\d\d? \w{3} [12]\d{3} \d\d:\d\d:\d\d [+-]\d{4}\s*", d.source),
         "Cyrus gives null or ignores the zone. Holdfast reads the date as its sender meant it, as it does for sorting."),
    Kind("Encoded words that touch other text", "subject", lambda d: re.search(r"\?=[^\s]", d.ours or "") and d.ours in d.source,
         "Holdfast follows RFC 8621 4.1.2.2: they MUST NOT be decoded."),
    Kind("Characters split between encoded words", "subject",
         lambda d: d.source.count("=?") > 1 and "\ufffd" in (d.theirs or "") and "\ufffd" not in d.ours,
         "The message is invalid (RFC 2047 5). Holdfast joins the words before it decodes the charset."),
]
