//! The HTTP server of a node (DESIGN D34), for browsers and mail clients.
//!
//! `server` implements HTTP. `service_page` is the service page, `admin` its part for administrators, and `account` the page for
//! account owners. `settings` serves mail client configuration, and `mta_sts` the policy for other servers. The templates are in
//! `node/services/web/templates`.
//!
//! Invariants
//! - The HTTP port serves no pages and no settings. It redirects to HTTPS, even while HTTPS is down (incident i27).
//! - Without an account's password, no response reveals whether the account exists.
//!
//! Must not know: how ports are bound, what a mailbox holds.

mod account;
mod admin;
mod authority;
mod context;
mod front;
mod history;
mod latest;
pub mod limits;
mod mta_sts;
mod redirect;
mod reports;
mod server;
mod settings;

use std::sync::Arc;

use askama::Template;
use axum::Router;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::map_response;
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use cluster_config::tls::{Credentials, SignInTokenVerifier};
use cluster_config::{Listener, NodeConfig};
use ingress::acme::{self, Acme};
use inspect::selftest::Selftest;
use mail_model::Domain;
use membership::context::{NodeContext, ReportFn};
use membership::node_calls::NodeCalls;
use net::certificate::ServiceCertificate;
use rustls::ServerConfig;

use self::authority::Authority;
pub use self::context::WebContext;
use self::latest::Latest;
use self::redirect::Origin;
use self::reports::Reports;
pub use self::server::WebServer;
use self::settings::Server;

/// HSTS: browsers use only HTTPS for this name, for half a year.
const HSTS_VALUE: HeaderValue = HeaderValue::from_static("max-age=15552000");

/// State shared by all pages.
struct Site {
    context: Arc<WebContext>,
    local: Arc<NodeContext>,
    certificate: Arc<ServiceCertificate>,
    servers: Vec<Server>,
    authority: Authority,
    selftest: Selftest,
    measured: Latest<front::Measured>,
    passes: SignInTokenVerifier,
    reports: Reports,
}

/// Builds the routes of both ports. `tls` is the configuration used for mail clients. Blocks.
///
/// # Errors
/// When the certificate of the CA cannot be read.
pub fn server(
    context: &Arc<WebContext>,
    (local, report): (&Arc<NodeContext>, ReportFn),
    (acme, certificate): (&Acme, Arc<ServiceCertificate>),
    (node, credentials): (&NodeConfig, &Credentials),
    tls: ServerConfig,
) -> anyhow::Result<WebServer> {
    let service = &local.config.service;
    let port = node.listeners.get(&Listener::Https).map(|at| at.port);
    let plain = redirect::routes(port.map(|port| Origin::new(service.all_names(), port)));
    let plain = plain.merge(acme::routes(acme));
    let secure = match port {
        Some(port) => Site::new(context, (local, report), certificate, node, credentials)?.routes(port),
        None => Router::new(),
    };
    Ok(WebServer::new(plain, secure, tls, service.trusted_from.clone()))
}

impl Site {
    fn new(
        context: &Arc<WebContext>,
        (local, report): (&Arc<NodeContext>, ReportFn),
        certificate: Arc<ServiceCertificate>,
        node: &NodeConfig,
        credentials: &Credentials,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            context: context.clone(),
            local: local.clone(),
            certificate,
            servers: settings::servers(&local.config.service, node),
            authority: Authority::load(&node.authority())?,
            selftest: Selftest::new(&node.authority())?,
            measured: Latest::default(),
            passes: SignInTokenVerifier::new(credentials)?,
            reports: Reports {
                local: local.clone(),
                report,
                calls: NodeCalls::new(credentials, local)?,
            },
        })
    }

    fn routes(self, port: u16) -> Router {
        let style = (
            [(header::CONTENT_TYPE, "text/css")],
            include_str!("../templates/style.css"),
        );
        let routes = Router::new()
            .route("/", get(front::page))
            .route("/style.css", get(style))
            .route("/ca.crt", get(authority::download))
            .merge(admin::routes())
            .merge(account::routes(
                self.context.clone(),
                self.local.config.refuse_weak_passwords,
            ))
            .merge(settings::routes())
            .merge(mta_sts::routes(self.local.config.service.mta_sts.as_ref()))
            .fallback(async || ErrorPage::new(StatusCode::NOT_FOUND, "There is no such page."))
            .with_state(Arc::new(self));
        // Send HSTS only on the standard port: a browser applies the header to all ports of a name, and a demo must not do that
        // to localhost.
        if port != Listener::Https.standard_port() {
            return routes;
        }
        routes.layer(map_response(async |mut response: Response| {
            let headers = response.headers_mut();
            headers.insert(header::STRICT_TRANSPORT_SECURITY, HSTS_VALUE);
            response
        }))
    }

    /// Returns the name by which users know the service.
    fn name(&self) -> &Domain {
        &self.context.settings.host
    }

    /// Formats a time in the cluster's time zone.
    fn time(&self, time_ms: u64) -> Time {
        let time = self.context.zone.at(time_ms);
        Time {
            exact: time.strftime("%Y-%m-%dT%H:%M:%S%:z").to_string(),
            minute: time.strftime("%-d %B %Y, %H:%M %Z").to_string(),
            second: time.strftime("%H:%M:%S %Z").to_string(),
        }
    }
}

/// A time, formatted in three ways for the templates.
struct Time {
    /// The machine-readable timestamp, with date, time and UTC offset.
    exact: String,
    /// The date and the time to the minute, as in `1 May 2025, 14:30 UTC`.
    minute: String,
    /// The time of day to the second, as in `14:30:05 UTC`.
    second: String,
}

/// An error page.
#[derive(Debug, Template)]
#[template(path = "refusal.html")]
struct ErrorPage {
    status: StatusCode,
    text: String,
}

impl ErrorPage {
    fn new(status: StatusCode, text: impl Into<String>) -> Self {
        let text = text.into();
        Self { status, text }
    }
}

impl IntoResponse for ErrorPage {
    fn into_response(self) -> Response {
        (self.status, Html(rendered(&self))).into_response()
    }
}

fn rendered(template: &impl Template) -> String {
    template.render().expect("texts and numbers can be written to a string")
}
