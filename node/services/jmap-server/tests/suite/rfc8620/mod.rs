//! The core of JMAP.
