//! Collects the actions of a run: merges repeated ones, and enforces their limits and conflicts (RFC 5228 2.10).

use std::sync::Arc;

use super::edit_header::Edits;
use super::{Run, Stop, values};
use crate::action::{Action, ActionKind, EditedHeader, Folder, Notification, Source};
use crate::ast::FileInto;
use crate::flags::FlagList;
use crate::limits::{EDITED_VERSIONS_MAX, FOLDERS_MAX, REDIRECTS_MAX};
use crate::template::Template;

#[derive(Clone, Default)]
pub(super) struct Actions {
    /// All but the keep.
    list: Vec<Action>,
    is_implicit_keep_cancelled: bool,
    /// The last `keep`, and its flags. One in a script of the site only passes the message on.
    keep: Option<(Source, FlagList)>,
    /// Whether that `keep` is of the legacy language.
    is_keep_legacy: bool,
    /// The current top-level script has skipped a redirect.
    has_skipped_redirect: bool,
    /// Whether the current top-level script has run `keep`, and `vacation`.
    has_kept: bool,
    pub(super) has_vacation: bool,
    pub(super) edits: Option<Edits>,
    /// The edits before the first `keep` of the current top-level script. The next script gets the message as it was kept.
    edits_at_keep: Option<Edits>,
}

impl Actions {
    /// Whether the message still goes to the default folder.
    pub(super) fn is_kept(&self) -> bool {
        self.has_kept || !self.is_implicit_keep_cancelled
    }

    /// Whether the message is stored or redirected. A copy that the site has taken does not outweigh a person's `discard`.
    pub(super) fn is_accepted(&self) -> bool {
        let refuses = |action: &Action| match action.kind {
            ActionKind::Reject { .. } => true,
            ActionKind::Discard => !self.delivers(is_of_site(action)),
            _ => false,
        };
        self.is_kept() || !self.list.iter().any(refuses)
    }

    /// Whether the site, or else the account, has filed or redirected the message.
    fn delivers(&self, is_site: bool) -> bool {
        self.list.iter().any(|action| {
            matches!(action.kind, ActionKind::FileInto(..) | ActionKind::Redirect(_)) && is_of_site(action) == is_site
        })
    }

    /// An earlier script's keep becomes the implicit keep of the next one, and its flags become the default `flags`.
    pub(super) fn begin_script(&mut self, flags: &mut FlagList) {
        if let Some((_, kept)) = self.keep.as_ref().filter(|_| self.has_kept) {
            flags.clone_from(kept);
        }
        self.is_implicit_keep_cancelled = !self.is_kept();
        (self.has_kept, self.has_vacation) = (false, false);
    }

    /// `redirect "..."; discard;` is a common way to forward mail. Without its redirect, it must not lose the message.
    pub(super) fn end_script(&mut self) {
        if self.has_kept {
            self.edits = self.edits_at_keep.take();
        }
        let is_lost = !self.is_kept() && !self.is_accepted();
        if std::mem::take(&mut self.has_skipped_redirect) && is_lost && self.count(is_reject) == 0 {
            self.list.retain(|action| action.kind != ActionKind::Discard);
            self.is_implicit_keep_cancelled = false;
        }
    }

    /// The site's `reject` overrules what a script of the account that the site has included wants for the message itself.
    fn overrule_account(&mut self) {
        self.list
            .retain(|action| is_of_site(action) || !is_reject(&action.kind));
        self.has_kept &= self.keep.as_ref().is_some_and(|(source, _)| source.is_site);
    }

    pub(super) fn count(&self, is_wanted: fn(&ActionKind) -> bool) -> usize {
        self.list.iter().filter(|action| is_wanted(&action.kind)).count()
    }

    /// The notifications of the site, or else of the account.
    pub(super) fn notifications(&self, is_site: bool) -> impl Iterator<Item = &Notification> {
        self.list.iter().filter_map(move |action| match &action.kind {
            ActionKind::Notify(notification) if is_of_site(action) == is_site => Some(&**notification),
            _ => None,
        })
    }

    /// How many differently edited versions the site, or else the account, has filed or redirected.
    fn edited_versions(&self, is_site: bool) -> usize {
        let own = self.list.iter().filter(|action| is_of_site(action) == is_site);
        let mut headers = Vec::from_iter(own.filter_map(|action| action.header.as_ref()));
        headers.dedup_by(|one, other| Arc::ptr_eq(one, other));
        headers.len()
    }

    fn edited_header(&self) -> Option<Arc<EditedHeader>> {
        self.edits.as_ref().map(|edits| edits.header.clone())
    }

    pub(super) fn finish(mut self, default_flags: &FlagList) -> Vec<Action> {
        if self.is_kept() && self.count(is_inbox) == 0 {
            let header = self.edited_header();
            let (source, kind) = match self.keep {
                Some((source, flags)) if !source.is_site && self.is_keep_legacy => {
                    (Some(source), ActionKind::LegacyKeep(flags.to_set()))
                }
                Some((source, flags)) if !source.is_site => (Some(source), ActionKind::Keep(flags.to_set())),
                Some((_, flags)) if self.has_kept => (None, ActionKind::ImplicitKeep(flags.to_set())),
                _ => (None, ActionKind::ImplicitKeep(default_flags.to_set())),
            };
            self.list.push(Action { source, kind, header });
        }
        self.list
    }
}

fn is_of_site(action: &Action) -> bool {
    action.source.as_ref().is_some_and(|source| source.is_site)
}

fn is_reject(kind: &ActionKind) -> bool {
    matches!(kind, ActionKind::Reject { .. })
}

/// Whether the action stores in INBOX, and so takes the place of a keep. With a special use, INBOX is only the fallback (RFC 8579 4).
fn is_inbox(kind: &ActionKind) -> bool {
    matches!(kind, ActionKind::FileInto(folder, _) if folder.name.is_inbox() && folder.special_use.is_none())
}

impl Run<'_> {
    /// Adds an action. If `is_same` finds an earlier one, replaces that, so the last flags win (RFC 5232 3). The first
    /// version of the header stays, as in Dovecot.
    pub(super) fn add(&mut self, kind: ActionKind, is_same: impl Fn(&ActionKind) -> bool) -> Result<(), Stop> {
        self.log(|| kind.to_string());
        let takes_message = matches!(kind, ActionKind::FileInto(..) | ActionKind::Redirect(_));
        let header = self.actions.edited_header().filter(|_| takes_message);
        let list = &mut self.actions.list;
        self.budget.spend(50 * list.len())?;
        let source = Some(self.frame.source.clone());
        match list.iter_mut().find(|action| is_same(&action.kind)) {
            // An action of the site stays the site's, even if the account repeats it.
            Some(earlier) if is_of_site(earlier) => earlier.kind = kind,
            Some(earlier) => (earlier.source, earlier.kind) = (source, kind),
            None => list.push(Action { source, kind, header }),
        }
        self.check_actions()
    }

    /// Adds an action that says why something is not done, unless an earlier one says the same.
    pub(super) fn add_remark(&mut self, kind: ActionKind) -> Result<(), Stop> {
        self.add(kind.clone(), |other| *other == kind)
    }

    fn check_actions(&self) -> Result<(), Stop> {
        let actions = &self.actions;
        let count_own = |is_wanted: fn(&ActionKind) -> bool| {
            let is_own = |action: &&Action| is_of_site(action) == self.frame.source.is_site;
            let own = actions.list.iter().filter(is_own);
            own.filter(|action| is_wanted(&action.kind)).count()
        };
        let folders = count_own(|kind| matches!(kind, ActionKind::FileInto(..)));
        let redirects = count_own(|kind| matches!(kind, ActionKind::Redirect(_)));
        let notifications = actions.notifications(self.frame.source.is_site);
        let notified: usize = notifications.map(|it| it.recipients.all().count()).sum();
        let rejects = if self.is_in_site_rules() {
            count_own(is_reject)
        } else {
            actions.count(is_reject)
        };
        // What the site has done before does not keep a person from rejecting the message.
        let delivers = actions.delivers(self.frame.source.is_site);
        Err(Stop::Failed(if folders > FOLDERS_MAX {
            format!("a message can be filed into at most {FOLDERS_MAX} folders")
        } else if redirects > REDIRECTS_MAX {
            format!("a message can be redirected to at most {REDIRECTS_MAX} addresses")
        } else if redirects + notified > REDIRECTS_MAX {
            format!("redirects and notifications can have at most {REDIRECTS_MAX} recipients together")
        } else if actions.edited_versions(self.frame.source.is_site) > EDITED_VERSIONS_MAX {
            format!("at most {EDITED_VERSIONS_MAX} differently edited versions of a message can be filed or redirected")
        } else if rejects > 1 || rejects == 1 && (delivers || actions.has_kept || actions.has_vacation) {
            // RFC 5429 2.4.
            "reject cannot be combined with keep, fileinto, redirect, vacation or another reject".to_owned()
        } else {
            return Ok(());
        }))
    }

    fn flags_of(&mut self, flags: Option<&[Template]>) -> Result<FlagList, Stop> {
        let texts = match flags {
            Some(flags) => self.expand_all(flags)?,
            None => vec![self.flags.to_text().into()],
        };
        self.flag_list(&texts)
    }

    pub(super) fn keep(&mut self, flags: Option<&[Template]>, is_legacy: bool) -> Result<(), Stop> {
        let flags = self.flags_of(flags)?;
        self.log(|| ActionKind::Keep(flags.to_set()).to_string());
        if is_legacy {
            self.actions.list.retain(|action| !is_inbox(&action.kind));
        }
        // `fileinto "INBOX"; keep;` stores one copy, in INBOX even if it is spam, with the last flags.
        let is_site = self.frame.source.is_site;
        let is_own_inbox = |action: &&mut Action| is_inbox(&action.kind) && is_of_site(action) == is_site;
        let earlier = self.actions.list.iter_mut().find(is_own_inbox);
        if let Some(ActionKind::FileInto(_, earlier)) = earlier.map(|action| &mut action.kind) {
            *earlier = flags.to_set();
        }
        self.actions.is_keep_legacy = is_legacy;
        if !self.actions.has_kept {
            self.actions.edits_at_keep = self.actions.edits.clone();
        }
        (self.actions.keep, self.actions.has_kept) = (Some((self.frame.source.clone(), flags)), true);
        self.check_actions()
    }

    pub(super) fn discard(&mut self) -> Result<(), Stop> {
        self.actions.is_implicit_keep_cancelled = true;
        self.add(ActionKind::Discard, |other| *other == ActionKind::Discard)
    }

    pub(super) fn file_into(&mut self, command: &FileInto) -> Result<(), Stop> {
        let special_use = command.special_use.as_ref().map(|name| self.expand(name)).transpose()?;
        let special_use = special_use
            .map(|name| values::special_use(&name))
            .transpose()?
            .flatten();
        let name = values::mailbox_name(&self.expand_octets(&command.mailbox)?)?;
        self.budget.spend(50 * name.as_str().len())?;
        let folder = Folder {
            name: name.clone(),
            special_use,
            creates: command.creates,
        };
        let kind = ActionKind::FileInto(folder, self.flags_of(command.flags.as_deref())?.to_set());
        self.actions.is_implicit_keep_cancelled |= !command.is_copy;
        self.add(kind, |other| {
            matches!(other, ActionKind::FileInto(other, _) if other.name == name && other.special_use == special_use)
        })
    }

    pub(super) fn redirect(&mut self, address: &Template, is_copy: bool) -> Result<(), Stop> {
        let address = self.expand(address)?;
        self.budget.spend(100 * address.len())?;
        let to = match values::mailbox(&address) {
            Ok(to) => to,
            Err(cause) => {
                self.actions.has_skipped_redirect = true;
                self.skip(cause);
                return Ok(());
            }
        };
        self.actions.is_implicit_keep_cancelled |= !is_copy;
        self.add(ActionKind::Redirect(to.clone()), |other| {
            matches!(other, ActionKind::Redirect(other)
                if other.host() == to.host() && other.local().eq_ignore_ascii_case(to.local()))
        })
    }

    pub(super) fn reject(&mut self, reason: &Template, is_extended: bool) -> Result<(), Stop> {
        let reason = values::reply_text(&self.expand_octets(reason)?)?;
        if self.is_in_site_rules() {
            self.actions.overrule_account();
        }
        self.actions.is_implicit_keep_cancelled = true;
        self.add(ActionKind::Reject { reason, is_extended }, |_| false)
    }
}
