//! `holdfast api`: prints the description of the HTTP API. It needs no cluster.

use std::io::{self, Write};

use admin_api::openapi;

/// Print the description of the HTTP API
#[derive(clap::Subcommand)]
#[command(after_help = "Example:\n  holdfast api openapi")]
pub(super) enum Api {
    /// Print it as OpenAPI 3.1, from which clients can be generated
    #[command(after_help = "Example:\n  holdfast api openapi")]
    Openapi,
    /// Print a table of the calls and their permissions, as Markdown
    #[command(after_help = "Example:\n  holdfast api reference")]
    Reference,
    /// Print each path, field and constant in a line, to compare two releases
    #[command(after_help = "Example:\n  holdfast api fields")]
    Fields,
}

pub(super) fn run(command: &Api) -> anyhow::Result<()> {
    let text = match command {
        Api::Openapi => openapi::document(),
        Api::Reference => openapi::reference_page(),
        Api::Fields => openapi::field_names().into_iter().map(|name| name + "\n").collect(),
    };
    Ok(io::stdout().lock().write_all(text.as_bytes())?)
}
