//! The content security policies of webmail's page, frames and workers.
//!
//! Invariant: no policy allows `'self'` for scripts, workers or the manifest, because the same origin also serves attachments.

use axum::http::uri::Authority;
use mail_model::Domain;

use super::files::SERVICE_WORKER;
use super::manifest::MANIFEST;

/// The policy of a message whose reader has asked for its remote images.
pub(super) const REMOTE_FRAME_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; img-src https: http: data:; \
    form-action 'none'; base-uri 'none'; frame-ancestors 'self'; \
    sandbox allow-same-origin allow-modals allow-popups allow-popups-to-escape-sandbox";

/// The policy of the frame that sends a one-click unsubscription (RFC 8058). It holds no message.
pub(super) const UNSUBSCRIBE_FRAME_POLICY: &str =
    "default-src 'none'; connect-src https:; form-action 'none'; base-uri 'none'; frame-ancestors 'self'";

/// The policies that name paths of the origin that a browser has asked for.
pub(super) struct Policies {
    origin: String,
}

impl Policies {
    /// `None` unless `authority` is a host name with an optional port.
    pub(super) fn of(authority: &str) -> Option<Self> {
        let authority = Authority::try_from(authority).ok()?;
        Domain::new(authority.host()).ok()?;
        let port = authority.port_u16().map(|port| format!(":{port}")).unwrap_or_default();
        let origin = format!("https://{}{port}", authority.host());
        Some(Self { origin })
    }

    /// Message frames inherit this policy and narrow it. They and the editor need inline styles. The fonts are those of the PDF
    /// viewer; a font that a PDF file embeds has no URL, and needs no permission.
    pub(super) fn page(&self) -> String {
        let origin = &self.origin;
        format!(
            "default-src 'none'; script-src {origin}/assets/; worker-src {origin}/assets/ {origin}/{SERVICE_WORKER}; \
             manifest-src {origin}/{MANIFEST}; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; \
             font-src {origin}/assets/; connect-src 'self'; frame-src 'self'; form-action 'self'; base-uri 'none'; \
             frame-ancestors 'none'"
        )
    }

    /// The policy of an asset. It applies when a script runs as a worker, which reads a stranger's file, and so cannot reach JMAP.
    pub(super) fn asset(&self) -> String {
        let origin = &self.origin;
        format!(
            "default-src 'none'; script-src {origin}/assets/ 'wasm-unsafe-eval'; worker-src 'none'; \
             connect-src {origin}/assets/; frame-ancestors 'none'"
        )
    }

    /// The images are the icons of notifications.
    pub(super) fn service_worker(&self) -> String {
        let origin = &self.origin;
        format!(
            "default-src 'none'; script-src {origin}/assets/; worker-src 'none'; connect-src 'self'; img-src 'self'; \
             frame-ancestors 'none'"
        )
    }
}
