//! Tests of `localization`, and of its catalogues.

mod catalogues;
mod formats;
mod sources;
mod templates;
