//! Filters and sorts the objects of a type that has few of them, by their JSON properties.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use jmap_wire::{Arguments, Comparator, FilterTree, MethodError, Object, Operator, UtcDate};
use mail_message::{collation_key, find_folded, fold_ignoring_accents};
use serde_json::Value;

use crate::call::Call;

/// How a filter condition tests a property of the object.
#[derive(Clone, Copy)]
pub(crate) enum Test {
    /// It is this string, or both are null.
    Equals,
    /// It is this id, or both are null.
    IsId,
    /// It is one of these ids.
    OneOfIds,
    /// It is this Boolean.
    Is,
    /// Whether it is not null.
    IsSet,
    /// It contains this text, in any letter case.
    Contains,
    /// It is a list with this string.
    HasItem,
    /// It is a date before this one.
    Before,
    /// It is this date or a later one.
    NotBefore,
}

/// What a type can be filtered and sorted by.
pub(crate) struct Queryable {
    /// The name of each condition, the property that it tests, and how.
    pub(crate) conditions: &'static [(&'static str, &'static str, Test)],
    /// The name of each sort key, and its property.
    pub(crate) sort_keys: &'static [(&'static str, &'static str)],
}

type Predicate = Box<dyn Fn(&Object) -> bool + Send + Sync>;

/// A filter and a sort.
pub(crate) struct ListQuery {
    filter: Predicate,
    /// Properties, each with whether it is descending.
    order: Vec<(&'static str, bool)>,
}

impl Queryable {
    /// Takes the arguments `filter` and `sort`.
    pub(crate) fn take(&self, call: &Call<'_>, arguments: &mut Arguments) -> Result<ListQuery, MethodError> {
        let mut condition = |name: &str, value: &mut Arguments| {
            let known = self.conditions.iter().find(|(other, ..)| *other == name);
            known
                .map(|(name, property, test)| test.predicate(call, (name, property), value))
                .transpose()
        };
        let filter = FilterTree::take(arguments)?.fold(&mut condition, &combine)?;
        let mut order = Vec::new();
        for mut comparator in Comparator::take_all(arguments)? {
            let key = self.sort_keys.iter().find(|(name, _)| *name == comparator.property);
            let (_, property) = key.ok_or_else(|| comparator.unsupported())?;
            if *property == "name" || property.ends_with("Id") {
                comparator.check_collation()?;
            }
            order.push((*property, comparator.is_descending));
        }
        Ok(ListQuery { filter, order })
    }
}

fn combine(operator: Operator, filters: Vec<Predicate>) -> Predicate {
    Box::new(move |object| match operator {
        Operator::And => filters.iter().all(|filter| filter(object)),
        Operator::Or => filters.iter().any(|filter| filter(object)),
        Operator::Not => !filters.iter().any(|filter| filter(object)),
    })
}

impl Test {
    fn predicate(
        self,
        call: &Call<'_>,
        (name, property): (&str, &'static str),
        value: &mut Arguments,
    ) -> Result<Predicate, MethodError> {
        fn on(property: &'static str, test: impl Fn(&Value) -> bool + Send + Sync + 'static) -> Predicate {
            Box::new(move |object| test(&object[property]))
        }
        Ok(match self {
            Self::Equals | Self::IsId => {
                let expected: Option<String> = value.optional(name)?;
                let expected = expected.map(|text| {
                    if matches!(self, Self::IsId) {
                        call.resolve(text)
                    } else {
                        text
                    }
                });
                on(property, move |value| value.as_str() == expected.as_deref())
            }
            Self::OneOfIds => {
                let ids = BTreeSet::from_iter(
                    value
                        .required::<Vec<String>>(name)?
                        .into_iter()
                        .map(|id| call.resolve(id)),
                );
                on(property, move |value| value.as_str().is_some_and(|id| ids.contains(id)))
            }
            Self::Is => {
                let expected: bool = value.required(name)?;
                on(property, move |value| *value == expected)
            }
            Self::IsSet => {
                let expected: bool = value.required(name)?;
                on(property, move |value| value.is_null() != expected)
            }
            Self::Contains => {
                let part = fold_ignoring_accents(&value.required::<String>(name)?);
                on(property, move |value| {
                    let text = value.as_str().map(fold_ignoring_accents);
                    text.is_some_and(|text| find_folded(text.as_bytes(), &part).is_some())
                })
            }
            Self::HasItem => {
                let item = Value::String(value.required(name)?);
                on(property, move |value| {
                    value.as_array().is_some_and(|items| items.contains(&item))
                })
            }
            Self::Before | Self::NotBefore => {
                let (limit, is_before): (UtcDate, _) = (value.required(name)?, matches!(self, Self::Before));
                on(property, move |value| {
                    value
                        .as_str()
                        .and_then(UtcDate::parse)
                        .is_some_and(|date| (date < limit) == is_before)
                })
            }
        })
    }
}

/// A value as it is sorted.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum SortValue {
    Number(u64),
    Text(String),
}

impl ListQuery {
    pub(crate) fn matches(&self, object: &Object) -> bool {
        (self.filter)(object)
    }

    /// Sorts objects. Equal ones keep their order.
    pub(crate) fn sorted(&self, objects: Vec<Object>) -> Vec<Object> {
        let key = |object: &Object, property: &str| match &object[property] {
            Value::String(text) => SortValue::Text(collation_key(text)),
            other => SortValue::Number(other.as_u64().or(other.as_bool().map(u64::from)).unwrap_or(0)),
        };
        let keys_of = |object: &Object| Vec::from_iter(self.order.iter().map(|(property, _)| key(object, property)));
        let mut keyed = Vec::from_iter(objects.into_iter().map(|object| (keys_of(&object), object)));
        keyed.sort_by(|(one, _), (other, _)| {
            let orders = one.iter().zip(other).zip(&self.order);
            let mut orders = orders
                .map(|((one, other), (_, is_descending))| if *is_descending { other.cmp(one) } else { one.cmp(other) });
            orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
        });
        keyed.into_iter().map(|(_, object)| object).collect()
    }

    /// The ids of the objects that match, in order.
    pub(crate) fn results(&self, objects: impl IntoIterator<Item = Object>) -> Vec<String> {
        let matching = objects.into_iter().filter(|object| self.matches(object));
        self.sorted(matching.collect()).iter().map(id_of).collect()
    }
}

/// The id of an object that this server has built.
pub(crate) fn id_of(object: &Object) -> String {
    object["id"].as_str().unwrap_or_default().to_owned()
}

/// Answers a `/get` from all objects of a type.
pub(crate) fn respond_to_get(
    get: jmap_wire::GetArguments,
    properties: &[&str],
    objects: Vec<Object>,
) -> Result<jmap_wire::GetResponse, MethodError> {
    let ids = Vec::from_iter(objects.iter().map(id_of));
    let mut by_id = std::collections::BTreeMap::from_iter(ids.iter().map(String::as_str).zip(objects));
    get.respond(properties, ids.iter(), |id| by_id.remove(id))
}

/// Reads the id of an anchor, for a type whose ids are strings.
pub(crate) fn any_id(id: &str) -> Option<String> {
    (!id.is_empty()).then(|| id.to_owned())
}
