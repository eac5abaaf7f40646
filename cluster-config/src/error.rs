//! Errors in a cluster file. All problems are reported at once, each with its location and a suggested fix.

use std::fmt;
use std::path::PathBuf;

use crate::certificate::CertificateError;

/// One problem in a cluster file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The line number, from 1; `None` if the item is missing altogether.
    pub line: Option<usize>,
    /// The key, as `node n1: shelf sun0: path`.
    pub key: String,
    /// The description of the problem.
    pub description: String,
    /// The suggested fix.
    pub advice: String,
}

/// A cluster file that cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// The file could not be read.
    #[error("read {}: {detail}", file.display())]
    Read {
        /// The file.
        file: PathBuf,
        /// The OS error.
        detail: String,
    },
    /// The file is malformed or invalid. The list is never empty, and is in file order.
    #[error("{}", format_problems(file, problems))]
    Problems {
        /// The file.
        file: PathBuf,
        /// All problems found.
        problems: Vec<Problem>,
    },
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            key,
            description: what,
            advice,
            ..
        } = self;
        if !key.is_empty() {
            write!(f, "{key}: ")?;
        }
        write!(f, "{what}")?;
        if !advice.is_empty() {
            write!(f, "; {advice}")?;
        }
        Ok(())
    }
}

impl Problem {
    pub(crate) fn of_certificate(error: &CertificateError) -> Self {
        let advice = match error {
            CertificateError::Read(_) | CertificateError::Unusable { .. } => "specify readable PEM files",
            CertificateError::KeyMismatch { .. } => "specify the key that matches the certificate",
            CertificateError::NameNotCovered { .. } => {
                "get a certificate for all names of [service] and [mta_sts], or remove the name from the cluster file"
            }
            CertificateError::Expired { .. } => "renew the certificate",
            CertificateError::NotYetValid { .. } => "check the clock of this machine, or use the certificate later",
        };
        Self {
            line: None,
            key: "service: certificate".to_owned(),
            description: error.to_string(),
            advice: advice.to_owned(),
        }
    }
}

fn format_problems(file: &std::path::Path, problems: &[Problem]) -> String {
    let lines = problems.iter().map(|problem| match problem.line {
        Some(line) => format!("{}:{line}: {problem}", file.display()),
        None => format!("{}: {problem}", file.display()),
    });
    let lines = lines.collect::<Vec<_>>().join("\n");
    match problems.len() {
        0 | 1 => lines,
        count => format!("{count} problems in the cluster file:\n{lines}"),
    }
}
