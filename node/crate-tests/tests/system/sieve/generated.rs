//! Generated messages get the same actions as from Dovecot. `HOLDFAST_SIEVE_SEEDS` sets their number.

use crate::sieve::any_script::MESSAGE;
use crate::sieve::dovecot::{Dovecot, differences};
use crate::sieve::generator::Generator;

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
