//! The site's name, contact and logo, which every page shows.

use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::http::header;
use axum::routing::get;
use cluster_config::SiteConfig;
use mail_model::Domain;

/// What the pages show of `[site]`.
pub struct Branding {
    /// The name of the organisation, or else the host name of the service.
    pub(super) name: String,
    pub(super) contact: Option<String>,
    /// The media type and content of the logo.
    pub(super) logo: Option<(&'static str, Bytes)>,
}

impl Branding {
    /// Reads the logo. Blocks. A logo that cannot be read is left out, and `boot` has logged why.
    pub fn load(site: &SiteConfig, host: &Domain) -> Arc<Self> {
        let logo = site.read_logo().ok().flatten();
        Arc::new(Self {
            name: site.name.clone().unwrap_or_else(|| host.to_string()),
            contact: site.contact.clone(),
            logo: logo.map(|logo| (logo.media_type, logo.bytes.into())),
        })
    }

    /// Serves the logo. The Content-Security-Policy of every response disables scripts in an SVG image.
    pub(super) fn routes<S: Clone + Send + Sync + 'static>(&self) -> Router<S> {
        match self.logo.clone() {
            Some((media_type, bytes)) => {
                Router::new().route("/logo", get(([(header::CONTENT_TYPE, media_type)], bytes)))
            }
            None => Router::new(),
        }
    }
}
