//! The program `vcube-web`, with the site inside.

use std::process::ExitCode;

/// Every request takes and returns buffers of several KiB. With the system's allocator that is slower, and leaves gaps between
/// the connections that stay.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The site in this program, as names and contents. A debug build has none.
static SITE: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/site.rs"));

fn main() -> ExitCode {
    vcube_web::program::main(SITE)
}
