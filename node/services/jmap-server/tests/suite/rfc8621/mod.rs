//! JMAP for mail.
