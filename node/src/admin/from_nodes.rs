//! The calls that another node may make. They change nothing.
//!
//! Each reads the body of its request, so that the connection is not reset before the answer.

use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use cluster_config::admin::{Call, FloatingConnection, GetNode, ListFloating, NodeReport};
use tokio::task::spawn_blocking;

use super::failure::Fail;
use crate::floating;
use crate::view::NodeView;

pub(super) fn routes(view: Arc<NodeView>) -> Router {
    Router::new()
        .route(GetNode::PATH, post(report))
        .route(ListFloating::PATH, post(connections))
        .with_state(view)
}

async fn report(State(view): State<Arc<NodeView>>, _: Bytes) -> Json<NodeReport> {
    Json(view.report())
}

async fn connections(State(view): State<Arc<NodeView>>, _: Bytes) -> Result<Json<Vec<FloatingConnection>>, Fail> {
    let listed = spawn_blocking(move || floating::connections(&view.config.service.floating_addresses)).await;
    listed.map_err(Fail::unavailable)?.map(Json).map_err(Fail::unavailable)
}
