//! Compressed copies of a site's files, which a server sends in place of the files themselves.

use std::fs;
use std::io::Write as _;
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::error::Error;
use crate::files::files_below;

/// Compresses a file with brotli, as a server would do in advance.
pub fn brotli(content: &[u8]) -> Vec<u8> {
    let mut compressed = Vec::new();
    {
        // Quality 11 and a window of 2^22 bytes, which are usual for files that are compressed in advance.
        let mut writer = brotli::CompressorWriter::new(&mut compressed, 64 * 1024, 11, 22);
        // Writing to memory does not fail.
        let _ = writer.write_all(content);
    }
    compressed
}

fn gzip(content: &[u8]) -> Vec<u8> {
    let mut writer = GzEncoder::new(Vec::new(), Compression::best());
    // As above.
    let _ = writer.write_all(content);
    writer.finish().unwrap_or_default()
}

/// Adds compressed copies `name.br` and `name.gz` of every file of the site. Files that are compressed already, such as
/// images, get none.
///
/// # Errors
/// Returns an error when a file cannot be read or written.
pub fn beside(site: &Path) -> Result<(), Error> {
    for file in files_below(site)? {
        let content = fs::read(&file).map_err(Error::file("read", &file))?;
        for (ending, compressed) in [(".br", brotli(&content)), (".gz", gzip(&content))] {
            let mut copy = file.clone().into_os_string();
            copy.push(ending);
            if compressed.len() < content.len() {
                fs::write(&copy, compressed).map_err(Error::file("write", Path::new(&copy)))?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compression_is_really_applied() {
        assert!(brotli(&[b'a'; 10_000]).len() < 50 && gzip(&[b'a'; 10_000]).len() < 100);
    }
}
