//! Tests of the module `mailstore::query::details`.

use mail_model::{AccountId, MailboxId, Uid};
use mailstore::codec;
use mailstore::query::GetDetails;
use minicbor::Encode;

/// The query as sent by a release that predates summaries.
#[derive(Encode)]
struct LegacyGetDetails {
    #[n(0)]
    account: AccountId,
    #[n(1)]
    mailbox: MailboxId,
    #[n(2)]
    uids: Vec<Uid>,
    #[n(3)]
    structure: bool,
}

#[test]
fn query_without_brief_field_returns_all_rows() {
    let legacy_query = LegacyGetDetails {
        account: AccountId(1),
        mailbox: MailboxId(2),
        uids: vec![Uid::MIN],
        structure: true,
    };
    let query: GetDetails = codec::decode("query", &codec::encode(&legacy_query)).unwrap();
    assert!(query.structure && !query.summary_only);
}
