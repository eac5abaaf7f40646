//! The calls that other nodes may make. Only one that a node passes on for an administrator changes stored data.
//!
//! Each handler reads the request body, so that the connection is not reset before the response.

use std::sync::Arc;

use admin_api::{
    Failure, FloatingConnection, GetNode, ListAccountSessions, ListFloatingConnections, NodeCall, NodeReport,
    SessionRow, TrainFilters,
};
use axum::body::Bytes;
use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use cluster_directory::Read;
use ingress::floating;
use mail_model::{AccountId, MailboxId, Uid};
use serde_json::Value;
use tokio::task::spawn_blocking;

use super::failure::ApiError;
use crate::forward::ForwardedCall;
use crate::queue::survey::{Survey, SurveyQueues};
use crate::{AdminContext, CallContext, sessions};

pub(super) fn routes(node: CallContext) -> Router {
    let context = node.context.clone();
    Router::new()
        .route(GetNode::PATH, post(report))
        .route(ListFloatingConnections::PATH, post(connections))
        .route(ListAccountSessions::PATH, post(account_sessions))
        .route(SurveyQueues::PATH, post(survey_queues))
        .route(TrainFilters::PATH, post(train_filters))
        .route(ForwardedCall::PATH, post(forwarded).with_state(node))
        .with_state(context)
}

async fn forwarded(State(node): State<CallContext>, Json(call): Json<ForwardedCall>) -> Json<Result<Value, Failure>> {
    Json(call.run(&node).await.map_err(ApiError::into_failure))
}

async fn report(State(context): State<Arc<AdminContext>>, _: Bytes) -> Json<NodeReport> {
    Json((context.report)())
}

async fn account_sessions(
    State(context): State<Arc<AdminContext>>,
    Json(call): Json<ListAccountSessions>,
) -> Json<Vec<SessionRow>> {
    Json(sessions::local_rows(
        &context.access,
        Some(AccountId(call.account)),
        None,
    ))
}

async fn survey_queues(State(context): State<Arc<AdminContext>>, Json(call): Json<SurveyQueues>) -> Json<Survey> {
    Json(call.run(&context.store).await)
}

async fn connections(
    State(context): State<Arc<AdminContext>>,
    _: Bytes,
) -> Result<Json<Vec<FloatingConnection>>, ApiError> {
    let result = spawn_blocking(move || floating::connections(&context.local.config.service.floating_addresses)).await;
    result
        .map_err(ApiError::unavailable)?
        .map(Json)
        .map_err(ApiError::unavailable)
}

async fn train_filters(
    State(context): State<Arc<AdminContext>>,
    Json(call): Json<TrainFilters>,
) -> Result<Json<()>, ApiError> {
    let id = AccountId(call.account);
    if let Some(record) = context.directory.account(id, Read::Local).await? {
        let (account, screening) = (context.store.account(id, record.group), &context.delivery.screening);
        let uids = call.uids.into_iter().filter_map(Uid::new);
        screening.record_forwarded_training(&account, MailboxId(call.mailbox), call.is_spam, uids);
    }
    Ok(Json(()))
}
