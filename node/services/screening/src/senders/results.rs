//! The Authentication-Results header field (RFC 8601): writes our field, and parses the fields of other servers.

use std::mem::take;

use mail_model::Domain;

use super::client::SpfIdentity;
use super::evidence::Evidence;
use super::limits::RESULTS_BYTES_MAX;
use super::outcome::{CheckResult, Outcome};

pub(super) const NAME: &str = "Authentication-Results";

/// Builds our field, with its line end. The only untrusted text in it is validated domain names.
pub(super) fn field(our_name: &Domain, evidence: &Evidence) -> String {
    let of = |property, domain: Option<&Domain>| domain.map_or_else(String::new, |it| format!(" {property}={it}"));
    let mut field = format!("{NAME}: {our_name}");
    let mut author = of("header.from", evidence.author.domain());
    if !matches!(evidence.dmarc.checked.outcome, Outcome::None | Outcome::PermError) {
        author += &format!(" policy.dmarc={}", evidence.dmarc.policy.name());
    }
    field += &statement("dmarc", evidence.dmarc.checked, &author);
    if let Some(client) = &evidence.client {
        let identity = match &client.spf_of {
            SpfIdentity::MailFrom(domain) => of("smtp.mailfrom", domain.as_ref()),
            SpfIdentity::Hello(domain) => of("smtp.helo", domain.as_ref()),
        };
        field += &statement("spf", client.spf, &identity);
        field += &statement(
            "iprev",
            client.ptr.into(),
            &format!(" policy.iprev=\"{}\"", client.address),
        );
    }
    if let Some(chain) = &evidence.chain {
        // A chain passes or fails (RFC 8617 section 4.4).
        let checked = match chain.checked.outcome {
            Outcome::Pass => chain.checked,
            _ => Outcome::Fail.because(chain.checked.reason),
        };
        field += &statement("arc", checked, &format!(" (sealed by {})", chain.forwarder));
    }
    if evidence.signatures.is_empty() {
        field += &statement("dkim", Outcome::None.into(), "");
    }
    for signed in &evidence.signatures {
        let by = signed.by.as_ref();
        let by = by.map(|(domain, selector)| format!(" header.d={domain} header.s={selector}"));
        let next = statement("dkim", signed.checked, &by.unwrap_or_default());
        if field.len() + next.len() + 2 <= RESULTS_BYTES_MAX {
            field += &next;
        }
    }
    field + "\r\n"
}

fn statement(method: &str, checked: CheckResult, properties: &str) -> String {
    let outcome = checked.outcome.name();
    match checked.reason {
        "" => format!(";\r\n\t{method}={outcome}{properties}"),
        reason => format!(";\r\n\t{method}={outcome} reason=\"{reason}\"{properties}"),
    }
}

/// Splits a field at its semicolons into lower-case words, without comments and quotes. The last entry is the text after the last
/// semicolon.
pub(super) fn statements(value: &[u8]) -> Vec<Vec<String>> {
    let (mut statements, mut words, mut word) = (Vec::new(), Vec::new(), String::new());
    let (mut comments, mut is_quoted) = (0_usize, false);
    let text = String::from_utf8_lossy(value).to_ascii_lowercase() + " ";
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => word.extend(letters.next().filter(|_| comments == 0)),
            '"' if comments == 0 => is_quoted = !is_quoted,
            _ if is_quoted => word.push(letter),
            '(' => comments += 1,
            ')' if comments > 1 => comments -= 1,
            ')' | ';' | ' ' | '\t' | '\r' | '\n' if comments == 0 || letter == ')' => {
                comments = 0;
                words.extend(Some(take(&mut word)).filter(|word| !word.is_empty()));
                if letter == ';' {
                    statements.push(take(&mut words));
                }
            }
            _ if comments == 0 => word.push(letter),
            _ => {}
        }
    }
    statements.push(words);
    statements
}
