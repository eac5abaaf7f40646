//! Reads a new password, and warns if it is weak.

use std::io::{self, Read, stdin};

use admin_api::Password;
use anyhow::{Context, bail};
use cluster_config::{ClusterConfig, password_weakness, text};

use crate::command::note;
use crate::limits::PASSWORD_BYTES_MAX;

/// Where a password comes from.
#[derive(clap::Args)]
pub(crate) struct PasswordSource {
    /// Read the password as one line from standard input instead of prompting on the terminal
    #[arg(long)]
    password_stdin: bool,
}

impl PasswordSource {
    /// Reads the password for the account with this address.
    pub(in crate::command) fn read(&self, config: &ClusterConfig, address: &str) -> anyhow::Result<Password> {
        let password = if self.password_stdin {
            let line = text::read_line(stdin().lock().take(PASSWORD_BYTES_MAX));
            let line = line.context("read the password from standard input")?;
            if text::trimmed(&line) != line {
                note("the password begins or ends with a blank or an invisible character, which is part of it");
            } else if let Some(lookalike) = text::describe_lookalike(&line) {
                note(&format!("the password has {lookalike}, which is part of it"));
            }
            line
        } else {
            // Read from the terminal itself: standard input may be a list of accounts that a shell loop reads.
            let password = check_typed(rpassword::prompt_password("Password: "))?;
            if check_typed(rpassword::prompt_password("Again: "))? != password {
                bail!("the two passwords differ, and nothing was changed: try again");
            }
            password
        };
        if password.is_empty() {
            bail!(
                "the password is empty, and nothing was changed: give one on the terminal, or as one line with --password-stdin"
            );
        }
        match password_weakness(&password, address) {
            Some(weakness) if config.refuse_weak_passwords => {
                bail!("the password of {address} {weakness}, and nothing was changed: try some unrelated words")
            }
            Some(weakness) => note(&format!("the password of {address} {weakness}")),
            None => {}
        }
        Ok(Password(password))
    }
}

/// Explains a failed prompt, and refuses a password that is not what was typed.
fn check_typed(prompted: io::Result<String>) -> anyhow::Result<String> {
    match prompted {
        // rpassword replaces bytes that are not UTF-8, together with the characters after them.
        Ok(password) if password.contains(char::REPLACEMENT_CHARACTER) => {
            bail!("the terminal sent a character that is not UTF-8, and nothing was changed: set the terminal to UTF-8")
        }
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
            bail!("no password was entered, and nothing was changed")
        }
        prompted => prompted.context(
            "there is no terminal to ask for the password, and nothing was changed: \
            give it as one line with --password-stdin",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prompt_refuses_another_encoding_and_names_the_cause_of_a_failure() {
        let error = |prompted| check_typed(prompted).unwrap_err().to_string();
        assert_eq!(check_typed(Ok("päss".to_owned())).unwrap(), "päss");
        assert!(error(Ok("p\u{FFFD}".to_owned())).contains("not UTF-8"));
        assert!(error(Err(io::ErrorKind::UnexpectedEof.into())).starts_with("no password was entered"));
        assert!(error(Err(io::ErrorKind::NotFound.into())).starts_with("there is no terminal"));
    }
}
