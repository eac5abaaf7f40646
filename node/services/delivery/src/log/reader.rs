//! Searching the log from its end.
//!
//! Invariant: memory is bounded by one line, one block and the records that are returned; time by
//! [`SEARCH_TIME_MAX`].

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;
use std::time::Instant;

use cluster_config::admin::TraceFilter;
use jiff::civil::Date;
use mail_model::{AccountId, Address, Domain};

use super::files::days_in;
use super::limits::{LINE_BYTES_MAX, READ_BYTES, RECORDS_FOUND_MAX, SEARCH_TIME_MAX};
use super::record::{DeliveryRecord, LoggedOutcome};
use super::writer::day_at;

/// A search query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Query {
    text: String,
    account: Option<AccountId>,
    filter: TraceFilter,
    /// The account that has the filter's recipient as an address.
    recipient_account: Option<AccountId>,
    /// If set, the sender or the recipient must be in one of these domains.
    domains: Option<BTreeSet<Domain>>,
    limit: usize,
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchResult {
    /// Newest first.
    pub records: Vec<DeliveryRecord>,
    /// Whether the whole log was read. False if the search hit its record or time limit, or a file could not be read.
    pub is_complete: bool,
    /// The time of the log's oldest record, in milliseconds since 1970; `None` if the log is empty.
    pub begins_ms: Option<u64>,
}

impl Query {
    /// Matches records whose id or Message-ID is `text`, or whose sender or recipient contains it, ignoring case and surrounding
    /// angle brackets. Returns at most `limit` records, and never more than [`RECORDS_FOUND_MAX`].
    #[must_use]
    pub fn new(text: &str, limit: usize) -> Self {
        let text = text.trim();
        let unbracketed = text.strip_prefix('<').and_then(|text| text.strip_suffix('>'));
        Self {
            text: unbracketed.unwrap_or(text).to_owned(),
            account: None,
            filter: TraceFilter::default(),
            recipient_account: None,
            domains: None,
            limit: limit.min(RECORDS_FOUND_MAX),
        }
    }

    /// Parses the query text as a complete address.
    #[must_use]
    pub fn address(&self) -> Option<Address> {
        Address::new(&self.text).ok()
    }

    /// Also finds the mail for this account that came by another address, an alias or a catch-all.
    #[must_use]
    pub fn or_account(self, account: Option<AccountId>) -> Self {
        Self { account, ..self }
    }

    /// Finds only records that also pass `filter`.
    #[must_use]
    pub fn with_filter(self, filter: TraceFilter) -> Self {
        Self { filter, ..self }
    }

    /// Lets the mail for this account pass the filter's recipient, whichever address it came by.
    #[must_use]
    pub fn or_recipient_account(self, recipient_account: Option<AccountId>) -> Self {
        Self {
            recipient_account,
            ..self
        }
    }

    /// Finds only mail from or to these domains.
    #[must_use]
    pub fn in_domains(self, domains: Option<BTreeSet<Domain>>) -> Self {
        Self { domains, ..self }
    }

    /// Whether the file of this day can have matching records.
    fn may_match_day(&self, day: Date) -> bool {
        let TraceFilter {
            since_ms, before_ms, ..
        } = self.filter;
        since_ms.is_none_or(|since_ms| day >= day_at(since_ms))
            && before_ms.is_none_or(|before_ms| day <= day_at(before_ms))
    }

    fn matches(&self, record: &DeliveryRecord) -> bool {
        self.filter.selects(record.time_ms, record.outcome.name())
            && self.filter.selects_sender(&record.sender)
            && self.matches_recipient(record)
            && self.matches_text(record)
            && self.matches_domains(record)
    }

    fn matches_domains(&self, record: &DeliveryRecord) -> bool {
        self.domains.as_ref().is_none_or(|domains| {
            let is_listed = |text: &str| Address::new(text).is_ok_and(|address| domains.contains(address.domain()));
            is_listed(&record.sender) || is_listed(&record.recipient)
        })
    }

    fn matches_recipient(&self, record: &DeliveryRecord) -> bool {
        self.filter.selects_recipient(&record.recipient)
            || matches!(&record.outcome, LoggedOutcome::Queued { to, .. } if self.filter.selects_recipient(to))
            || self.recipient_account.is_some_and(|account| record.is_for(account))
    }

    fn matches_text(&self, record: &DeliveryRecord) -> bool {
        let contains = TraceFilter::contains;
        record.id.eq_ignore_ascii_case(&self.text)
            || record.message_id.as_ref() == Some(&self.text)
            || contains(&record.recipient, &self.text)
            || contains(&record.sender, &self.text)
            || matches!(&record.outcome, LoggedOutcome::Queued { to, .. } if contains(to, &self.text))
            || self.account.is_some_and(|account| record.is_for(account))
    }
}

/// Searches the daily files in `dir`, starting with the newest line.
pub(super) fn search(dir: &Path, query: &Query) -> io::Result<SearchResult> {
    let deadline = Instant::now() + SEARCH_TIME_MAX;
    let days = days_in(dir)?;
    let mut result = SearchResult {
        records: Vec::new(),
        is_complete: true,
        begins_ms: days.iter().find_map(|(_, path)| first_record_ms(path)),
    };
    for (_, path) in days.into_iter().rev().filter(|(day, _)| query.may_match_day(*day)) {
        let is_more_wanted =
            match File::open(&path).and_then(|file| search_day(file, query, deadline, &mut result.records)) {
                Ok(is_more_wanted) => is_more_wanted,
                Err(error) => {
                    tracing::warn!(path = %path.display(), %error, "failed to read a delivery log file");
                    result.is_complete = false;
                    true
                }
            };
        if !is_more_wanted {
            result.is_complete = false;
            break;
        }
    }
    Ok(result)
}

/// Returns the time of the first record in a file.
fn first_record_ms(path: &Path) -> Option<u64> {
    let beginning = BufReader::new(File::open(path).ok()?.take(2 * LINE_BYTES_MAX as u64));
    let mut lines = beginning.split(b'\n').map_while(Result::ok);
    lines.find_map(|line| Some(serde_json::from_slice::<DeliveryRecord>(&line).ok()?.time_ms))
}

/// Adds the matching records of one day. Returns whether the search should continue with the previous day.
fn search_day(file: File, query: &Query, deadline: Instant, records: &mut Vec<DeliveryRecord>) -> io::Result<bool> {
    let mut lines = LinesFromEnd::new(file)?;
    while let Some(line) = lines.next()? {
        if records.len() >= query.limit || Instant::now() >= deadline {
            return Ok(false);
        }
        // A line that does not parse was truncated by a crash.
        let record = serde_json::from_slice(&line).ok();
        records.extend(record.filter(|record| query.matches(record)));
    }
    Ok(true)
}

/// The lines of a file, the last one first. What is appended meanwhile is not seen.
struct LinesFromEnd {
    file: File,
    /// Where `block` begins.
    position: u64,
    /// Bytes that have been read but not yet returned.
    block: Vec<u8>,
    /// The line at the end of `block` is too long, and its end is dropped.
    is_skipping: bool,
}

impl LinesFromEnd {
    fn new(mut file: File) -> io::Result<Self> {
        let position = file.seek(SeekFrom::End(0))?;
        Ok(Self {
            file,
            position,
            block: Vec::new(),
            is_skipping: false,
        })
    }

    /// The line before the last one returned, without its line feed; `None` at the beginning.
    fn next(&mut self) -> io::Result<Option<Vec<u8>>> {
        loop {
            let newline = self.block.iter().rposition(|byte| *byte == b'\n');
            let line = match newline {
                Some(at) => {
                    let line = self.block.split_off(at + 1);
                    self.block.truncate(at);
                    line
                }
                None if self.position == 0 && self.block.is_empty() => return Ok(None),
                None if self.position == 0 => std::mem::take(&mut self.block),
                None => {
                    if self.block.len() > LINE_BYTES_MAX {
                        self.is_skipping = true;
                        self.block.clear();
                    }
                    self.read_previous_block()?;
                    continue;
                }
            };
            if !std::mem::take(&mut self.is_skipping) && !line.is_empty() {
                return Ok(Some(line));
            }
        }
    }

    /// Puts the bytes before `block` in front of it.
    fn read_previous_block(&mut self) -> io::Result<()> {
        let start = self.position.saturating_sub(READ_BYTES as u64);
        let mut block = Vec::with_capacity(READ_BYTES + self.block.len());
        self.file.seek(SeekFrom::Start(start))?;
        (&mut self.file).take(self.position - start).read_to_end(&mut block)?;
        if (block.len() as u64) < self.position - start {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        block.append(&mut self.block);
        self.block = block;
        self.position = start;
        Ok(())
    }
}

/// All lines of a file, the last one first.
#[cfg(test)]
pub(super) fn lines_from_end(path: &Path) -> io::Result<Vec<String>> {
    let mut lines = LinesFromEnd::new(File::open(path)?)?;
    let mut result = Vec::new();
    while let Some(line) = lines.next()? {
        result.push(String::from_utf8(line).map_err(io::Error::other)?);
    }
    Ok(result)
}
