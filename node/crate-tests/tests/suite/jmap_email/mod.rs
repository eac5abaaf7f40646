//! Helpers for the tests. A test of a requirement of RFC 8621 has its section at the start of its name.

mod any_mdn;
mod body;
mod create;
mod headers;
mod mdn;
mod properties;
mod reader;
mod reading;
mod snippet;
mod written;

use std::collections::HashMap;

use jiff::Timestamp;
use jmap_email::{Draft, EmailReader, Projection, ProjectionArgs, part_content};
use serde_json::{Value, json};

use self::reader::{args, download, everything, names, read_chunks, structure};

fn read(message: impl AsRef<[u8]>, args: &ProjectionArgs) -> Value {
    read_chunks(b"", message.as_ref(), args, usize::MAX).0
}

fn get(message: impl AsRef<[u8]>, property: &str) -> Value {
    read(message, &args(&[property]))[property].take()
}

/// A multipart whose subtype is its boundary unless `name` has a suffix after a dot.
fn multipart(name: &str, parts: &[&str]) -> String {
    let subtype = name.split('.').next().unwrap();
    let body: String = parts.iter().map(|part| format!("--{name}\r\n{part}\r\n")).collect();
    format!("Content-Type: multipart/{subtype}; boundary={name}\r\n\r\n{body}--{name}--")
}

fn parse(email: &Value) -> Result<Draft, Vec<String>> {
    Draft::parse(email.as_object().unwrap()).map_err(|error| error.properties)
}

/// Writes `email` with one blob, whose id is `b`, and checks that SMTP can carry the result.
fn write_with(email: &Value, blob: &[u8]) -> Vec<u8> {
    let blobs = HashMap::from([("b".to_owned(), blob.to_vec())]);
    let message = parse(email).unwrap().write(
        &blobs,
        Timestamp::from_second(1_800_000_000).unwrap(),
        "new@example.org",
    );
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        let text = line
            .strip_suffix(b"\r\n")
            .unwrap_or_else(|| panic!("no CRLF: {}", line.escape_ascii()));
        assert!(
            text.len() <= 998 && !text.contains(&b'\r') && !text.contains(&0),
            "{}",
            line.escape_ascii()
        );
    }
    message
}

fn write(email: &Value) -> Vec<u8> {
    write_with(email, b"blob")
}

/// An Email with `part` as its `bodyStructure`, and the body value `v`.
fn with_part(part: Value) -> Value {
    json!({ "bodyStructure": part, "bodyValues": { "v": { "value": "text" } } })
}
