//! The program `vcube-web`, with the site inside.

use std::process::ExitCode;

/// The site in this program, as names and contents. A debug build has none.
static SITE: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/site.rs"));

fn main() -> ExitCode {
    vcube_web::program::main(SITE)
}
