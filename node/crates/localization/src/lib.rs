//! The languages of pages and mail, and their catalogues.
