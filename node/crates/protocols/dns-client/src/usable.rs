//! Decides whether a response answers a query (RFC 2308 section 2). Pure.

use hickory_resolver::proto::op::{DnsResponse, Query, ResponseCode};
use hickory_resolver::proto::rr::{Record, RecordType};

use crate::Failure;

/// Succeeds if the response has the records, or is a reliable negative answer.
pub(crate) fn check(response: &DnsResponse, query: &Query, is_recursive: bool) -> Result<(), Failure> {
    let code = response.response_code;
    if !matches!(code, ResponseCode::NoError | ResponseCode::NXDomain) {
        return Err(Failure::Code(code));
    }
    if response.truncation {
        return Err(Failure::Transport("the response is truncated".to_owned()));
    }
    let has_type = |records: &[Record], kind| records.iter().any(|record| record.record_type() == kind);
    // A caller that queries an authoritative server directly also wants that server's aliases, and the NS records of a
    // delegation.
    if has_type(&response.answers, query.query_type()) || !is_recursive && response.contains_answer() {
        return Ok(());
    }
    let is_denial = code == ResponseCode::NXDomain || has_type(&response.authorities, RecordType::SOA);
    if !is_denial && response.answers.is_empty() && has_type(&response.authorities, RecordType::NS) {
        return Err(Failure::Referral);
    }
    // A non-recursive server stops at an alias that points outside its zones.
    let has_zone = response.authoritative && (is_denial || response.answers.is_empty());
    if response.recursion_available || has_zone {
        Ok(())
    } else {
        Err(Failure::Lame)
    }
}
