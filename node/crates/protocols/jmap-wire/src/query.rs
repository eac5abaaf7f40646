//! The filter and the sort of a `/query` (RFC 8620 5.5).

use serde::Deserialize;
use serde_json::Value;

use crate::limits::{JMAP_FILTER_NODES_MAX, JMAP_SORT_KEYS_MAX};
use crate::{Arguments, MethodError, Object};

/// The one collation by which strings are sorted (RFC 5051).
pub const COLLATION: &str = "i;unicode-casemap";

/// How the conditions of a `FilterOperator` combine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum Operator {
    /// All match.
    And,
    /// At least one matches.
    Or,
    /// None matches.
    Not,
}

/// A filter. A `FilterCondition` becomes an `And` of its properties.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FilterTree {
    /// A combination of filters.
    Operator(Operator, Vec<FilterTree>),
    /// One property of a condition, with its value.
    Property(String, Value),
}

impl FilterTree {
    /// Takes the argument `filter`. Without it, everything matches.
    ///
    /// # Errors
    /// `invalidArguments`, or `unsupportedFilter` if it is too large.
    pub fn take(arguments: &mut Arguments) -> Result<Self, MethodError> {
        match arguments.value("filter") {
            Value::Null => Ok(Self::Operator(Operator::And, Vec::new())),
            filter => Self::parse(filter, &mut 0),
        }
    }

    fn parse(filter: Value, nodes: &mut usize) -> Result<Self, MethodError> {
        let Value::Object(object) = filter else {
            return Err(MethodError::invalid("a filter has to be an object"));
        };
        let is_operator = object.contains_key("operator");
        *nodes += if is_operator { 1 } else { object.len().max(1) };
        if *nodes > JMAP_FILTER_NODES_MAX {
            let description = format!("a filter has at most {JMAP_FILTER_NODES_MAX} conditions");
            return Err(MethodError::new("unsupportedFilter", description));
        }
        if !is_operator {
            let properties = object.into_iter().map(|(name, value)| Self::Property(name, value));
            return Ok(Self::Operator(Operator::And, properties.collect()));
        }
        let mut properties = Arguments::new(object);
        let operator = properties.required("operator")?;
        let Value::Array(conditions) = properties.value("conditions") else {
            return Err(MethodError::invalid("conditions has to be a list"));
        };
        properties.finish()?;
        let conditions = conditions.into_iter().map(|condition| Self::parse(condition, nodes));
        Ok(Self::Operator(operator, conditions.collect::<Result<_, _>>()?))
    }

    /// Translates the filter, from the properties upwards. `property` gets an object with the one property, and returns `None` if
    /// it does not know that.
    ///
    /// # Errors
    /// Those of `property`, or `unsupportedFilter`.
    pub fn fold<T>(
        self,
        property: &mut impl FnMut(&str, &mut Arguments) -> Result<Option<T>, MethodError>,
        operator: &impl Fn(Operator, Vec<T>) -> T,
    ) -> Result<T, MethodError> {
        match self {
            Self::Property(name, value) => {
                let unknown = || MethodError::new("unsupportedFilter", format!("there is no condition {name:.200}"));
                property(&name, &mut Arguments::new(Object::from_iter([(name.clone(), value)])))?.ok_or_else(unknown)
            }
            Self::Operator(kind, filters) => {
                let filters = filters.into_iter().map(|filter| filter.fold(property, operator));
                Ok(operator(kind, filters.collect::<Result<_, _>>()?))
            }
        }
    }
}

/// One key of a sort.
#[derive(Clone, Debug)]
pub struct Comparator {
    /// What is compared.
    pub property: String,
    /// Whether the highest value comes first.
    pub is_descending: bool,
    /// The properties that only some keys have.
    pub others: Arguments,
}

impl Comparator {
    /// Takes the argument `sort`.
    ///
    /// # Errors
    /// `invalidArguments` or `unsupportedSort`.
    pub fn take_all(arguments: &mut Arguments) -> Result<Vec<Self>, MethodError> {
        let comparators: Vec<Object> = arguments.or_default("sort")?;
        if comparators.len() > JMAP_SORT_KEYS_MAX {
            return Err(MethodError::new(
                "unsupportedSort",
                format!("a sort has at most {JMAP_SORT_KEYS_MAX} keys"),
            ));
        }
        comparators.into_iter().map(Arguments::new).map(Self::parse).collect()
    }

    fn parse(mut others: Arguments) -> Result<Self, MethodError> {
        let property: String = others.required("property")?;
        let is_descending = others.optional("isAscending")? == Some(false);
        Ok(Self {
            property,
            is_descending,
            others,
        })
    }

    /// Checks the collation of a key that compares strings. Other keys ignore it.
    ///
    /// # Errors
    /// `unsupportedSort`.
    pub fn check_collation(&mut self) -> Result<(), MethodError> {
        match self.others.optional::<String>("collation")? {
            Some(name) if name != COLLATION => Err(MethodError::new(
                "unsupportedSort",
                format!("the only collation is {COLLATION}"),
            )),
            _ => Ok(()),
        }
    }

    /// The error for a key that the type does not have.
    #[must_use]
    pub fn unsupported(&self) -> MethodError {
        MethodError::new(
            "unsupportedSort",
            format!("this type cannot be sorted by {:.200}", self.property),
        )
    }
}
