//! Checks the values of the cluster file that are written in other languages.
//!
//! The programs pass these checks in. The crate `config-syntax` has them, and says why they are not here.

/// Each function returns why a text is invalid.
#[derive(Clone, Copy, Debug)]
pub struct SyntaxChecks {
    /// Checks a Sieve script.
    pub script: fn(&str) -> Result<(), String>,
    /// Checks a distinguished name of LDAP.
    pub dn: fn(&str) -> Result<(), String>,
    /// Checks a language tag. Its error lists the tags of the languages that have a catalogue.
    pub language: fn(&str) -> Result<(), String>,
}

impl SyntaxChecks {
    /// Accepts every text. For tests of other keys.
    pub const NONE: Self = Self {
        script: |_| Ok(()),
        dn: |_| Ok(()),
        language: |_| Ok(()),
    };
}
