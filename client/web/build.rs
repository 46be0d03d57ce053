//! Lists the files in this crate's folders, for `lib.rs` to embed.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// Type declarations and editors' backups are not served.
const SERVED_EXTENSIONS: [&str; 6] = ["css", "js", "png", "txt", "wasm", "webmanifest"];

fn main() {
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    for folder in ["office", "shared", "store", "vendor"] {
        println!("cargo::rerun-if-changed={folder}");
        let mut list = String::new();
        add(Path::new(folder), &mut list);
        fs::write(out.join(format!("{folder}.rs")), format!("&[\n{list}]\n"))
            .expect("the output directory is writable");
    }
}

fn add(folder: &Path, list: &mut String) {
    let entries = fs::read_dir(folder).expect("the folder is readable");
    let mut paths = Vec::from_iter(entries.map(|entry| entry.expect("the folder is readable").path()));
    paths.sort();
    for path in paths {
        if path.is_dir() {
            add(&path, list);
        } else if SERVED_EXTENSIONS.iter().any(|served| path.extension() == Some(served.as_ref())) {
            let name = path.file_name().expect("a file has a name");
            let source = format!(r#"include_bytes!(concat!(env!("CARGO_MANIFEST_DIR"), "/", {path:?}))"#);
            writeln!(list, "Asset::new({name:?}, {source}),").expect("a string takes any text");
        }
    }
}
