//! Runs the scripts of a program in their order, and keeps the failure of one from affecting the others.
//!
//! Invariants
//! - A script that fails has no effect, and the next one runs as if it did not exist.
//! - Nothing that the account's scripts do makes a script of the site fail: they have a budget and limits of their own, also if
//!   the site includes them.

use std::mem::{replace, take};

use super::{Frame, Run, Stop};
use crate::error::Failure;
use crate::limits::SKIPPED_ACTIONS_MAX;
use crate::matching::Budget;
use crate::program::Named;

impl<'a> Run<'a> {
    /// A script gets the message only if those before it have kept it. The settings also see mail that was filed elsewhere.
    pub(super) fn all_scripts(&mut self) {
        let program = self.program;
        let scripts = [
            program.site.before.as_ref(),
            program.active(),
            program.site.after.as_ref(),
        ];
        for script in scripts.into_iter().flatten() {
            if self.actions.is_kept() {
                self.top_level(script);
            }
        }
        if let Some(settings) = program.settings.as_ref().filter(|_| self.actions.is_accepted()) {
            self.account_steps_left = self.steps_max;
            self.top_level(settings);
        }
    }

    fn top_level(&mut self, script: &'a Named) {
        (self.globals, self.stack, self.included) = Default::default();
        self.actions.begin_script(&mut self.flags);
        // `stop` ends only this script.
        let _ = self.isolated(script);
        self.actions.end_script();
    }

    /// Whether the site's own rules are running, and not a global script that the account has included.
    pub(super) fn is_in_site_rules(&self) -> bool {
        self.stack.iter().all(|script| script.is_site)
    }

    /// Runs a script on the budget of its owner. If it fails, records that and undoes its actions.
    pub(super) fn isolated(&mut self, script: &'a Named) -> Result<(), Stop> {
        let (actions, flags) = (self.actions.clone(), self.flags.clone());
        let (checks, depth) = (self.duplicate_checks.len(), self.stack.len());
        let steps = if script.is_site {
            self.steps_max
        } else {
            self.account_steps_left
        };
        let outer_budget = replace(&mut self.budget, Budget(steps));
        let outer_frame = replace(&mut self.frame, Frame::new(script.name.clone(), script.is_site));
        let had_vacation = take(&mut self.actions.has_vacation);
        let result = self.script(script);
        self.actions.has_vacation = had_vacation;
        let at = replace(&mut self.frame, outer_frame).source;
        let Budget(steps_left) = replace(&mut self.budget, outer_budget);
        self.steps_taken = self.steps_taken.max(self.steps_max - steps_left);
        if !script.is_site {
            self.account_steps_left = steps_left;
        }
        let (cause, is_out_of_steps) = match result {
            Err(Stop::Failed(cause)) => (cause, false),
            Err(Stop::OutOfSteps) => ("the script takes too long on this message".to_owned(), true),
            other => return other,
        };
        (self.actions, self.flags) = (actions, flags);
        self.duplicate_checks.truncate(checks);
        self.stack.truncate(depth);
        self.failures.push(Failure {
            at,
            cause,
            is_out_of_steps,
        });
        Ok(())
    }

    /// Records that the current command is skipped, so that the owner is told. The script goes on.
    pub(super) fn skip(&mut self, cause: String) {
        self.log(|| format!("skipped: {cause}"));
        let at = self.frame.source.clone();
        let of_same_owner = self.skipped.iter().filter(|other| other.at.is_site == at.is_site);
        if of_same_owner.count() < SKIPPED_ACTIONS_MAX && self.skipped.iter().all(|other| other.at != at) {
            self.skipped.push(Failure {
                at,
                cause,
                is_out_of_steps: false,
            });
        }
    }
}
