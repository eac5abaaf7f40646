//! Tests of `admin-api`: the table of calls, privileges, secrets and the OpenAPI description.

mod calls;
mod openapi;
mod outbound;
mod patterns;
mod privileges;
mod removed;
mod secrets;
