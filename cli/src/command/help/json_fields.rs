//! The fields that each command writes with `--json`. They end its `--help`, and so are in its man page and in `commands.md`.
//!
//! The fields are a stable interface: add to them, and never rename or remove one. `cli/tests/suite/commands.rs` fails if an
//! output has a field that is not described here.

mod api_outputs;
mod paragraphs;
mod schema;

use std::sync::LazyLock;

use clap::Command;

use self::api_outputs::API_OUTPUTS;
use self::paragraphs::PARAGRAPHS;

/// A paragraph of help, after the outputs that it describes.
type Paragraph = (&'static [&'static str], String);

static ALL_PARAGRAPHS: LazyLock<Vec<Paragraph>> = LazyLock::new(|| {
    let mut all = Vec::from_iter(PARAGRAPHS.iter().map(|(outputs, text)| (*outputs, (*text).to_owned())));
    for output in API_OUTPUTS {
        let fields = schema::list_fields(output.schema);
        all.push((output.commands, format!("{}\n{fields}", output.introduction)));
    }
    all
});

/// Describes one output, such as that of `account list` or of `account list --removed`. The text is empty for an unknown output.
#[must_use]
pub fn describe(output: &str) -> String {
    let paragraphs = ALL_PARAGRAPHS.iter().filter(|(outputs, _)| outputs.contains(&output));
    paragraphs
        .map(|(_, text)| text.as_str())
        .collect::<Vec<_>>()
        .join("\n\n")
}

/// Adds the fields to the long help of `command` and of all commands below it. `path` is its name without `holdfast`.
pub(super) fn add_to_help(command: Command, path: &str) -> Command {
    let command = command.mut_subcommands(|subcommand| {
        let subcommand_path = format!("{path} {}", subcommand.get_name());
        add_to_help(subcommand, subcommand_path.trim_start())
    });
    let paragraphs = paragraphs_of(path);
    if paragraphs.is_empty() {
        return command;
    }
    let examples = command.get_after_help().cloned().unwrap_or_default();
    command.after_long_help(format!("{examples}\n\nFields of --json:\n{}", paragraphs.join("\n\n")))
}

/// The paragraphs on all outputs of the command at `path`.
fn paragraphs_of(path: &str) -> Vec<String> {
    let mut paragraphs = Vec::new();
    let mut with_options = Vec::new();
    for (outputs, text) in ALL_PARAGRAPHS.iter() {
        for output in *outputs {
            match output.split_once(" --") {
                None if *output == path => paragraphs.push(text.clone()),
                Some((command, option)) if command == path => with_options.push(format!("With --{option}: {text}")),
                _ => {}
            }
        }
    }
    // The usual output comes before those that an option selects.
    paragraphs.extend(with_options);
    paragraphs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_schema_explains_its_fields_without_links_to_rust_items() {
        for output in API_OUTPUTS {
            let fields = schema::list_fields(output.schema);
            let is_explained = |line: &str| line.contains(": ") && !line.ends_with(": ") && !line.contains("[`");
            assert!(fields.split('\n').all(is_explained), "{:?}:\n{fields}", output.commands);
        }
    }

    #[test]
    fn every_paragraph_is_in_the_help_of_its_commands() {
        let tool = crate::command::help::command();
        for (outputs, text) in ALL_PARAGRAPHS.iter() {
            for output in *outputs {
                let (path, option) = output.split_once(" --").unwrap_or((output, ""));
                let command = path.split(' ').try_fold(&tool, Command::find_subcommand).expect(output);
                let has_option = command
                    .get_arguments()
                    .any(|argument| argument.get_long() == Some(option));
                assert!(option.is_empty() || has_option, "{output}");
                let help = command.get_after_long_help().expect(output).to_string();
                assert!(
                    help.contains(text.as_str()) && help.contains("Example"),
                    "{output}: {help}"
                );
            }
        }
    }
}
