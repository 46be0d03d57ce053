//! Lists the files that the back office serves: its own pages, and the components that it shares with the store view.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

const DASHBOARD: &str = "../../node/src/dashboard";

/// Files and folders of the dashboard.
const SHARED: &[&str] = &[
    "dom.js",
    "icon.svg",
    "panels.css",
    "style.css",
    "theme.js",
    "shared",
    "store/data/store-reasons.js",
    "store/scan/store-measures.js",
    "store/store-toast.js",
    "store/store.css",
    "messages/messages-errors.js",
    "messages/messages-movements.js",
    "messages/messages-reasons.js",
    "messages/messages-session.js",
    "messages/messages-view.js",
];

fn main() {
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let shared = SHARED.iter().map(|path| root.join(DASHBOARD).join(path));
    let mut list = String::new();
    for path in shared.chain([root.join("pages")]) {
        println!("cargo::rerun-if-changed={}", path.display());
        add(&path, &mut list);
    }
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    fs::write(out.join("files.rs"), format!("&[\n{list}]\n")).expect("the output directory is writable");
}

fn add(path: &Path, list: &mut String) {
    if let Ok(entries) = fs::read_dir(path) {
        let mut paths = Vec::from_iter(entries.map(|entry| entry.expect("the folder is readable").path()));
        paths.sort();
        return paths.iter().for_each(|path| add(path, list));
    }
    let kind = match path.extension().and_then(|extension| extension.to_str()) {
        Some("js") => "JS",
        Some("css") => "CSS",
        Some("svg") => "SVG",
        _ => return,
    };
    let name = path.file_name().expect("a file has a name");
    writeln!(list, "({name:?}, {kind}, include_bytes!({path:?})),").expect("a string takes any text");
}
