//! Prints the size of what a browser loads, by chunk. What matters is how long users wait (`cargo xtask bench --only page`).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use site_build::service_worker::SCRIPT;
use site_build::{Chunks, START_PAGES, compress};

use crate::failure::Failure;

/// The size of a file in bytes.
#[derive(Clone, Copy)]
struct Size {
    raw: usize,
    brotli: usize,
}

type Sizes = BTreeMap<String, Size>;

/// Prints what a browser loads for any page, for each chunk, and in total for the first pages.
///
/// # Errors
/// Returns an error when the site cannot be read.
pub fn print(dist: &Path, chunks: &Chunks) -> Result<(), Failure> {
    let contents = read_all(dist, dist)?;
    let of_chunks: BTreeSet<&String> = chunks.values().flatten().collect();
    // The service worker is loaded later, while the page is in use, together with every file that it stores.
    let service_worker = SCRIPT.to_owned();
    let later = of_chunks.iter().copied().chain([&service_worker]).collect();
    let start = loaded_from("index.html", &contents, &later);
    let sizes: Sizes = contents.iter().map(|(name, content)| (name.clone(), size_of(content))).collect();
    println!("\nWhat a browser loads for any page (brotli 11; 1 KB = 1,000 bytes):");
    let at_start = print_table(&sizes, &start);
    let mut totals = BTreeMap::new();
    for (chunk, files) in chunks {
        println!("Additionally for the chunk {chunk}:");
        totals.insert(chunk.as_str(), print_table(&sizes, files));
    }
    let is_known = |name: &String| start.contains(name) || of_chunks.contains(name);
    let rest: Vec<String> = contents.keys().filter(|name| !is_known(name)).cloned().collect();
    if !rest.is_empty() {
        println!("Loaded on demand:");
        print_table(&sizes, &rest);
    }
    println!("Total: {}", kb(sizes.values().map(|size| size.brotli).sum()));
    println!("/login: {} until the page is displayed", kb(at_start));
    for (page, chunk) in START_PAGES {
        let of_chunk =
            totals.get(chunk).ok_or_else(|| Failure::unexpected(dist, format!("{page} has no chunk {chunk}")))?;
        println!("{page}: {} until the page is displayed", kb(at_start + of_chunk));
    }
    Ok(())
}

/// Returns every file in `folder` and its subfolders by its path relative to `root`.
fn read_all(root: &Path, folder: &Path) -> Result<BTreeMap<String, Vec<u8>>, Failure> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(folder).map_err(Failure::file("read", folder))?.flatten() {
        let path = entry.path();
        if path.is_dir() {
            files.extend(read_all(root, &path)?);
        } else {
            let name = path.trim_prefix(root).to_string_lossy().into_owned();
            files.insert(name, fs::read(&path).map_err(Failure::file("read", &path))?);
        }
    }
    Ok(files)
}

/// Returns `start` and every file to which a loaded page, script or style sheet refers, except those in `later`.
fn loaded_from(start: &str, contents: &BTreeMap<String, Vec<u8>>, later: &BTreeSet<&String>) -> Vec<String> {
    let mut loaded = vec![start.to_owned()];
    let mut next = 0;
    while let Some(name) = loaded.get(next).cloned() {
        next += 1;
        let is_text = [".html", ".js", ".css"].iter().any(|ending| name.ends_with(ending));
        let Some(content) = contents.get(&name).filter(|_| is_text) else { continue };
        let text = String::from_utf8_lossy(content);
        for other in contents.keys().filter(|name| !later.contains(name)) {
            if !loaded.contains(other) && text.contains(other.as_str()) {
                loaded.push(other.clone());
            }
        }
    }
    loaded
}

fn size_of(content: &[u8]) -> Size {
    Size { raw: content.len(), brotli: compress::brotli(content).len() }
}

/// Prints the files `names`, the largest first. Returns their total compressed size.
fn print_table(sizes: &Sizes, names: &[String]) -> usize {
    let mut files: Vec<(&String, Size)> = names.iter().filter_map(|name| Some((name, *sizes.get(name)?))).collect();
    files.sort_by_key(|(_, size)| std::cmp::Reverse(size.brotli));
    println!("  {:>10}  {:>10}  file", "raw", "brotli");
    for (name, size) in &files {
        println!("  {:>10}  {:>10}  {name}", kb(size.raw), kb(size.brotli));
    }
    let raw = files.iter().map(|(_, size)| size.raw).sum();
    let brotli = files.iter().map(|(_, size)| size.brotli).sum();
    println!("  {:>10}  {:>10}  total", kb(raw), kb(brotli));
    brotli
}

/// Formats a size in kilobytes of 1,000 bytes.
fn kb(bytes: usize) -> String {
    format!("{:.1} KB", bytes as f64 / 1_000.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_loaded_is_followed_through_pages_and_scripts() {
        let file = |name: &str, text: &str| (name.to_owned(), text.as_bytes().to_vec());
        let contents = BTreeMap::from([
            file(
                "index.html",
                "<script>import '/app-1/app.js'</script><link href=/app-1/load.js><link href=/style-2.css>",
            ),
            file("app-1/app.js", "import 'app-1/snippets/inline0.js'; fetch('app-1/app_bg.wasm')"),
            file("app-1/load.js", "fetch('app-1/split_admin.wasm')"),
            file("app-1/split_admin.wasm", ""),
            file("app-1/app_bg.wasm", "chart.js"),
            file("chart.js", ""),
            file("app-1/snippets/inline0.js", ""),
            file("style-2.css", ""),
        ]);
        let admin = "app-1/split_admin.wasm".to_owned();
        let loaded = loaded_from("index.html", &contents, &BTreeSet::from([&admin]));
        let expected = [
            "index.html",
            "app-1/app.js",
            "app-1/load.js",
            "style-2.css",
            "app-1/app_bg.wasm",
            "app-1/snippets/inline0.js",
        ];
        assert_eq!(BTreeSet::from_iter(loaded.iter().map(String::as_str)), BTreeSet::from(expected));
    }

    #[test]
    fn sizes_are_in_thousands_of_bytes() {
        assert_eq!(kb(170_000), "170.0 KB");
        assert_eq!(kb(1_049), "1.0 KB");
    }
}
