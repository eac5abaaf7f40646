//! Fuzzes index segments. The input is a search string, texts, and changes to the segment of those texts. Checks that a lookup
//! never contradicts the scan, and that a changed segment causes no panic.

use mail_index::{Builder, Column, Query, Scope, Segment};
use mail_message::{Accents, TextMatch};

pub(crate) fn run(input: &[u8]) {
    let mut parts = input.splitn(3, |byte| *byte == 0xff);
    let [key, texts] = [(); 2].map(|()| String::from_utf8_lossy(parts.next().unwrap_or_default()));
    let (texts, mut builder) = (Vec::from_iter(texts.split('|').take(100)), Builder::default());
    for (uid, text) in (1..).zip(&texts) {
        builder.begin_message(uid);
        builder.add_text(Scope::Body, text);
        builder.set_record(Column::Header, text.as_bytes());
    }
    let mut bytes = builder.finish("");
    let accents = [Accents::Significant, Accents::Ignored][input.len() % 2];
    let Some(query) = Query::new(&key, accents) else { return };
    let matches = Segment::open(&bytes[..], "")
        .unwrap()
        .find(&[Scope::Body], &query)
        .unwrap();
    for (message, text) in texts.iter().enumerate() {
        assert!(
            matches
                .get(message)
                .is_none_or(|found| found == TextMatch::new(&key, accents).push(text))
        );
    }
    for [low, high, value] in parts.next().unwrap_or_default().as_chunks().0 {
        let offset = usize::from(u16::from_le_bytes([*low, *high])) % bytes.len();
        bytes[offset] = *value;
    }
    if let Ok(segment) = Segment::open(&bytes[..], "") {
        let _ = segment.find(&Scope::ALL, &query);
        let _ = segment.records(Column::Header, segment.uids());
        let _ = Builder::default().copy(&segment, segment.uids());
    }
}
