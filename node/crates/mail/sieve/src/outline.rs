//! What a script can do with mail, as far as its text tells.

use crate::ast::{Command, CommandKind, NotifyCommand, Script};
use crate::error::Error;

/// An action as it is written in a script. Variables stay as `${name}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WrittenAction {
    /// `redirect`, with its address.
    Redirect(String),
    /// `notify`, once for each address. If variables choose the addresses, it has the URI.
    Notify(String),
    /// `vacation`.
    Vacation,
    /// `reject` or `ereject`.
    Reject,
    /// `discard`.
    Discard,
    /// `fileinto`, with its folder.
    FileInto(String),
}

impl Script {
    /// The actions other than `keep`, whatever their conditions. Each comes with its line, and they are sorted by it.
    #[must_use]
    pub fn written_actions(&self) -> Vec<(u32, WrittenAction)> {
        let action = |command: &Command| -> Vec<WrittenAction> {
            let action = match &command.kind {
                CommandKind::Redirect { address, .. } => WrittenAction::Redirect(address.to_string()),
                CommandKind::Vacation(_) => WrittenAction::Vacation,
                CommandKind::Reject { .. } => WrittenAction::Reject,
                CommandKind::Discard => WrittenAction::Discard,
                CommandKind::FileInto(file_into) => WrittenAction::FileInto(file_into.mailbox.to_string()),
                CommandKind::Notify(notify) => {
                    let addresses = notify.addresses().into_iter();
                    let written = |address: Option<String>| address.unwrap_or_else(|| notify.uri.to_string());
                    return addresses.map(written).map(WrittenAction::Notify).collect();
                }
                _ => return Vec::new(),
            };
            vec![action]
        };
        let mut actions = Vec::new();
        for command in self.nested_commands() {
            actions.extend(
                action(command)
                    .into_iter()
                    .map(|action| (command.position.line, action)),
            );
        }
        actions.sort_by_key(|(line, _)| *line);
        actions
    }

    /// The addresses of each `redirect` and `notify`, whatever its conditions: both can carry mail away. `None` stands for one with
    /// variables.
    #[must_use]
    pub fn redirect_addresses(&self) -> Vec<Option<String>> {
        let address = |command: &Command| match &command.kind {
            CommandKind::Redirect { address, .. } => vec![address.constant().map(String::from)],
            CommandKind::Notify(notify) => notify.addresses(),
            _ => Vec::new(),
        };
        self.nested_commands().into_iter().flat_map(address).collect()
    }

    /// The first invalid address in its text. A run skips the actions that have one.
    #[must_use]
    pub fn invalid_address(&self) -> Option<&Error> {
        self.invalid_address.as_ref()
    }

    /// The first other value in its text that cannot work. An import stores such a script, and a setting can make one so.
    #[must_use]
    pub fn useless_value(&self) -> Option<&Error> {
        self.useless_value.as_ref()
    }

    /// The first place where a script of the legacy language means something else than it will after it is saved again.
    #[must_use]
    pub fn legacy_difference(&self) -> Option<&Error> {
        self.legacy_difference.as_ref()
    }

    /// The names of the account's scripts that it includes.
    #[must_use]
    pub fn personal_includes(&self) -> Vec<String> {
        let personal = self.includes.iter().filter(|include| !include.is_global);
        personal.map(|include| include.name.clone()).collect()
    }

    /// The commands of all blocks.
    fn nested_commands(&self) -> Vec<&Command> {
        let (mut commands, mut blocks) = (Vec::new(), vec![&self.commands]);
        while let Some(block) = blocks.pop() {
            for command in block {
                match &command.kind {
                    CommandKind::If(branches) => blocks.extend(branches.iter().map(|branch| &branch.commands)),
                    CommandKind::ForEveryPart(block) => blocks.push(block),
                    _ => commands.push(command),
                }
            }
        }
        commands
    }
}

impl NotifyCommand {
    fn addresses(&self) -> Vec<Option<String>> {
        match &self.recipients {
            Some(recipients) => recipients.all().map(|to| Some(to.to_string())).collect(),
            None => vec![None],
        }
    }
}
