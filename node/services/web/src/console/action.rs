//! Changes. Each has a page that says what will happen and has its form, and makes one admin call.
//!
//! Invariant: a form shows every value that its call is made of, so a link cannot bring in a hidden one.

use admin_api::{Call, CallInfo, Place};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use futures::future::BoxFuture;
use tokio::time::timeout;

use super::form::{Field, Form, Input};
use super::view::{Button, Note, Page, Part, Section, Tone, encode, sentence, url};
use super::visit::{Fault, Visit, sign_in_url};
use crate::limits::{CONSOLE_CHANGE_TIMEOUT, CONSOLE_RETURN_URL_BYTES_MAX};

/// The field by which a form says that its preview has been seen.
const CONFIRMED: &str = "confirmed";
/// The mark of a link that carries a whole form.
const TYPED: &str = "typed";

/// How much harm a change can do at an unattended browser.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Risk {
    Low,
    /// It gives somebody access, so it needs a recent sign-in.
    Access,
    /// It removes something. It needs a recent sign-in, and its button is red.
    Loss,
}

/// The texts and fields of an action. In `title`, `effect`, `done` and `back`, `{name}` stands for a value of the form.
pub struct Dialog {
    /// Its path below `/do/`.
    pub name: &'static str,
    /// The text of the button that leads to the form, and of the one that sends it.
    pub(super) button: &'static str,
    /// The heading of the form.
    pub title: &'static str,
    /// What will happen.
    pub effect: &'static str,
    /// The values that come from the link, and name what is changed.
    pub keys: &'static [&'static str],
    pub(super) fields: &'static [Field],
    pub(super) risk: Risk,
    pub(super) done: &'static str,
    /// Where the browser goes afterwards, and after "Cancel".
    pub(super) back: &'static str,
}

impl Dialog {
    pub(super) fn path(&self) -> String {
        format!("/do/{}", self.name)
    }
}

/// What follows a change.
pub(super) enum Outcome {
    /// Back, with the dialog's message.
    Done,
    /// Back, with this message.
    Notice(String),
    /// To another page, with the dialog's message.
    Elsewhere(String),
    /// A page with these parts, and a link to the given page or else back.
    Report(Vec<Part>, Option<String>),
}

impl Outcome {
    /// A report with what was left out, unless there is nothing.
    pub(super) fn with_warnings(headline: &str, warnings: &[String]) -> Self {
        if warnings.is_empty() {
            return Self::Notice(headline.to_owned());
        }
        Self::Report(vec![Part::Text(headline.to_owned())], None).and_warnings(warnings)
    }

    /// Adds warnings to a report.
    pub(super) fn and_warnings(mut self, warnings: &[String]) -> Self {
        if let Self::Report(parts, _) = &mut self {
            let warning = |text: &String| Part::from(Note::new(Tone::Warning, &sentence(text), ""));
            parts.extend(warnings.iter().map(warning));
        }
        self
    }
}

pub(super) type Step<'a, T> = BoxFuture<'a, Result<T, Fault>>;

/// A further step of an action.
#[derive(Clone, Copy)]
pub(super) enum Extra {
    None,
    /// Fills the form with the present values.
    Load(for<'a> fn(&'a mut Visit) -> Step<'a, ()>),
    /// The same for a form that only edits those values. Its button says "Save".
    Edit(for<'a> fn(&'a mut Visit) -> Step<'a, ()>),
    /// Shows what the change would do, before it is confirmed.
    Preview(for<'a> fn(&'a Visit) -> Step<'a, Vec<Part>>),
    /// May refuse the change, right before its call.
    Check(for<'a> fn(&'a Visit) -> Step<'a, ()>),
    /// Both `Load` and `Check`.
    LoadAndCheck(
        for<'a> fn(&'a mut Visit) -> Step<'a, ()>,
        for<'a> fn(&'a Visit) -> Step<'a, ()>,
    ),
    /// Makes further calls after the first has succeeded.
    Finish(for<'a> fn(&'a Visit) -> Step<'a, ()>),
}

/// A change by the call `C`. If that runs on a named node, the key `node` names it.
pub(super) struct Action<C: Call> {
    pub(super) dialog: Dialog,
    pub(super) extra: Extra,
    pub(super) call: fn(&Input) -> Result<C, Fault>,
    pub(super) outcome: fn(&Input, C::Reply) -> Outcome,
}

/// An [`Action`] without the type of its call.
pub(super) trait AnyAction: Sync {
    fn dialog(&self) -> &Dialog;
    fn extra(&self) -> Extra;
    fn info(&self) -> CallInfo;
    fn run<'a>(&'a self, visit: &'a Visit) -> Step<'a, Outcome>;
}

impl<C: Call> AnyAction for Action<C> {
    fn dialog(&self) -> &Dialog {
        &self.dialog
    }

    fn extra(&self) -> Extra {
        self.extra
    }

    fn info(&self) -> CallInfo {
        C::INFO
    }

    fn run<'a>(&'a self, visit: &'a Visit) -> Step<'a, Outcome> {
        Box::pin(async move {
            let call = (self.call)(&visit.input)?;
            let reply = match C::INFO.place {
                Place::NamedNode => visit.call_on(visit.input.text("node"), &call).await?,
                Place::AnyNode => visit.call(&call).await?,
                Place::EachNode => {
                    let mut nodes = visit.call_each(&call).await?;
                    let left_out = nodes.unanswered.iter();
                    let left_out =
                        Vec::from_iter(left_out.map(|it| format!("not done at node {}: {}", it.node, it.error)));
                    match nodes.replies.pop() {
                        Some(node) if left_out.is_empty() => node.reply,
                        Some(_) => return Ok(Outcome::with_warnings("It is done at the other nodes.", &left_out)),
                        None => return Err(Fault::new(StatusCode::GATEWAY_TIMEOUT, &left_out.join("; "))),
                    }
                }
            };
            Ok((self.outcome)(&visit.input, reply))
        })
    }
}

/// The outcome of an action whose reply says nothing.
pub(super) fn done<R>(_: &Input, _: R) -> Outcome {
    Outcome::Done
}

/// The outcome of an action that may have suspended what depends on somebody's access.
pub(super) fn access_changed(_: &Input, reply: admin_api::AccessChanged) -> Outcome {
    if reply.warnings.is_empty() {
        Outcome::Done
    } else {
        Outcome::with_warnings("The change is made.", &reply.warnings)
    }
}

pub(super) async fn serve(action: &'static dyn AnyAction, mut visit: Visit) -> Response {
    let dialog = action.dialog();
    if !visit.allows(&action.info()) && !visit.is_post {
        return visit.respond(Err(Fault::forbidden()));
    }
    if dialog.risk != Risk::Low && !visit.is_recent {
        return ask_to_sign_in_again(action, &visit);
    }
    if visit.input.has(TYPED) {
        // A link leaves out the fields that were emptied, and their stored values must not come back.
        for field in dialog.fields {
            visit.input.preset(field.name, "");
        }
    }
    if let (Extra::Load(load) | Extra::Edit(load) | Extra::LoadAndCheck(load, _), false) =
        (action.extra(), visit.is_post)
        && let Err(fault) = load(&mut visit).await
    {
        return visit.respond(Err(fault));
    }
    let form = match advance(action, &visit).await {
        Ok(Progress::Form) => form_page(action, &visit.input, None),
        Ok(Progress::Previewed(parts)) => confirmation_page(dialog, &visit.input, parts),
        Ok(Progress::Finished(outcome)) => return conclude(dialog, &visit, outcome),
        Err(fault) => form_page(action, &visit.input, Some(fault)),
    };
    visit.respond(Ok(form))
}

/// Leads through the sign-in back to the form, with what was typed into it.
fn ask_to_sign_in_again(action: &dyn AnyAction, visit: &Visit) -> Response {
    let dialog = action.dialog();
    let mut values = Vec::from_iter(dialog.keys.iter().map(|key| (*key, visit.input.text(key))));
    let empty_form = url(&dialog.path(), &values);
    let fields = dialog.fields.iter().filter(|field| !field.is_secret());
    values.extend(fields.map(|field| (field.name, visit.input.text(field.name))));
    values.extend(visit.is_post.then_some((TYPED, "yes")));
    let filled_form = url(&dialog.path(), &values);
    if filled_form.len() <= CONSOLE_RETURN_URL_BYTES_MAX {
        return Redirect::to(&sign_in_url(&filled_form)).into_response();
    }
    let text = "This change needs a recent sign-in. Copy what you have typed, and sign in again.";
    let page = form_page(action, &visit.input, Some(Fault::new(StatusCode::FORBIDDEN, text)));
    visit.respond(Ok(
        page.buttons([Some(Button::new("Sign in again", &sign_in_url(&empty_form)))])
    ))
}

enum Progress {
    Form,
    Previewed(Vec<Part>),
    Finished(Outcome),
}

async fn advance(action: &'static dyn AnyAction, visit: &Visit) -> Result<Progress, Fault> {
    let (fields, input) = (action.dialog().fields, &visit.input);
    if !visit.is_post && !fields.is_empty() {
        return Ok(Progress::Form);
    }
    if let Some(field) = fields.iter().find(|field| field.is_required && !input.has(field.name)) {
        return Err(Fault::invalid(&format!("Fill in the field \"{}\".", field.label)));
    }
    if let Extra::Preview(preview) = action.extra()
        && !(visit.is_post && input.has(CONFIRMED))
    {
        return preview(visit).await.map(Progress::Previewed);
    }
    if !visit.is_post {
        return Ok(Progress::Form);
    }
    // A task of its own, so that the change and its record are completed even if the browser disconnects.
    let change = tokio::spawn(run(action, visit.clone()));
    match timeout(CONSOLE_CHANGE_TIMEOUT, change).await {
        Ok(Ok(outcome)) => outcome.map(Progress::Finished),
        _ => Err(Fault::new(
            StatusCode::GATEWAY_TIMEOUT,
            "The change has not finished yet.",
        )),
    }
}

async fn run(action: &'static dyn AnyAction, visit: Visit) -> Result<Outcome, Fault> {
    // The call itself refuses somebody who may not make it, and records that.
    if let Extra::Check(check) | Extra::LoadAndCheck(_, check) = action.extra()
        && visit.allows(&action.info())
    {
        check(&visit).await?;
    }
    let mut outcome = action.run(&visit).await?;
    if let Extra::Finish(finish) = action.extra()
        && let Err(fault) = finish(&visit).await
    {
        let note = Part::from(Note::new(Tone::Warning, "Only the first part is done", &fault.text));
        match &mut outcome {
            Outcome::Report(parts, _) => parts.push(note),
            _ => outcome = Outcome::Report(vec![note], None),
        }
    }
    Ok(outcome)
}

fn conclude(dialog: &Dialog, visit: &Visit, outcome: Outcome) -> Response {
    let back = visit.input.fill(dialog.back, encode);
    let done = visit.input.fill(dialog.done, str::to_owned);
    match outcome {
        Outcome::Done => Visit::redirect_with_notice(&back, &done),
        Outcome::Notice(text) => Visit::redirect_with_notice(&back, &text),
        Outcome::Elsewhere(target) => Visit::redirect_with_notice(&target, &done),
        Outcome::Report(parts, target) => {
            let next = Part::Buttons(vec![Button::new("Continue", &target.unwrap_or(back)).primary()]);
            let section = Section::plain().with_all(parts).with(next);
            visit.respond(Ok(empty_page(dialog, &visit.input).with(section)))
        }
    }
}

fn empty_page(dialog: &Dialog, input: &Input) -> Page {
    Page::new(&input.fill(dialog.title, str::to_owned))
        .area(dialog.back)
        .dialog()
}

fn form(dialog: &Dialog, input: &Input, keys: &[&'static str], fields: &[Field]) -> Form {
    Form {
        is_change: true,
        submit: dialog.button,
        class: if dialog.risk == Risk::Loss { "danger" } else { "primary" },
        cancel: input.fill(dialog.back, encode),
        ..Form::filter(&dialog.path(), input, keys, fields)
    }
}

fn form_page(action: &dyn AnyAction, input: &Input, fault: Option<Fault>) -> Page {
    let dialog = action.dialog();
    let mut form = form(dialog, input, dialog.keys, dialog.fields);
    match action.extra() {
        Extra::Preview(_) => (form.submit, form.class) = ("Show what will change", "primary"),
        Extra::Edit(_) => form.submit = "Save",
        Extra::None | Extra::Load(_) | Extra::Check(_) | Extra::LoadAndCheck(..) | Extra::Finish(_) => {}
    }
    let status = fault.as_ref().map_or(StatusCode::OK, |fault| fault.status);
    let section = Section::plain()
        .with(Part::Text(input.fill(dialog.effect, str::to_owned)))
        .with_all(fault.as_ref().map(failure_note))
        .with(form);
    empty_page(dialog, input).status(status).with(section)
}

/// Says why a change has failed. The node words that for the tool, whose option `--accept-risk` is a check box here.
pub fn failure_note(fault: &Fault) -> Note {
    let consequence = match fault.status {
        StatusCode::GATEWAY_TIMEOUT => "It may still take effect. Look at the result before you repeat it.",
        StatusCode::SERVICE_UNAVAILABLE => "Nothing was changed. Try again in a moment.",
        _ => "Nothing was changed.",
    };
    let reason = fault.text.replace(" Nothing was changed.", "");
    let reason = reason.replace("add --accept-risk", "check the box below");
    Note::new(Tone::Bad, &reason, consequence).alert()
}

/// The preview, and a form that sends all values again.
fn confirmation_page(dialog: &Dialog, input: &Input, preview: Vec<Part>) -> Page {
    let names = dialog
        .keys
        .iter()
        .copied()
        .chain(dialog.fields.iter().map(|field| field.name));
    let mut form = form(dialog, input, &Vec::from_iter(names), &[]);
    form.hidden.push((CONFIRMED, "yes".to_owned()));
    let section = Section::plain()
        .with(Part::Text(input.fill(dialog.effect, str::to_owned)))
        .with_all(preview)
        .with(form);
    empty_page(dialog, input).with(section)
}
