//! Helpers for the tests. A test of a requirement of RFC 8621 has its section at the start of its name.

mod any_mdn;
mod body;
mod corpus;
mod create;
mod headers;
mod mdn;
mod properties;
mod reading;
mod snippet;
mod written;

use std::collections::HashMap;
use std::ops::Range;

use jiff::Timestamp;
use jmap_email::{Draft, EmailReader, Projection, ProjectionArgs, part_content};
use mail_message::{Structure, StructureReader, TransferReader};
use serde_json::{Value, json};

fn names(list: &[&str]) -> Option<Vec<String>> {
    Some(list.iter().map(|name| (*name).to_owned()).collect())
}

/// Requests `properties`, and the values of all text parts.
fn args(properties: &[&str]) -> ProjectionArgs {
    ProjectionArgs {
        properties: names(properties),
        fetch_all_body_values: true,
        ..ProjectionArgs::default()
    }
}

/// Requests every kind of property and form.
fn everything() -> ProjectionArgs {
    let properties = "headers from to subject sentAt references header:To:asGroupedAddresses:all header:List-Post:asURLs \
                      bodyStructure bodyValues textBody htmlBody attachments hasAttachment preview";
    let of_part = "partId blobId size headers name type charset disposition cid language location subParts";
    let split = |list: &'static str| list.split(' ').collect::<Vec<_>>();
    ProjectionArgs {
        body_properties: names(&split(of_part)),
        ..args(&split(properties))
    }
}

fn structure(message: &[u8]) -> Structure {
    let mut reader = StructureReader::new();
    reader.push(message);
    reader.finish()
}

/// Returns the Email, and the ranges that were fed before the reader had enough.
fn read_chunks(prefix: &[u8], message: &[u8], args: &ProjectionArgs, chunk_bytes: usize) -> (Value, Vec<Range<usize>>) {
    let (projection, structure) = (Projection::new(args, false).unwrap(), structure(message));
    let stored = [prefix, message].concat();
    let mut reader = EmailReader::new(&projection, &structure, prefix.len() as u64, "B");
    let mut ranges: Vec<Range<usize>> = Vec::new();
    while let Some(range) = reader.next_range() {
        let (start, mut end) = (range.start as usize, range.start as usize);
        assert!(!range.is_empty() && ranges.last().is_none_or(|last| last.end <= start));
        for chunk in stored[start..range.end as usize].chunks(chunk_bytes) {
            end += chunk.len();
            if !reader.push(chunk) {
                break;
            }
        }
        ranges.push(start..end);
    }
    (reader.finish().into(), ranges)
}

fn read(message: impl AsRef<[u8]>, args: &ProjectionArgs) -> Value {
    read_chunks(b"", message.as_ref(), args, usize::MAX).0
}

fn get(message: impl AsRef<[u8]>, property: &str) -> Value {
    read(message, &args(&[property]))[property].take()
}

/// The blob of an EmailBodyPart.
fn download(message: &[u8], part: &Value) -> Vec<u8> {
    let id = part["partId"].as_str().unwrap().parse().unwrap();
    let (range, encoding) = part_content(&structure(message), 0, id).unwrap();
    let (mut reader, mut bytes) = (TransferReader::new(encoding), Vec::new());
    reader.push(&message[range.start as usize..range.end as usize], &mut bytes);
    reader.finish(&mut bytes);
    bytes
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
