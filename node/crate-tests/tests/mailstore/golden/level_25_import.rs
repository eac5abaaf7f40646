//! Level 25: what an import remembers of the rights in its source.

use mail_model::{Grantee, MailboxId, MailboxName, Rights};
use mailstore::Rejection;
use mailstore::command::{EraseAccount, RecordImportedGrants};
use mailstore::limits::IMPORTED_GRANTS_MAX;
use mailstore::record::{ImportedGrant, ImportedGrants};
use mailstore::testing::ANN;

use super::Script;
use super::builders::ensure;
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-25/mail-imported-grants", Mail, imported_grants)];

fn imported_grants(log: &mut Recorder) {
    let grant = ImportedGrant {
        name_hash: 7,
        grantee: Grantee::Everyone,
        rights: Rights::PRESET_READ,
    };
    let record = |count| RecordImportedGrants {
        account: ANN,
        folder: MailboxName::inbox(),
        record: ImportedGrants {
            mailbox: MailboxId(1),
            grants: vec![grant; count],
        },
    };
    log.expect_rejected(Rejection::NoSuchAccount, record(1));
    log.expect_ok(ensure(ANN, None));
    log.expect_rejected(Rejection::Malformed, record(IMPORTED_GRANTS_MAX + 1));
    log.expect_ok(record(IMPORTED_GRANTS_MAX));
    log.expect_ok(record(0));
    log.expect_ok(EraseAccount {
        account: ANN,
        rows: 1_000,
    });
}
