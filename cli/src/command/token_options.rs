//! The options by which a command uses a token and the HTTP API, instead of the cluster file and the certificate.

use std::path::PathBuf;

use anyhow::{Context, ensure};

use super::GLOBAL_OPTIONS_HEADING as HEADING;
use crate::admin_client::TokenEndpoint;

#[derive(clap::Args)]
pub(super) struct TokenOptions {
    /// Use this API token, or the one in @FILE, instead of cluster file and certificate [default: $HOLDFAST_TOKEN]
    #[arg(long, global = true, value_name = "TOKEN", help_heading = HEADING)]
    token: Option<String>,
    /// With a token: the URL of the console [default: $HOLDFAST_API_URL]
    #[arg(long, global = true, value_name = "URL", help_heading = HEADING)]
    api_url: Option<String>,
    /// With a token: the CA of that URL, unless this machine trusts it [default: $HOLDFAST_API_CA]
    #[arg(long, global = true, value_name = "FILE", help_heading = HEADING)]
    api_ca: Option<PathBuf>,
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

impl TokenOptions {
    fn token(&self) -> Option<String> {
        self.token.clone().or_else(|| variable("HOLDFAST_TOKEN"))
    }

    /// Whether the command must not fall back to a certificate, which may do more than the token.
    pub(super) fn is_wanted(&self) -> bool {
        self.token().is_some() || self.api_url.is_some()
    }

    pub(super) fn endpoint(&self) -> anyhow::Result<TokenEndpoint> {
        let mut token = self
            .token()
            .context("--api-url needs a token: give --token, or set HOLDFAST_TOKEN")?;
        if let Some(file) = token.strip_prefix('@') {
            token = std::fs::read_to_string(file).with_context(|| format!("read the token from {file}"))?;
        }
        ensure!(!token.trim().is_empty(), "the token is empty");
        let url = self.api_url.clone().or_else(|| variable("HOLDFAST_API_URL"));
        let url = url.context("a token needs the URL of the console: give --api-url, or set HOLDFAST_API_URL")?;
        let authority = self
            .api_ca
            .clone()
            .or_else(|| variable("HOLDFAST_API_CA").map(PathBuf::from));
        TokenEndpoint::new(&url, token.trim(), authority.as_deref())
    }
}
