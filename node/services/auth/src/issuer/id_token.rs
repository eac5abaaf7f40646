//! The checks of an ID token beyond signature, issuer and expiry (OpenID Connect Core 1.0 sections 2 and 3.1.3.7).

use cluster_config::OauthConfig;
use serde_json::Value;

use super::{auth_time_ms, invalid};
use crate::LoginError;
use crate::limits::{OPENID_LOGIN_AGE_MAX, TOKEN_CLOCK_SLACK_S};

/// Checks the claims of a token that `client` has asked for with `nonce`. Returns when the person logged in at the issuer, in
/// milliseconds since 1970, if the issuer tells.
pub(super) fn check(
    config: &OauthConfig,
    client: &str,
    nonce: &str,
    claims: &Value,
) -> Result<Option<u64>, LoginError> {
    if claims["sub"].as_str().is_none_or(str::is_empty) || !claims["iat"].is_number() {
        return Err(invalid("it lacks the claim sub or iat"));
    }
    if claims["nonce"] != nonce {
        return Err(invalid("it is for another sign-in"));
    }
    let party = claims.get("azp");
    if party.is_some_and(|party| *party != client) {
        return Err(invalid("it is for another client"));
    }
    // Some issuers list all clients of a project, and name the one that has asked in `azp`.
    let mut audiences = claims["aud"].as_array().into_iter().flatten();
    let has_other_audience = audiences.any(|audience| *audience != client && *audience != config.audience);
    if has_other_audience && (config.strict_id_tokens || party.is_none()) {
        return Err(invalid("it is also for another audience"));
    }
    let login_s = auth_time_ms(claims).map(|time_ms| time_ms / 1_000);
    let age_s = login_s.map(|login_s| jsonwebtoken::get_current_timestamp().saturating_sub(login_s));
    match age_s {
        None if config.strict_id_tokens => Err(invalid("it lacks the claim auth_time, which strict_id_tokens demands")),
        Some(age_s) if age_s > OPENID_LOGIN_AGE_MAX.as_secs() + TOKEN_CLOCK_SLACK_S => Err(invalid(
            "the login at the issuer is older than the max_age that was sent",
        )),
        _ => Ok(login_s.map(|login_s| login_s.saturating_mul(1_000))),
    }
}
