//! Mail for the comparison: generated messages, and a sample of the corpus.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use encoding_rs::Encoding;
use mail_index::limits::{EXACT_CHARACTERS_MAX, RECORD_BYTES_MAX, WORD_CHARACTERS_MAX};
use mail_message::limits::ADDRESSES_GUARANTEED;
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::SliceRandom;
use replication::PIECE_BYTES;

/// A charset, and words that it can encode.
#[derive(Clone, Copy)]
pub(super) struct Language {
    pub(super) charset: &'static str,
    pub(super) words: &'static str,
}

const fn language(charset: &'static str, words: &'static str) -> Language {
    Language { charset, words }
}

/// The first word of each is short enough for the index to decide it, and occurs in no other.
pub(super) const LANGUAGES: [Language; 10] = [
    language(
        "us-ascii",
        "invoice report quarterly reporter port the a I'm e-mail 2020 4711 x_y ann@a.test $5 C++",
    ),
    language(
        "iso-8859-1",
        "Grüße Straße STRASSE café naïve Ärger señor «mot» Ver\u{ad}trag 10\u{a0}000 µm",
    ),
    language(
        "euc-kr",
        "안녕하세요 보고서 보고서를 회의 회의실에서 한국어 메일 가 각 3월 PC방 韓國",
    ),
    language(
        "gb2312",
        "发票 会议 会议室 中华人民共和国 电子邮件 你好，世界。 中 第3季度 Linux系统",
    ),
    language("big5", "臺灣 會議 會議室 電子郵件 許功蓋 測試「繁體」中文 中 第3季"),
    language(
        "iso-2022-jp",
        "請求 請求書 こんにちは がっこう かっこう メールサーバ 東京都 京都 ＡＢＣ 3月",
    ),
    language(
        "shift_jis",
        "見積 見積書を送ります 表示 ソフト 能力 ﾒｰﾙ パン ハン 東京、大阪。 Web会議",
    ),
    language(
        "koi8-r",
        "Здравствуйте Привет мир отчёт отчет ОТЧЁТНОСТЬ йод иод почта по-русски я",
    ),
    language("windows-1251", "Договор счёт-фактура №5 Київ «кавычки» привет—мир"),
    language(
        "utf-8",
        "ΟΔΟΣ οδός cafe\u{301} Việt İstanbul ﬁnal สวัสดีครับ مرحبا שלום 😀 𠮷野家 it’s “so” zero\u{200b}width a中b한c…",
    ),
];

impl Language {
    pub(super) fn encode(self, text: &str) -> Vec<u8> {
        let encoding = Encoding::for_label(self.charset.as_bytes()).unwrap();
        let (bytes, _, has_unmappable) = encoding.encode(text);
        assert!(!has_unmappable, "{} cannot encode {text}", self.charset);
        bytes.into_owned()
    }

    fn word(self, rng: &mut SmallRng) -> String {
        match rng.random_range(0..20) {
            0 => long_word(rng),
            1 | 2 => letters(rng, 6),
            _ => pick(rng, &Vec::from_iter(self.words.split(' '))).to_owned(),
        }
    }

    /// One line of words.
    fn phrase(self, rng: &mut SmallRng, words_max: usize) -> String {
        let mut text = self.word(rng);
        for _ in 0..rng.random_range(0..words_max) {
            text += pick(
                rng,
                &[" ", " ", " ", " ", "", "", ", ", ". ", "-", "/", "  ", "\t", " (", "! "],
            );
            text += &self.word(rng);
        }
        text
    }

    /// The value of a header field, as encoded words or as raw UTF-8.
    fn header_text(self, rng: &mut SmallRng) -> String {
        let (text, charset) = (self.phrase(rng, 3), self.charset);
        let encoded_word = |text: &str| format!("=?{charset}?B?{}?=", STANDARD.encode(self.encode(text)));
        match rng.random_range(0..4) {
            0 => text,
            1 => encoded_word(&text),
            2 => format!("=?{charset}?Q?{}?=", hex_escaped(&self.encode(&text), '=')),
            _ => {
                let (head, tail) = split_somewhere(rng, &text);
                format!("{}\r\n {}", encoded_word(head), encoded_word(tail))
            }
        }
    }

    fn address(self, rng: &mut SmallRng) -> String {
        let (user, host) = (
            pick(rng, &["ann", "Bob", "carol.x", "ann+list"]),
            pick(rng, &["a.test", "mail.b.test"]),
        );
        match rng.random_range(0..6) {
            0 => format!("{user}@{host}"),
            1 => format!("team: {user}@{host}, {}@{host};", letters(rng, 5)),
            2 => format!("{user}@{host} ({})", letters(rng, 5)),
            _ => format!("{} <{user}@{host}>", self.header_text(rng)),
        }
    }
}

pub(super) fn pick<T: Copy>(rng: &mut SmallRng, items: &[T]) -> T {
    items[rng.random_range(0..items.len())]
}

pub(super) fn letters(rng: &mut SmallRng, len: usize) -> String {
    (0..len).map(|_| char::from(rng.random_range(b'a'..=b'z'))).collect()
}

/// A word whose length is near a limit of the index.
fn long_word(rng: &mut SmallRng) -> String {
    let len = pick(
        rng,
        &[EXACT_CHARACTERS_MAX, WORD_CHARACTERS_MAX, 3 * WORD_CHARACTERS_MAX],
    );
    let len = len - 1 + pick(rng, &[0, 1, 2]);
    // With only two letters, the pieces of different words look alike.
    let alphabet = pick(rng, &["ab", "abcdefghijklmnopqrstuvwxyz0123456789"]).as_bytes();
    (0..len).map(|_| char::from(pick(rng, alphabet))).collect()
}

fn split_somewhere<'a>(rng: &mut SmallRng, text: &'a str) -> (&'a str, &'a str) {
    let starts = Vec::from_iter(text.char_indices().map(|(start, _)| start));
    text.split_at(pick(rng, &starts))
}

fn hex_escaped(bytes: &[u8], escape: char) -> String {
    let escaped = |byte: &u8| {
        if byte.is_ascii_alphanumeric() {
            char::from(*byte).to_string()
        } else {
            format!("{escape}{byte:02X}")
        }
    };
    bytes.iter().map(escaped).collect()
}

pub(super) const TRANSFER_ENCODINGS: [&str; 3] = ["8bit", "base64", "quoted-printable"];

/// A part, or a message, with this content. Its encoded lines end inside words and characters.
pub(super) fn part(content_type: &str, encoding: &str, content: &[u8]) -> Vec<u8> {
    let body = match encoding {
        "base64" => Vec::from_iter(content.chunks(57).map(|line| STANDARD.encode(line)))
            .join("\r\n")
            .into_bytes(),
        "quoted-printable" => Vec::from_iter(content.chunks(25).map(|line| hex_escaped(line, '=')))
            .join("=\r\n")
            .into_bytes(),
        _ => content.to_vec(),
    };
    let mut part =
        format!("Content-Type: {content_type}\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n").into_bytes();
    part.extend(body);
    part
}

fn text_part(rng: &mut SmallRng, language: Language) -> Vec<u8> {
    let (kind, insertions): (&str, &[&str]) = match rng.random_range(0..5) {
        0 => ("plain; format=flowed", &[" \r\n", " \r\n> ", "\r\n>> "]),
        1 => ("plain; format=flowed; delsp=yes", &[" \r\n", "  \r\n"]),
        2 => (
            "html",
            &[
                "<b>",
                "</b>",
                "<br>",
                "<p class=\"hidden\">",
                "<!-- note -->",
                "<style>p{}</style>",
            ],
        ),
        3 => (
            "html",
            &[
                "&auml;", "&shy;", "&nbsp;", "&#x4e2d;", "&#1103;", "&amp;", "&zwnj;", "&szlig", "<i></i>",
            ],
        ),
        _ => ("plain", &["", "\r\n", "\n"]),
    };
    let mut text = String::new();
    for _ in 0..rng.random_range(0..10) {
        let line = language.phrase(rng, 8);
        let (head, tail) = split_somewhere(rng, &line);
        text += &format!("{head}{}{tail}\r\n", pick(rng, insertions));
    }
    let content_type = format!("text/{kind}; charset={}", language.charset);
    part(&content_type, pick(rng, &TRANSFER_ENCODINGS), &language.encode(&text))
}

fn attachment(rng: &mut SmallRng, language: Language) -> Vec<u8> {
    let name = hex_escaped(&language.encode(&language.word(rng)), '%');
    let field = match rng.random_range(0..3) {
        0 => format!(
            "Content-Disposition: attachment; filename*={}''{name}.pdf\r\n",
            language.charset
        ),
        1 => format!("Content-Description: {}\r\n", language.header_text(rng)),
        _ => String::new(),
    };
    let content_type = format!("application/pdf; name=\"{}.pdf\"", letters(rng, 7));
    [field.into_bytes(), part(&content_type, "8bit", b"invoice unsearchable")].concat()
}

fn multipart(boundary: &str, parts: &[Vec<u8>]) -> Vec<u8> {
    let mut bytes = format!("Content-Type: multipart/mixed; boundary={boundary}\r\n\r\npreamble").into_bytes();
    for part in parts {
        bytes.extend(format!("\r\n--{boundary}\r\n").bytes());
        bytes.extend_from_slice(part);
    }
    bytes.extend(format!("\r\n--{boundary}--\r\n").bytes());
    bytes
}

/// The MIME fields and the body of a message or part.
fn content(rng: &mut SmallRng, language: Language, depth: u32) -> Vec<u8> {
    match rng.random_range(0..10) {
        0..=2 if depth < 2 => {
            let parts = Vec::from_iter((0..3).map(|_| content(rng, language, depth + 1)));
            multipart(&format!("level{depth}"), &parts)
        }
        3 if depth < 2 => part("message/rfc822", "8bit", &message_at(rng, depth + 1)),
        4 => attachment(rng, language),
        _ => text_part(rng, language),
    }
}

/// Each field is sometimes missing. Subjects, ids and dates repeat, so that there are threads and ties.
fn header(rng: &mut SmallRng, language: Language) -> String {
    let id = |rng: &mut SmallRng| format!("<{}@id.test>", rng.random_range(0..60));
    let subject = if rng.random_bool(0.5) {
        language.header_text(rng)
    } else {
        pick(rng, &["Budget", "budget (fwd)", "Ärger", ""]).to_owned()
    };
    let (day, zone) = (rng.random_range(0..29), pick(rng, &["+0000", "-0800", "+0900"]));
    let fields = [
        (
            0.5,
            "Received",
            format!("from {}.test\r\n\tby mx.test", letters(rng, 6)),
        ),
        (0.2, "DKIM-Signature", format!("v=1; b={}", long_word(rng))),
        (0.9, "From", language.address(rng)),
        (
            0.9,
            "To",
            format!("{},\r\n {}", language.address(rng), language.address(rng)),
        ),
        (0.5, "Cc", language.address(rng)),
        (0.3, "Bcc", language.address(rng)),
        (
            0.9,
            "Subject",
            format!("{}{subject}", pick(rng, &["", "", "Re: ", "Fwd: ", "[list] RE: "])),
        ),
        (0.1, "Subject", language.header_text(rng)),
        (
            0.9,
            "Date",
            format!("{day} Jan {} 23:30 {zone}", pick(rng, &[2020, 2020, 2020, 1969])),
        ),
        (0.9, "Message-ID", id(rng)),
        (0.4, "In-Reply-To", id(rng)),
        (0.4, "References", format!("{} {}", id(rng), id(rng))),
        (0.3, "X-Note", language.header_text(rng)),
    ];
    let present = fields
        .into_iter()
        .filter(|(probability, ..)| rng.random_bool(*probability));
    present.map(|(_, name, value)| format!("{name}: {value}\r\n")).collect()
}

fn message_at(rng: &mut SmallRng, depth: u32) -> Vec<u8> {
    let language = pick(rng, &LANGUAGES);
    [header(rng, language).into_bytes(), content(rng, language, depth)].concat()
}

pub(super) fn message(rng: &mut SmallRng) -> Vec<u8> {
    message_at(rng, 0)
}

/// A message with raw UTF-8 in its header, which SMTP accepts as it is.
pub(super) fn utf8_message(rng: &mut SmallRng) -> String {
    let (subject, text) = (letters(rng, 6), letters(rng, 6));
    format!("From: Jörg <jörg@a.test>\r\nTo: 会议 <b@b.test>\r\nSubject: Grüße {subject}\r\n\r\nПривет {text}\r\n")
}

/// A few lines that hardly form a header.
pub(super) fn odd_message(rng: &mut SmallRng) -> Vec<u8> {
    let lines = b"To: a@b|to :|To|Subject: \xFF\xC3| folded|\tTo: c|no field|:|--b||Received: by x|received :|\
        Content-Type: multipart/mixed; boundary=b";
    let lines = Vec::from_iter(lines.split(|byte| *byte == b'|'));
    let mut message = Vec::new();
    while message.is_empty() || rng.random_range(0..8) > 0 {
        message.extend_from_slice(pick(rng, &lines));
        message.extend_from_slice(pick(rng, &["\r\n", "\r\n", "\n", "\r", ""]).as_bytes());
    }
    message
}

fn many_recipients(rng: &mut SmallRng, count: usize) -> Vec<u8> {
    let addresses = Vec::from_iter((0..count).map(|number| format!("{}@host{number}.test", letters(rng, 8))));
    let mut bytes = format!("To: {}\r\n", addresses.join(",\r\n ")).into_bytes();
    bytes.extend(message(rng));
    bytes
}

fn long_header(rng: &mut SmallRng, name: &str) -> Vec<u8> {
    let field = |_| format!("{name}: {} {}\r\n", letters(rng, 8), letters(rng, 60));
    let fields: String = (0..RECORD_BYTES_MAX / 60).map(field).collect();
    [fields.into_bytes(), message(rng)].concat()
}

/// Three pieces. Its text spans the first two, and has more words than one chunk of a dictionary.
fn several_pieces(rng: &mut SmallRng) -> Vec<u8> {
    let filler = part("image/png", "8bit", &vec![b'x'; PIECE_BYTES - 50_000]);
    let words: String = (0..9_000).map(|_| format!("{} ü\r\n", letters(rng, 8))).collect();
    let text = part("text/plain; charset=utf-8", "8bit", words.as_bytes());
    multipart("pieces", &[filler.clone(), text, filler])
}

/// Ordinary messages, and one of each kind that reaches a limit, in random order.
pub(super) fn generated(rng: &mut SmallRng) -> Vec<Vec<u8>> {
    let mut messages = vec![
        many_recipients(rng, ADDRESSES_GUARANTEED + 20),
        // The envelope has only some of these.
        many_recipients(rng, 2_000),
        long_header(rng, "X-Note"),
        long_header(rng, "Received"),
        several_pieces(rng),
    ];
    messages.extend((0..15).map(|_| odd_message(rng)));
    messages.extend((0..130).map(|_| message(rng)));
    messages.shuffle(rng);
    messages
}
