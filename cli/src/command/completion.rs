//! `holdfast completion`: shell completion scripts.

mod names;

use std::io::{Write, stdout};

use clap::CommandFactory;
use clap_complete::{Shell, generate};

use super::Cli;

/// Write a script that completes the commands and options of this tool in a shell
///
/// In bash, zsh and fish it also completes nodes, shelves, domains and addresses.
#[derive(clap::Args)]
#[command(after_help = "Examples:
  holdfast completion bash > /etc/bash_completion.d/holdfast
  holdfast completion zsh > ~/.zfunc/_holdfast
  holdfast completion fish > ~/.config/fish/completions/holdfast.fish")]
pub(super) struct Completion {
    /// Which shell
    shell: Shell,
    /// For the scripts: print the names that may follow these words of a command line
    #[arg(last = true, hide = true)]
    words: Vec<String>,
}

pub(super) fn run(completion: &Completion) -> anyhow::Result<()> {
    let text = match completion.words.as_slice() {
        [] => script(completion.shell),
        // Ignore errors: they would be printed into the line that the user is typing.
        words => names::candidates(words)
            .unwrap_or_default()
            .into_iter()
            .map(|name| name + "\n")
            .collect(),
    };
    let mut out = stdout().lock();
    out.write_all(text.as_bytes())?;
    out.flush()?;
    Ok(())
}

/// Combines clap's script for commands and options with the project's script for names. clap's dynamic completion is not stable
/// yet.
fn script(shell: Shell) -> String {
    let mut script = Vec::new();
    generate(shell, &mut Cli::command(), "holdfast", &mut script);
    let script = String::from_utf8_lossy(&script).into_owned();
    let wrapped =
        |names_script: &str| script.replacen("_holdfast() {", &format!("{names_script}\n_holdfast_syntax() {{"), 1);
    match shell {
        Shell::Bash => wrapped(include_str!("completion/names.bash")),
        Shell::Zsh => wrapped(include_str!("completion/names.zsh")),
        Shell::Fish => script + include_str!("completion/names.fish"),
        _ => script,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn completion_script_of_every_shell_has_every_command() {
        for shell in [Shell::Bash, Shell::Zsh, Shell::Fish] {
            let script = script(shell);
            assert!(
                script.contains(&format!("completion {shell} -- ")),
                "{shell} asks for no names"
            );
            for word in ["status", "passwd", "alias-of", "check", "quiet", "finish", "restart"] {
                assert!(script.contains(word), "{shell} does not learn {word}");
            }
        }
    }
}
