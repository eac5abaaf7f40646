//! Tests of the module `mailstore::front::message_bytes`.

use mailstore::front::Pop3Counter;

fn count(parts: &[&[u8]]) -> u64 {
    let mut counter = Pop3Counter::default();
    parts.iter().for_each(|part| counter.push(part));
    counter.finish()
}

#[test]
fn m10_list_counts_what_retr_sends() {
    assert_eq!(count(&[b"a\r\nb\r\n"]), 6);
    assert_eq!(count(&[b"a\nb\r\n"]), 6);
    assert_eq!(count(&[b"a\rb"]), 6);
    assert_eq!(count(&[b"a\r", b"\nb"]), 6);
    assert_eq!(count(&[b"\r\r\n\n"]), 6);
    assert_eq!(count(&[b"a\r"]), 3);
    assert_eq!(count(&[]), 0);
    let empty_lines = b"\r\n".repeat(1_000);
    assert_eq!(count(&[&empty_lines[..]]), 2_000);
    assert_eq!(count(&[&empty_lines[..1], &empty_lines[1..]]), 2_000);
}
