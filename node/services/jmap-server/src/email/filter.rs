//! The filter conditions of `Email/query` (RFC 8621 4.4.1).
//!
//! A text is split into words and quoted phrases. Each has to occur, as a substring in any letter case, with or without accents.

use jmap_wire::{Arguments, FilterTree, MethodError, Operator, UnsignedInt, UtcDate};
use mail_message::SearchScope;
use mail_model::{MailboxId, ThreadId};
use mailbox::emails::{EmailFilter, Label};
use mailbox::limits::SEARCH_STRINGS_MAX;
use mailbox::{AddressField, Filter};

use super::keywords::label;
use crate::call::Call;
use crate::capability::EXTENSIONS;

/// No mailbox has this id.
const NO_MAILBOX: MailboxId = MailboxId(0);
/// The condition on the file names of an email's parts.
const ATTACHMENT_NAME: &str = "holdfast.invalid:attachmentName";
/// The condition by which a client learns which emails of one thread match a search.
const IN_THREAD: &str = "holdfast.invalid:inThread";

pub(super) fn translate(call: &Call<'_>, tree: FilterTree) -> Result<EmailFilter, MethodError> {
    let combine = |operator, filters| match operator {
        Operator::And => EmailFilter::all(filters),
        Operator::Or => EmailFilter::any(filters),
        Operator::Not => !EmailFilter::any(filters),
    };
    tree.fold(&mut |name, value| condition(call, name, value), &combine)
}

fn condition(call: &Call<'_>, name: &str, value: &mut Arguments) -> Result<Option<EmailFilter>, MethodError> {
    let mailbox = |id: String| call.parse_mailbox_id(&id).unwrap_or(NO_MAILBOX);
    Ok(Some(match name {
        "inMailbox" => EmailFilter::InMailbox(mailbox(value.required(name)?)),
        "inMailboxOtherThan" => {
            EmailFilter::OutsideOf(value.required::<Vec<_>>(name)?.into_iter().map(mailbox).collect())
        }
        "before" => EmailFilter::Received(i64::MIN..value.required::<UtcDate>(name)?.0),
        "after" => EmailFilter::Received(value.required::<UtcDate>(name)?.0..i64::MAX),
        "minSize" => EmailFilter::Size(value.required::<UnsignedInt>(name)?.0..u64::MAX),
        "maxSize" => EmailFilter::Size(0..value.required::<UnsignedInt>(name)?.0),
        "allInThreadHaveKeyword" => EmailFilter::AllInThread(keyword(value, name)?),
        "someInThreadHaveKeyword" => EmailFilter::SomeInThread(keyword(value, name)?),
        "noneInThreadHaveKeyword" => !EmailFilter::SomeInThread(keyword(value, name)?),
        "hasKeyword" => EmailFilter::Has(keyword(value, name)?),
        "notKeyword" => !EmailFilter::Has(keyword(value, name)?),
        "hasAttachment" => {
            let filter = EmailFilter::Content(Filter::Structure(jmap_email::has_attachment));
            if value.required(name)? { filter } else { !filter }
        }
        "text" | "from" | "to" | "cc" | "bcc" | "subject" | "body" => {
            each_term(&value.required::<String>(name)?, |term| in_field(name, term))?
        }
        "header" => header(&value.required::<Vec<String>>(name)?)?,
        ATTACHMENT_NAME if call.using.contains(EXTENSIONS) => {
            each_term(&value.required::<String>(name)?, Filter::FileName)?
        }
        IN_THREAD if call.using.contains(EXTENSIONS) => match ThreadId::parse(&value.required::<String>(name)?) {
            Some(thread) => EmailFilter::InThread(thread),
            None => EmailFilter::InMailbox(NO_MAILBOX),
        },
        _ => return Ok(None),
    }))
}

pub(super) fn keyword(arguments: &mut Arguments, name: &str) -> Result<Label, MethodError> {
    label(&arguments.required::<String>(name)?).ok_or_else(|| MethodError::invalid(format!("{name} is not a keyword")))
}

fn each_term(text: &str, filter: impl Fn(String) -> Filter) -> Result<EmailFilter, MethodError> {
    let terms = terms(text);
    if terms.len() > SEARCH_STRINGS_MAX {
        return Err(MethodError::new("unsupportedFilter", "the text has too many words"));
    }
    Ok(EmailFilter::all(
        terms
            .into_iter()
            .map(|term| EmailFilter::Content(filter(term).ignoring_accents()))
            .collect(),
    ))
}

fn in_field(field: &str, term: String) -> Filter {
    // A client may search for `Ann <ann@example.org>`.
    let address = |field| Filter::Address(field, term.trim_matches(['<', '>']).to_owned());
    match field {
        "from" => address(AddressField::From),
        "to" => address(AddressField::To),
        "cc" => address(AddressField::Cc),
        "bcc" => address(AddressField::Bcc),
        "subject" => Filter::Subject(term),
        "body" => Filter::Text(SearchScope::Body, term),
        _ => {
            let fields = ["subject", "from", "to", "cc", "bcc", "body"];
            !Filter::And(fields.map(|field| !in_field(field, term.clone())).into())
        }
    }
}

fn header(arguments: &[String]) -> Result<EmailFilter, MethodError> {
    let field = |name: &String, term| Filter::Header(name.clone(), term);
    match arguments {
        [name, text] if !terms(text).is_empty() => each_term(text, |term| field(name, term)),
        [name] | [name, _] => Ok(EmailFilter::Content(field(name, String::new()))),
        _ => Err(MethodError::invalid("header has a name, and at most one text")),
    }
}

/// The words of `text`, and its phrases in matching quotes. It stops after more than a search can have.
pub(super) fn terms(text: &str) -> Vec<String> {
    let (mut terms, mut rest) = (Vec::new(), text.trim_start());
    while !rest.is_empty() && terms.len() <= SEARCH_STRINGS_MAX {
        let word = || rest.split_at(rest.find(char::is_whitespace).unwrap_or(rest.len()));
        let (term, after) = phrase(rest).unwrap_or_else(|| (word().0.to_owned(), word().1));
        terms.extend((!term.is_empty()).then_some(term));
        rest = after.trim_start();
    }
    terms
}

/// The quoted phrase at the start of `text`, and what follows it.
fn phrase(text: &str) -> Option<(String, &str)> {
    let mut characters = text.chars();
    let (quote, mut phrase) = (
        characters.next().filter(|first| matches!(first, '"' | '\''))?,
        String::new(),
    );
    loop {
        match characters.next()? {
            '\\' => phrase.push(characters.next()?),
            character if character == quote => return Some((phrase, characters.as_str())),
            character => phrase.push(character),
        }
    }
}
