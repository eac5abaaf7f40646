//! Counts the commands of a careless administrator, to show that runs have reached both answers of the guard.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::AddAssign;

/// For each command, how often it was accepted and how often it was not.
#[derive(Clone, Debug, Default)]
pub struct CommandCounts(BTreeMap<String, (usize, usize)>);

impl CommandCounts {
    pub(crate) fn record(&mut self, command: &str, is_accepted: bool) {
        let (accepted, refused) = self.0.entry(command.to_owned()).or_default();
        *accepted += usize::from(is_accepted);
        *refused += usize::from(!is_accepted);
    }

    /// The number of commands that were accepted.
    #[must_use]
    pub fn accepted(&self) -> usize {
        self.0.values().map(|(accepted, _)| accepted).sum()
    }

    /// The number of commands that were refused, or failed.
    #[must_use]
    pub fn refused(&self) -> usize {
        self.0.values().map(|(_, refused)| refused).sum()
    }
}

impl AddAssign for CommandCounts {
    fn add_assign(&mut self, other: Self) {
        for (command, (accepted, refused)) in other.0 {
            let total = self.0.entry(command).or_default();
            *total = (total.0 + accepted, total.1 + refused);
        }
    }
}

impl fmt::Display for CommandCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "commands: {} accepted, {} refused or failed",
            self.accepted(),
            self.refused()
        )?;
        for (command, (accepted, refused)) in &self.0 {
            write!(f, "\n{accepted:7} {refused:7}  {command}")?;
        }
        Ok(())
    }
}
