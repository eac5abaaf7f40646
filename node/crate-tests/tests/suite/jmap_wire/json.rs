//! Tests of the module `jmap_wire::json`.

use jmap_wire::json::parse;
use jmap_wire::without_noncharacters;

#[test]
fn s1_5_noncharacters_are_neither_read_nor_written() {
    for letter in ['\u{fdd0}', '\u{fdef}', '\u{fffe}', '\u{1ffff}', '\u{10fffe}'] {
        for json in [format!(r#"["{letter}"]"#), format!(r#"{{"{letter}":1}}"#)] {
            assert_eq!(parse(json.as_bytes()).unwrap_err().kind, Some("notJSON"));
            assert!(parse(without_noncharacters(json).as_bytes()).is_ok());
        }
    }
    assert!(parse(br#"["\uFFFF"]"#).is_err());
    assert!(parse("[\"\u{fdcf}\u{fdf0}\u{1fffd}\"]".as_bytes()).is_ok());
}
