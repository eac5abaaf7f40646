//! Tests of single modules of `mailstore`.

mod codec;
mod command_change_web_sessions;
mod command_create_accounts;
mod command_queue;
mod event;
mod front_append;
mod front_list_cache;
mod front_message_bytes;
mod front_message_list;
mod front_outbound;
mod front_restore_scripts;
mod front_saved_views;
mod front_visits;
mod key;
mod query_details;
mod record_message;
mod record_sending;
mod record_share_notification;
mod rows;
mod state_redelivery;
mod state_well_known_names;
mod uid_set;
