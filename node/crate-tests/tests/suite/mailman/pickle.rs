//! Pickles that are unusual, damaged or too large.

use mailman::pickle::read;
use mailman::testing;
use serde_json::json;

#[test]
fn shared_values_are_copied_and_cycles_and_calls_become_null() {
    assert_eq!(
        read(b"]q\x01(]q\x02K\x07ah\x02h\x01e.").unwrap(),
        json!([[7], [7], null])
    );
    assert_eq!(
        read(b"(cm\nf\n(S'x'\ntRcm\nC\n)\x81\x8a\x01\xffL5L\nl.").unwrap(),
        json!([null, null, -1, 5])
    );
}

#[test]
fn depth_and_expansion_are_limited() {
    let deep = [&b"N"[..], &[0x85; 200_000], b"."].concat();
    assert!(read(&deep).unwrap_err().to_string().contains("nested too deeply"));
    let doubled = [&b"T\0\0\x10\0"[..], &vec![b'x'; 1 << 20], &b"2\x86".repeat(30), b"."].concat();
    assert!(read(&doubled).unwrap_err().to_string().contains("too much memory"));
}

#[test]
fn damage_is_an_error_and_never_a_panic() {
    for protocol in 0..=2 {
        let pickle = testing::config_pck("lab", "example.org", protocol);
        for at in (0..pickle.len()).step_by(5) {
            assert!(read(&pickle[..at]).is_err());
            let mut changed = pickle.clone();
            changed[at] = b"(0t1ebu\x86hT"[at / 5 % 10];
            _ = read(&changed);
        }
    }
}
