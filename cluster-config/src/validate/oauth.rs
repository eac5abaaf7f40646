//! Checks `[oauth]`: the issuer whose bearer tokens are accepted for login.

use toml::Spanned;

use super::Report;
use crate::file::OauthTable;
use crate::oauth::{KeySource, OauthConfig};

pub(super) fn check(report: &mut Report<'_>, table: &OauthTable) -> OauthConfig {
    let keys = match (&table.keys_url, &table.keys_file) {
        (None, None) => {
            let advice = "write the issuer's URL, or name its keys by keys_url or keys_file";
            report.https_url("oauth: issuer", &table.issuer, advice);
            KeySource::Discovery
        }
        (Some(url), None) => KeySource::Url(report.https_url("oauth: keys_url", url, "write the URL of the JWK set")),
        (url, Some(file)) => {
            if let Some(url) = url {
                let (what, advice) = ("the keys have two sources", "write either keys_url or keys_file");
                report.add(Some(url.span()), "oauth: keys_url", what, advice);
            }
            KeySource::File(report.path(file.get_ref()))
        }
    };
    let claim = table.account_claim.as_ref();
    let required = table.require_verified_email.as_ref();
    if let Some(required) = required.filter(|required| *required.get_ref())
        && claim.is_some_and(|claim| claim.get_ref() != "email")
    {
        let (what, advice) = ("account_claim is not email", "leave out one of the two");
        report.add(Some(required.span()), "oauth: require_verified_email", what, advice);
    }
    OauthConfig {
        issuer: exact_value(report, "oauth: issuer", &table.issuer),
        audience: exact_value(report, "oauth: audience", &table.audience),
        account_claim: claim.map_or_else(
            || "email".to_owned(),
            |claim| exact_value(report, "oauth: account_claim", claim),
        ),
        require_verified_email: required.map(|required| *required.get_ref()),
        scope: table.scope.as_ref().map(|text| scope(report, text)),
        keys,
        root: table.root.as_ref().map(|root| report.path(root.get_ref())),
    }
}

fn scope(report: &mut Report<'_>, text: &Spanned<String>) -> String {
    let scope = exact_value(report, "oauth: scope", text);
    if scope.trim().contains(' ') {
        let what = format!("{scope:?} is more than one scope");
        report.add(Some(text.span()), "oauth: scope", what, "write one");
    }
    scope
}

/// Validates a value that tokens must match exactly.
fn exact_value(report: &mut Report<'_>, key: &str, text: &Spanned<String>) -> String {
    let value = text.get_ref();
    if value.is_empty() || value.trim() != value {
        let what = format!("{value:?} is empty, or has a blank at an end");
        report.add(
            Some(text.span()),
            key,
            what,
            "write it exactly as it appears in the tokens",
        );
    }
    value.clone()
}
