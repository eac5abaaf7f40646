//! Finds the report in a message, and decides whether it may count. No I/O.

use cluster_directory::{ReportContent, ReportOutcome};
use encoding_rs::UTF_8;
use mail_message::{Part, PartKind, StructureReader, TransferEncoding, TransferReader};

use super::limits::{REPORT_UNPACKED_BYTES_MAX, REPORT_ZIP_FILES_MAX, UNCONFIRMED_UNPACKED_BYTES_MAX};
use super::tally::{Site, Tally};
use super::unpack::{UnpackError, unpack};
use super::{dmarc, reporter, tls};

/// What a message contains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Examined {
    /// For the directory.
    pub content: ReportContent,
    /// Whether it has a readable report, even one that may not count.
    pub has_report: bool,
}

impl Examined {
    pub(super) fn without_report(outcome: ReportOutcome) -> Self {
        Self {
            content: ReportContent::Refused(outcome),
            has_report: false,
        }
    }
}

/// `trace` has the fields that the node has stored apart from `message`. Blocks, for seconds if the report is large.
#[must_use]
pub fn examine(trace: &[u8], message: &[u8], site: &Site) -> Examined {
    let sender = reporter::confirmed(trace, message);
    let tls_sender = reporter::confirmed_for_tls(trace, message);
    let is_confirmed = sender.is_some() || tls_sender.is_some();
    let budget = if is_confirmed {
        REPORT_UNPACKED_BYTES_MAX
    } else {
        UNCONFIRMED_UNPACKED_BYTES_MAX
    };
    let tally = match find_report(message, budget, site) {
        Ok(tally) => tally,
        Err(ReportOutcome::TooLarge) if !is_confirmed => {
            return Examined::without_report(ReportOutcome::Unconfirmed);
        }
        Err(outcome) => return Examined::without_report(outcome),
    };
    let sender = if tally.needs_signature { tls_sender } else { sender };
    let report = sender
        .ok_or(ReportOutcome::Unconfirmed)
        .and_then(|sender| tally.into_report(sender));
    Examined {
        content: report.map_or_else(ReportContent::Refused, ReportContent::Report),
        has_report: true,
    }
}

/// The first report. One in an attached message is not the sender's own: a bounce or a reply may quote it.
fn find_report(message: &[u8], mut budget: usize, site: &Site) -> Result<Tally, ReportOutcome> {
    let mut reader = StructureReader::new();
    reader.push(message);
    let structure = reader.finish();
    let (mut outcome, mut attached_until) = (ReportOutcome::NoReport, 0);
    for part in &structure.parts {
        if part.kind == PartKind::Message {
            attached_until = part.body_end.max(attached_until);
        }
        if part.kind == PartKind::Multipart || part.header_start < attached_until {
            continue;
        }
        let files = match unpack(decoded_body(message, part), REPORT_ZIP_FILES_MAX, &mut budget) {
            Ok(files) => files,
            Err(UnpackError::TooLarge) => return Err(ReportOutcome::TooLarge),
            Err(UnpackError::Damaged) => {
                outcome = ReportOutcome::Malformed;
                continue;
            }
        };
        for file in files {
            match read_file(&file, site) {
                Ok(tally) => return Ok(tally),
                Err(ReportOutcome::NoReport) => {}
                Err(other) => outcome = other,
            }
        }
    }
    Err(outcome)
}

fn decoded_body(message: &[u8], part: &Part) -> Vec<u8> {
    let encoded = message.get(part.body_start as usize..part.body_end as usize);
    let mut reader = TransferReader::new(TransferEncoding::of(part.mime.encoding.as_deref()));
    let mut body = Vec::new();
    reader.push(encoded.unwrap_or_default(), &mut body);
    reader.finish(&mut body);
    body
}

fn read_file(file: &[u8], site: &Site) -> Result<Tally, ReportOutcome> {
    // This follows a byte order mark, also one of UTF-16, and replaces invalid bytes.
    let (text, ..) = UTF_8.decode(file);
    match text.trim_start().chars().next() {
        Some('<') => dmarc::read(&text, site),
        Some('{') => tls::read(&text, site),
        _ => Err(ReportOutcome::NoReport),
    }
}
