//! Reads a stored message as an Email object.

use std::ops::Range;

use jmap_email::{EmailReader, Projection, ProjectionArgs, part_content};
use mail_message::{Structure, StructureReader, TransferReader};
use serde_json::Value;

pub(crate) fn names(list: &[&str]) -> Option<Vec<String>> {
    Some(list.iter().map(|name| (*name).to_owned()).collect())
}

/// Requests `properties`, and the values of all text parts.
pub(crate) fn args(properties: &[&str]) -> ProjectionArgs {
    ProjectionArgs {
        properties: names(properties),
        fetch_all_body_values: true,
        ..ProjectionArgs::default()
    }
}

/// Requests every kind of property and form.
pub(crate) fn everything() -> ProjectionArgs {
    let properties = "headers from to subject sentAt references header:To:asGroupedAddresses:all header:List-Post:asURLs \
                      bodyStructure bodyValues textBody htmlBody attachments hasAttachment preview";
    let of_part = "partId blobId size headers name type charset disposition cid language location subParts";
    let split = |list: &'static str| list.split(' ').collect::<Vec<_>>();
    ProjectionArgs {
        body_properties: names(&split(of_part)),
        ..args(&split(properties))
    }
}

pub(crate) fn structure(message: &[u8]) -> Structure {
    let mut reader = StructureReader::new();
    reader.push(message);
    reader.finish()
}

/// Returns the Email, and the ranges that were fed before the reader had enough.
pub(crate) fn read_chunks(
    prefix: &[u8],
    message: &[u8],
    args: &ProjectionArgs,
    chunk_bytes: usize,
) -> (Value, Vec<Range<usize>>) {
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

/// The blob of an EmailBodyPart.
pub(crate) fn download(message: &[u8], part: &Value) -> Vec<u8> {
    let id = part["partId"].as_str().unwrap().parse().unwrap();
    let (range, encoding) = part_content(&structure(message), 0, id).unwrap();
    let (mut reader, mut bytes) = (TransferReader::new(encoding), Vec::new());
    reader.push(&message[range.start as usize..range.end as usize], &mut bytes);
    reader.finish(&mut bytes);
    bytes
}
