//! A configuration profile for iPhone, iPad and Mac, signed with the service's key. The device asks for the password itself.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Query, State};
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;

use super::{DavServer, Server, address, cms, ensure_served};
use crate::{ErrorPage, Site, render};

#[derive(Deserialize)]
pub(super) struct ProfileQuery {
    #[serde(default)]
    emailaddress: String,
}

/// The configuration profile for one address.
#[derive(Template)]
#[template(path = "profile.xml")]
pub struct Profile<'a> {
    /// The name of the service.
    pub name: &'a str,
    /// The user's address.
    pub address: String,
    /// The server from which mail is read.
    pub incoming: &'a Server,
    /// The server to which mail is submitted.
    pub outgoing: &'a Server,
    /// The CardDAV server, if it is on.
    pub contacts: Option<&'a DavServer>,
    /// The CalDAV server, if it is on.
    pub calendars: Option<&'a DavServer>,
    /// The CA certificate in Base64, if the device needs it.
    pub authority: Option<String>,
}

impl Profile<'_> {
    /// Returns the UUID of one part of the profile. The UUID is stable across nodes and time, so that a profile replaces its
    /// older version.
    fn uuid(&self, part: &str) -> String {
        let hex = blake3::hash(format!("{} {part} {}", self.name, self.address).as_bytes()).to_hex();
        // In version 8, the other digits are application-defined (RFC 9562).
        format!(
            "{}-{}-8{}-8{}-{}",
            &hex[..8],
            &hex[8..12],
            &hex[12..15],
            &hex[15..18],
            &hex[18..30]
        )
        .to_uppercase()
    }
}

pub(super) async fn handle(
    State(site): State<Arc<Site>>,
    Query(query): Query<ProfileQuery>,
) -> Result<impl IntoResponse, ErrorPage> {
    let address = address(&query.emailaddress)?;
    ensure_served(&site, address.domain()).await?;
    let [incoming, outgoing] =
        [false, true].map(|is_outgoing| site.servers.iter().find(|server| server.is_outgoing() == is_outgoing));
    let missing_servers = "account-setup-no-profile";
    let (incoming, outgoing) = incoming
        .zip(outgoing)
        .ok_or_else(|| ErrorPage::translated(StatusCode::NOT_FOUND, missing_servers.into()))?;
    let profile = render(&Profile {
        name: site.name().as_str(),
        address: address.to_string(),
        incoming,
        outgoing,
        contacts: site.contacts_server.as_ref(),
        calendars: site.calendar_server.as_ref(),
        authority: site
            .needed_authority()
            .map(|authority_certificate| STANDARD.encode(&authority_certificate.certificate)),
    });
    let signer = site.certificate.for_name(Some(site.name().as_str()));
    let signed = cms::sign(profile.as_bytes(), &signer.certified_key);
    let headers = [
        (header::CONTENT_TYPE, "application/x-apple-aspen-config"),
        (
            header::CONTENT_DISPOSITION,
            "attachment; filename=\"mail.mobileconfig\"",
        ),
    ];
    // Devices also accept an unsigned profile, and mark it as such.
    Ok((headers, signed.unwrap_or(profile.into_bytes())))
}
