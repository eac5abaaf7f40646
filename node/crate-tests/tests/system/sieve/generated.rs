//! Generated messages get the same actions as from Dovecot. `HOLDFAST_SIEVE_SEEDS` sets their number.

use crate::sieve::any_script::MESSAGE;
use crate::sieve::dovecot::{Dovecot, differences};
use crate::sieve::generator::Generator;

const LEAVES: &str = concat!(
    "Content-Type: text/plain\r\n\r\nsome words|",
    "Content-Type: TEXT/PLAIN;\r\n\tcharset=\"utf-8\"\r\nContent-Transfer-Encoding: base64\r\n\r\nbW9yZSB3b3Jkcw==|",
    "Content-Transfer-Encoding: quoted-printable\r\nContent-Disposition: inline\r\n\r\nso=\r\nft =41|",
    "Content-Type: text/html; charset=iso-8859-1 (western)\r\n\r\n<p>fresh</p>|",
    "Content-Type: application/pdf; name=\"bill 1.pdf\"\r\nContent-Disposition: attachment; filename=bill.pdf\r\n\r\nx|",
    "Content-Type: application/zip; name=\"=?utf-8?b?w6QudHh0?=\"\r\nX-Part: one\r\nX-Part: two\r\n\r\ny|",
    "Content-Disposition: ATTACHMENT; filename*=utf-8'en'm%C3%A4rz.pdf\r\n\r\n|",
    "Content-Disposition: attachment;\r\n filename*0=\"a long\"; filename*1=\" name.txt\"\r\n\r\nzebra"
);

impl Generator {
    /// A MIME entity. Only the last part of a multipart has parts of its own if `is_regular`.
    fn entity(&mut self, depth: usize, is_regular: bool) -> String {
        match self.below(if depth == 0 { 1 } else { 6 }) {
            0 => self.pick(LEAVES).to_owned(),
            1 => {
                let inner = self.entity(depth - 1, is_regular);
                format!("Content-Type: message/rfc822\r\n\r\nFrom: cy@c.test\r\nSubject: inner\r\n{inner}")
            }
            _ => {
                let (subtype, prologue) = (self.pick("mixed|alternative|related"), self.pick("|intro\r\n"));
                let mut entity = format!("Content-Type: multipart/{subtype}; boundary=b{depth}\r\n\r\n{prologue}");
                for parts_left in (0..=self.below(3)).rev() {
                    let inner_depth = if is_regular && parts_left > 0 { 0 } else { depth - 1 };
                    entity += &format!("--b{depth}\r\n{}\r\n", self.entity(inner_depth, is_regular));
                }
                entity + &format!("--b{depth}--{}", self.pick("|\r\nthe end"))
            }
        }
    }
}

fn generated_message(seed: u64) -> String {
    let mut generator = Generator::new(seed, b"");
    let mut message = String::new();
    for _ in 0..generator.below(6) {
        message += generator.pick(concat!(
            "Cc: a+b@c.example, \"D, E\" <d@e.com>|Sender: <list-owner@lists.example> (list)|X-Score: 3|X-Score: none|",
            "Reply-To: =?utf-8?b?w4RubmU=?= <anne@x.org>|Subject:   two  spaces\t|",
            "Subject: =?utf-8?q?one_?= =?utf-8?q?word?=|to: UPPER@CASE.COM,\r\n next@line.com|Subject: folded\r\n\twith a tab|Reply-To: \"b c\"@b.test|Sender: @b.test|",
            "Received: by x.test; 31 Dec 1999 23:59 GMT|Received: by y.test; Tue, 29 Feb 2000 00:00:01 +1300 (NZDT)"
        ));
        message += "\r\n";
    }
    let fixed = MESSAGE.replace("Cc: nobody:;\r\n", "");
    match seed % 4 {
        0 => message + &fixed,
        kind => message + fixed.split("Content-Type").next().unwrap() + &generator.entity(3, kind > 1) + "\r\n",
    }
}

#[test]
fn generated_messages_get_the_same_actions() {
    let dovecot = Dovecot::new();
    let seeds = std::env::var("HOLDFAST_SIEVE_SEEDS").map_or(60, |seeds| seeds.parse().unwrap());
    let mut lines = Vec::new();
    for seed in 0..seeds {
        let found = differences(&dovecot, seed, generated_message(seed).as_bytes(), &[]);
        lines.extend(found.iter().map(|line| format!("seed {seed}: {line}")));
    }
    assert!(lines.is_empty(), "{}", lines.join("\n"));
}
