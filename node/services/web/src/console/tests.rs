//! Tests of the console against an in-memory node.
