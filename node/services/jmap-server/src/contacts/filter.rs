//! The filter of a `ContactCard/query` (RFC 9610 3.3.1). It tests the lines of a vCard without converting them.

use std::collections::BTreeMap;

use jmap_wire::{Arguments, FilterTree, MethodError, Operator, UtcDate};
use jscontact::search::{self, Field, Time};
use mail_message::{find_folded, fold, fold_ignoring_accents};
use mail_model::CollectionId;
use mailstore::record::ItemRow;
use vcard::VCard;

use crate::call::Call;
use crate::capability::EXTENSIONS;
use crate::search_terms;

/// The conditions on keywords are an extension, since RFC 9610 has none.
const KEYWORD: &str = "holdfast.invalid:keyword";
const HAS_KEYWORD: &str = "holdfast.invalid:hasKeyword";

const TEXT_CONDITIONS: [(&str, Field); 13] = [
    ("text", Field::Any),
    ("name", Field::Name),
    ("name/given", Field::Given),
    ("name/surname", Field::Surname),
    ("name/surname2", Field::Surname2),
    ("nickname", Field::Nickname),
    ("organization", Field::Organization),
    ("email", Field::Email),
    ("phone", Field::Phone),
    ("onlineService", Field::OnlineService),
    ("address", Field::Address),
    ("note", Field::Note),
    (KEYWORD, Field::Keyword),
];

pub(super) enum Filter {
    Operator(Operator, Vec<Filter>),
    /// `None` if the text is not an id.
    InBook(Option<CollectionId>),
    Uid(String),
    HasMember(String),
    /// This folded text is a whole keyword.
    HasKeyword(String),
    Kind(String),
    Before(Time, UtcDate),
    NotBefore(Time, UtcDate),
    /// Each of these folded terms is part of a text of the field.
    Text(Field, Vec<String>),
}

/// The folded texts of the fields of one card that a filter has needed so far, each on a line.
pub(super) type FoldedTexts = BTreeMap<Field, String>;

impl Filter {
    /// Takes the argument `filter`.
    pub(super) fn take(call: &Call<'_>, arguments: &mut Arguments) -> Result<Self, MethodError> {
        let mut term_count = 0;
        let mut condition = |name: &str, value: &mut Arguments| {
            Ok(Some(match name {
                "inAddressBook" => Self::InBook(CollectionId::parse(&call.resolve(value.required(name)?))),
                "uid" => Self::Uid(value.required(name)?),
                "hasMember" => Self::HasMember(value.required(name)?),
                KEYWORD | HAS_KEYWORD if !call.using.contains(EXTENSIONS) => return Ok(None),
                HAS_KEYWORD => Self::HasKeyword(fold(value.required::<String>(name)?.trim())),
                "kind" => Self::Kind(value.required(name)?),
                "createdBefore" => Self::Before(Time::Created, value.required(name)?),
                "createdAfter" => Self::NotBefore(Time::Created, value.required(name)?),
                "updatedBefore" => Self::Before(Time::Updated, value.required(name)?),
                "updatedAfter" => Self::NotBefore(Time::Updated, value.required(name)?),
                _ => {
                    let Some((_, field)) = TEXT_CONDITIONS.iter().find(|(other, _)| *other == name) else {
                        return Ok(None);
                    };
                    Self::Text(
                        *field,
                        search_terms::parse(&value.required::<String>(name)?, &mut term_count)?,
                    )
                }
            }))
        };
        FilterTree::take(arguments)?.fold(&mut condition, &Self::Operator)
    }

    /// Whether it needs the vCard as well as the row.
    pub(super) fn needs_content(&self) -> bool {
        match self {
            Self::Operator(_, filters) => filters.iter().any(Self::needs_content),
            other => !matches!(other, Self::InBook(_) | Self::Uid(_)),
        }
    }

    pub(super) fn matches(&self, row: &ItemRow, card: &VCard, texts: &mut FoldedTexts) -> bool {
        match self {
            Self::Operator(Operator::And, filters) => filters.iter().all(|it| it.matches(row, card, texts)),
            Self::Operator(Operator::Or, filters) => filters.iter().any(|it| it.matches(row, card, texts)),
            Self::Operator(Operator::Not, filters) => !filters.iter().any(|it| it.matches(row, card, texts)),
            Self::InBook(book) => *book == Some(row.place.collection),
            Self::Uid(uid) => *uid == row.uid,
            Self::HasMember(uid) => search::has_member(card, uid),
            Self::HasKeyword(keyword) => {
                let keywords = search::texts(card, Field::Keyword);
                keywords.iter().any(|other| fold(other.trim()) == *keyword)
            }
            Self::Kind(kind) => search::has_kind(card, kind),
            Self::Before(time, limit) => search::seconds(card, *time).is_some_and(|seconds| seconds < limit.0),
            Self::NotBefore(time, limit) => search::seconds(card, *time).is_some_and(|seconds| seconds >= limit.0),
            Self::Text(field, terms) => {
                let folded = || {
                    search::texts(card, *field)
                        .iter()
                        .map(|text| fold_ignoring_accents(text) + "\n")
                        .collect()
                };
                let text = texts.entry(*field).or_insert_with(folded);
                terms.iter().all(|term| find_folded(text.as_bytes(), term).is_some())
            }
        }
    }
}
