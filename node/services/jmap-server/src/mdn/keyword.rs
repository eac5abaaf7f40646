//! The keyword `$mdnsent`, which says that an email has had its MDN (RFC 3503).

use jmap_wire::{Object, SetError};
use mail_model::{EmailId, FlagSet, Keyword, SystemFlags};
use mailbox::emails::{Catalog, Label};
use mailstore::command::{EmailUpdate, Operation};
use mailstore::front::Freshness;
use mailstore::record::DataKind;
use mailstore::{Rejection, StoreError};

use crate::call::Call;
use crate::error::{Failure, Refused, set_error};
use crate::limits::JMAP_ATTEMPTS_MAX;

/// In the spelling of IMAP.
fn keyword() -> Keyword {
    Keyword::new("$MDNSent").expect("it is an atom")
}

fn flags() -> FlagSet {
    FlagSet {
        keywords: vec![keyword()],
        ..FlagSet::default()
    }
}

/// Whether a patch of an email sets the keyword.
pub(super) fn is_set_by(patch: &Object) -> bool {
    patch.get("keywords/$mdnsent").is_some_and(|value| *value == true)
        || patch.get("keywords").is_some_and(|all| all["$mdnsent"] == true)
}

/// Refuses an email that may not get an MDN because of its keywords.
pub(super) fn check(catalog: &Catalog, id: EmailId) -> Result<(), SetError> {
    let email = catalog.email(id).ok_or_else(SetError::not_found)?;
    if catalog.has(email, &Label::Keyword(keyword())) {
        Err(SetError::new("mdnAlreadySent", "the email has the keyword $mdnsent"))
    } else if catalog.has(email, &Label::Flag(SystemFlags::DRAFT)) {
        Err(SetError::new("forbidden", "a draft gets no MDN"))
    } else {
        Ok(())
    }
}

/// Sets the keyword. Of several requests for one email, at any nodes, this succeeds for one.
pub(super) async fn claim(call: &Call<'_>, email: EmailId) -> Result<(), Refused> {
    for _ in 0..JMAP_ATTEMPTS_MAX {
        let catalog = call.catalog().await?;
        check(&catalog, email)?;
        let update = Operation::UpdateEmail(EmailUpdate {
            email,
            added_flags: flags(),
            ..EmailUpdate::default()
        });
        let condition = Some((DataKind::Email, catalog.log.state(DataKind::Email)));
        let changed = match call.account.change_objects(condition, vec![update]).await {
            Err(StoreError::Rejected(Rejection::StateMismatch)) => {
                call.account.states(Freshness::Latest).await?;
                continue;
            }
            changed => changed?,
        };
        return match changed.into_outcome() {
            Ok(_) => Ok(()),
            Err(StoreError::Rejected(rejection)) => Err(set_error(rejection).into()),
            Err(error) => Err(error.into()),
        };
    }
    Err(Failure::new("serverUnavailable", "other clients keep changing the emails").into())
}

/// Removes the keyword, once it is certain that the MDN has reached nobody.
pub(super) async fn release(call: &Call<'_>, email: EmailId) -> Result<(), StoreError> {
    let update = Operation::UpdateEmail(EmailUpdate {
        email,
        removed_flags: flags(),
        ..EmailUpdate::default()
    });
    let changed = call.account.change_objects(None, vec![update]).await?;
    changed.into_outcome().map(drop)
}
