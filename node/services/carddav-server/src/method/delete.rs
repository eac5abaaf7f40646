//! DELETE of a card, or of a book with its cards (RFC 4918 9.6).

use mail_model::BookId;
use mailstore::command::{ContactOperation, ContactOutcome, ContactRejection};

use crate::book::place;
use crate::failure::{not_allowed, not_found, uncertain};
use crate::path::Target;
use crate::scope::Scope;
use crate::{Headers, Response, Result};

pub(super) async fn run(scope: &Scope, target: &Target, headers: &Headers) -> Result {
    let (Target::Book(name) | Target::Card(name, _)) = target else {
        return Err(not_allowed());
    };
    let book = scope.book(name).await?.ok_or_else(not_found)?.id_for(scope, "unbind")?;
    if let Target::Card(_, name) = target {
        let operation = ContactOperation::DeleteCard(place(book, name), headers.card_condition());
        scope.change(operation).await?;
    } else {
        headers.check_for_collection()?;
        delete_book(scope, book).await?;
    }
    Ok(Response::empty(204))
}

/// A large book takes several steps. A failure after the first has left it without some of its cards.
async fn delete_book(scope: &Scope, book: BookId) -> Result<()> {
    let operation = ContactOperation::DeleteBook(book, true);
    if scope.change(operation.clone()).await? != ContactOutcome::Unfinished {
        return Ok(());
    }
    match scope.account.run_contact_operation(operation).await {
        Ok(ContactOutcome::Done | ContactOutcome::Rejected(ContactRejection::NoSuchBook)) => Ok(()),
        _ => Err(uncertain()),
    }
}
