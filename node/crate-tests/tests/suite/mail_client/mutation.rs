//! Runs the body of the fuzz target on seeded mutations of complete sessions.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::mail_client::any_server::{Protocol, check, observe};

const IMAP: &str = r#"* OK [CAPABILITY IMAP4rev1] ready
h1 OK [CAPABILITY IMAP4rev1 NAMESPACE CONDSTORE QUOTA] done
* NAMESPACE (("INBOX." ".")) NIL (("shared." "."))
h2 OK
* LIST (\Sent) "." {11}
INBOX.&APw-
h3 OK
* LSUB () "." "INBOX.a\"b"
h4 OK
h5 NO
* STATUS INBOX (MESSAGES 1 UIDNEXT 4)
h6 OK
* 1 EXISTS
* OK [UIDVALIDITY 7]
* OK [UIDNEXT 4]
* OK [HIGHESTMODSEQ 9]
h7 OK
* 1 FETCH (UID 3 FLAGS (\Seen a) INTERNALDATE "01-Feb-2003 04:05:06 -0700" RFC822.SIZE 4)
* 2 EXPUNGE
* 5 UIDFETCH (FLAGS ())
* VANISHED 5:7,9
h8 OK
* 1 FETCH (BODY[] {4}
A: b UID 3)
h9 OK
* 1 FETCH (UID 3 BODY[HEADER] "A: b")
h10 OK
* ACL INBOX ann lrswipcda "-#!$a b" rn
h11 OK
* MYRIGHTS INBOX lr
h12 OK
* NAMESPACE (("" "/")) NIL (("Public/" "/"))
h13 OK
* LIST () "/" Public/a
h14 OK
* QUOTA "" (STORAGE 1 2)
h15 OK
"#;
const POP3: &str = "+OK\n+OK\nSASL PLAIN\n.\n+ \n+OK\n+OK\n1 20\n2 30\n.\n+OK\n1 a\n2 b\n.\n+OK\nA: b\n..\n\n.\n";
const SIEVE: &str =
    "\"SASL\" \"PLAIN\"\nOK\nOK (A \"b\") \"c\"\n\"a\\\"\" ACTIVE\n{1}\nb\nOK\n{5}\nkeep;\nOK\n\"\"\nOK\n";

#[tokio::test]
async fn the_unchanged_sessions_are_complete() {
    for (session, protocol) in [(IMAP, Protocol::Imap), (POP3, Protocol::Pop3), (SIEVE, Protocol::Sieve)] {
        assert_eq!(
            observe(session.as_bytes(), 1, protocol).await.last().unwrap(),
            "complete"
        );
    }
}

#[test]
fn mutated_sessions_cause_no_panic() {
    let mut random = StdRng::seed_from_u64(45);
    for session in [IMAP, POP3, SIEVE].repeat(1000) {
        let mut bytes = session.as_bytes().to_vec();
        for _ in 0..random.random_range(1..4) {
            let at = random.random_range(0..bytes.len());
            match random.random_range(0..3) {
                0 => bytes[at] = random.random(),
                1 => bytes.insert(at, bytes[random.random_range(0..bytes.len())]),
                _ => drop(bytes.remove(at)),
            }
        }
        check(&bytes);
    }
}
