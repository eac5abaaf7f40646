//! `holdfast`: reads the command line, runs one subcommand, and turns its error into one message and an exit code.

use std::io;
use std::process::ExitCode;

use cli::command::{Cli, run};
use cli::exit;

fn main() -> ExitCode {
    match run(&Cli::from_process_args()) {
        Ok(code) => code,
        // The reader closed the pipe, which is not an error.
        Err(error) if is_broken_pipe(&error) => ExitCode::SUCCESS,
        Err(error) => {
            anstream::eprintln!(
                "{}holdfast:{} {error:#}",
                exit::ERROR_STYLE,
                exit::ERROR_STYLE.render_reset()
            );
            exit::from_error(&error)
        }
    }
}

fn is_broken_pipe(error: &anyhow::Error) -> bool {
    error
        .downcast_ref::<io::Error>()
        .is_some_and(|error| error.kind() == io::ErrorKind::BrokenPipe)
}
