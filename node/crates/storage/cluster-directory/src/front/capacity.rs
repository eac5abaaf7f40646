//! Queries about growth and classes. All need level 20.

use std::collections::BTreeMap;

use mail_model::Domain;

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Growth, Reply, Request};

impl Directory {
    /// How fast shelves and domains grow.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn growth(&self, read: Read) -> Result<Growth, Unavailable> {
        match self.query(&Request::Growth, read).await? {
            Reply::Growth(growth) => Ok(growth),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The default class of each domain that has one.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn domain_classes(&self, read: Read) -> Result<BTreeMap<Domain, String>, Unavailable> {
        match self.query(&Request::DomainClasses, read).await? {
            Reply::DomainClasses(classes) => Ok(classes),
            other => Err(unexpected_reply(&other)),
        }
    }
}
