//! Autoconfig, version 1.1: the format that Thunderbird, K-9 Mail and Evolution request.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, Uri};
use axum::response::IntoResponse;
use mail_model::Domain;
use serde::Deserialize;

use super::{DavServer, Server, XML, address, ensure_served};
use crate::redirect::requested_host;
use crate::{ErrorPage, Site, render};

#[derive(Deserialize)]
pub(super) struct ConfigQuery {
    emailaddress: Option<String>,
}

/// The autoconfig document of one domain.
#[derive(Template)]
#[template(path = "autoconfig.xml")]
pub struct AutoconfigResponse<'a> {
    /// The domain that the client has asked about.
    pub domain: &'a Domain,
    /// The mail servers.
    pub servers: &'a [Server],
    /// The CardDAV server, if it is on.
    pub contacts: Option<&'a DavServer>,
    /// The CalDAV server, if it is on.
    pub calendars: Option<&'a DavServer>,
}

pub(super) async fn handle(
    State(site): State<Arc<Site>>,
    Query(query): Query<ConfigQuery>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<impl IntoResponse, ErrorPage> {
    let domain = match query.emailaddress {
        Some(text) => address(&text)?.domain().clone(),
        None => requested_host(&uri, &headers).map_or_else(|| site.name().clone(), strip_autoconfig_label),
    };
    // A client that omits the address and was redirected from HTTP can only send the service's name as the host.
    if !site.node.config.service.all_names().contains(&domain) {
        ensure_served(&site, &domain).await?;
    }
    let servers = &site.servers;
    Ok((
        XML,
        render(&AutoconfigResponse {
            domain: &domain,
            servers,
            contacts: site.contacts_server.as_ref(),
            calendars: site.calendar_server.as_ref(),
        }),
    ))
}

fn strip_autoconfig_label(name: Domain) -> Domain {
    let domain = name.as_str().strip_prefix("autoconfig.");
    domain.and_then(|domain| Domain::new(domain).ok()).unwrap_or(name)
}

impl Server {
    fn direction(&self) -> &'static str {
        if self.is_outgoing() { "outgoing" } else { "incoming" }
    }
}
