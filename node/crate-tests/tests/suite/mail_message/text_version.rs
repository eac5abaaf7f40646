//! The search index stores texts, previews and collation keys. Their rules may change only together with `TEXT_VERSION`.

use mail_message::{Preview, TextPlace, TextReader, TextSink, collation_key, fold, text_version};

use crate::mail_message::support::read;

const PINNED_VERSION: &str = "text 2, parser 4, Unicode ((18, 0, 0), (18, 0, 0))";
const PINNED_CHECKSUM: u64 = 0x94fc_c4ff_74d5_cdf5;

const PREFIX: &[u8] = b"Return-Path: <a@b>\r\nReceived: from x\r\n\tby y\r\n";

const MESSAGES: &[&[u8]] = &[
    b"no header",
    b"Subject: no end of line",
    b" fold\r\nno field\r\n: no name\r\nSubject : raw \xff\xc3 Gr\xc3\xbc\xc3\x9fe\n\tnext\n\n  one \t two\rthree\x01\n",
    b"Subject: =?utf-8?q?Gr=C3?=\r\n =?utf-8?q?=BC=C3=9Fe_x?= y =?koi8-r?B?zcnS?= =?none?q?=E4?= =?broken\r\n\
      From: =?iso-8859-1*de?q?J=F6rg?= <j@a>\r\n\r\n",
    b"Content-Type: text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n\
      Stra=\r\n=DFe =  \r\n=zz =e4 end \t\r\n=",
    b"Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: \"base64\"\r\n\r\n0J/RgNC4\r\n0LLQ!tdGC\r\nYQ==Yg",
    b"Content-Type: text/plain; format=flowed\r\n\r\n>> one \r\n>> two\r\n> three \r\n stuffed \r\n-- \r\nname",
    b"Content-Type: text/plain; format=flowed; delsp=yes\r\n\r\n> in \r\n> side a  \r\nb\r\nc",
    b"Content-Type: text/html\r\n\r\n<!DOCTYPE html><html><head><title>title</title><style>p{}</style></head><body>\
      <script>a<b</script><!-- note --><p title=\"a>b\">Sen<b>d</b>ung<br>10&nbsp;000 Ver&shy;tr&auml;&zwnj;ge</p>\
      <table><tr><td>a</td><td>b</td></tr></table><img alt=alt><a href=http://c>link</a><ul><li>x<li>y</ul>\
      &#x4e2d;&#1103;&#150;&#0;&amp;lt;&rsquo;&euro;&unknown; 1 < 2 da&szlig",
    b"Content-Type: text/plain; charset=iso-2022-jp\r\n\r\n\x1b$B%O%m\x1b(B!",
    b"Content-Type: text/plain; charset=utf-7\r\n\r\n+ZYeB9FH6ckh5Pg-, 1980.",
    b"MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\npreamble\r\n\
      --b\r\nContent-Disposition: attachment; filename*0*=UTF-8''B%C3%BC; filename*1=cher.txt\r\n\r\nattached\r\n\
      --b\r\nContent-Type: image/png; name=\"=?utf-8?q?=C3=A4.png?=\"\r\nContent-Description: photo\r\nX-Other: x\r\n\r\npixels\r\n\
      --b\r\nContent-Type: message/rfc822\r\n\r\nSubject: inner\r\nContent-Type: text/html\r\n\r\n<p>enclosed\r\n\
      --b\r\nContent-Type: message/delivery-status\r\n\r\nStatus: 5.1.1\r\n\
      --b\r\nContent-Type: text/calendar\r\n\r\nBEGIN:VCALENDAR\r\n\
      --b\r\nContent-Type: multipart/alternative; boundary=c\r\n\r\n\
      --c\r\n\r\nplain\r\n--c\r\nContent-Type: text/html\r\n\r\n<i>html</i>\r\n--c--\r\n\
      --b--\r\nepilogue\r\n",
];

const CHARSETS: &str = "us-ascii unknown utf-8 utf-16 iso-8859-1 iso-8859-2 iso-8859-7 iso-8859-15 windows-1251 windows-1256 \
    koi8-r ibm850 tis-620 euc-kr ks_c_5601-1987 iso-2022-kr gb2312 gb18030 big5 euc-jp shift_jis";

/// FNV-1a.
struct Checksum(u64);

impl Checksum {
    fn add_bytes(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3);
        }
    }

    /// Adds a text, and a terminator that UTF-8 does not have.
    fn add_text(&mut self, text: &str) {
        self.add_bytes(text.as_bytes());
        self.add_bytes(&[0xff]);
    }

    fn add_message(&mut self, prefix: &[u8], body: &[u8]) {
        let (structure, prefix_len, message) = (read(body, usize::MAX), prefix.len() as u64, [prefix, body].concat());
        let (mut reader, mut texts) = (TextReader::new(&structure, prefix_len), Texts(Vec::new()));
        reader.push(&message, &mut texts);
        reader.finish(&mut texts);
        for (place, text) in &texts.0 {
            self.add_bytes(&[u8::from(*place == TextPlace::Body)]);
            self.add_text(text);
            self.add_text(&fold(text));
            self.add_text(&collation_key(text));
        }
        if let Some((mut preview, range)) = Preview::new(&structure, prefix_len) {
            preview.push(&message[range.start as usize..range.end as usize]);
            self.add_text(&preview.finish());
        }
    }
}

/// Joins the chunks of each text, because their sizes may change.
struct Texts(Vec<(TextPlace, String)>);

impl TextSink for Texts {
    fn begin(&mut self, place: TextPlace) {
        self.0.push((place, String::new()));
    }

    fn push(&mut self, text: &str) {
        self.0.last_mut().unwrap().1.push_str(text);
    }
}

fn text_message(charset: &str, text: &[u8]) -> Vec<u8> {
    [
        format!("Content-Type: text/plain; charset={charset}\r\n\r\n").as_bytes(),
        text,
    ]
    .concat()
}

#[test]
fn texts_previews_and_collation_keys_change_only_with_the_text_version() {
    let mut checksum = Checksum(0xcbf2_9ce4_8422_2325);
    for message in MESSAGES {
        checksum.add_message(b"", message);
        checksum.add_message(PREFIX, message);
    }
    // Each line has a lead byte with each trail byte. The text is also longer than a preview.
    let line = |lead: u8| (0x40..=0xff_u8).flat_map(move |trail| [lead, trail]).chain(*b"\r\n");
    let pairs = Vec::from_iter((0x80..=0xff_u8).flat_map(line));
    for charset in CHARSETS.split(' ') {
        checksum.add_message(b"", &text_message(charset, &pairs));
    }
    // Each group fits into a preview.
    for group in Vec::from_iter('\0'..=char::MAX).chunks(128) {
        checksum.add_message(b"", &text_message("utf-8", String::from_iter(group).as_bytes()));
    }
    // In a group, adjacent whitespace characters hide each other.
    for letter in '\0'..='\u{ffff}' {
        checksum.add_text(&fold(&format!("a{letter}b")));
    }

    let (version, Checksum(checksum)) = (text_version(), checksum);
    // A compiler with another version of Unicode gives another checksum, and outdates the index by itself.
    let has_same_rules = version.split("Unicode").next() == PINNED_VERSION.split("Unicode").next();
    assert!(
        has_same_rules && (version != PINNED_VERSION || checksum == PINNED_CHECKSUM),
        "the version is {version:?} and the checksum is {checksum:#018x}. If the checksum has changed and the version has not, \
         increment TEXT_VERSION in text_reader.rs, so that nodes rebuild their search index. Then pin both values here."
    );
}
