//! An embedded file, and the form in which it is served.
//!
//! On disk, modules are in folders and import each other by their real paths. A server offers them side by side under their file
//! names, so moving a file does not change its URL. The folders are therefore removed from each import when a module is served.

const JAVASCRIPT: &str = "text/javascript; charset=utf-8";

/// Embeds files of one folder as a slice of [`Asset`]. The folder is relative to the calling source file.
#[macro_export]
macro_rules! assets {
    ($folder:literal: $($name:literal),+ $(,)?) => {
        &[$($crate::Asset::new($name, include_bytes!(concat!($folder, "/", $name)))),+]
    };
}

/// A file of a page.
#[derive(Debug, Hash)]
pub struct Asset {
    /// The file's name, which is the last segment of its URL.
    pub name: &'static str,
    source: &'static [u8],
}

impl Asset {
    /// `source` is the file as it is on disk.
    #[must_use]
    pub const fn new(name: &'static str, source: &'static [u8]) -> Self {
        Self { name, source }
    }

    /// The value of the `Content-Type` header.
    #[must_use]
    pub fn content_type(&self) -> &'static str {
        match self.name.rsplit('.').next() {
            Some("css") => "text/css; charset=utf-8",
            Some("js") => JAVASCRIPT,
            Some("png") => "image/png",
            Some("svg") => "image/svg+xml",
            Some("wasm") => "application/wasm",
            Some("webmanifest") => "application/manifest+json",
            _ => "text/plain; charset=utf-8",
        }
    }

    /// The body of the response.
    #[must_use]
    pub fn body(&self) -> Vec<u8> {
        let Some(script) = self.script() else { return self.source.to_vec() };
        let mut body = String::with_capacity(script.len());
        for line in script.split_inclusive('\n') {
            match split_import(line) {
                Some((bindings, name)) => body.extend([bindings, " from \"./", name, "\";\n"]),
                None => body.push_str(line),
            }
        }
        body.into_bytes()
    }

    /// The names of the files that this one imports, which its server must offer too.
    pub fn imports(&self) -> impl Iterator<Item = &'static str> {
        self.script().unwrap_or_default().lines().filter_map(split_import).map(|(_, name)| name)
    }

    fn script(&self) -> Option<&'static str> {
        if self.content_type() == JAVASCRIPT { str::from_utf8(self.source).ok() } else { None }
    }
}

/// Splits the last line of a relative import or re-export into the text before `from` and the imported file's name.
/// `tests/imports.test.js` checks that every import has this form.
fn split_import(line: &str) -> Option<(&str, &str)> {
    let (bindings, path) = line.trim_end().strip_suffix("\";")?.rsplit_once(" from \".")?;
    Some((bindings, path.rsplit_once('/')?.1))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = r#"import { a } from "../../shared/a.js";
import {
  b,
} from "./data/b.js";
export { c } from "./c.js";
const path = "../data/d.js";
"#;

    #[test]
    fn imports_are_served_without_their_folders() {
        let asset = Asset::new("main.js", SCRIPT.as_bytes());
        let expected = SCRIPT.replace("../../shared/a", "./a").replace("./data/b", "./b");
        assert_eq!(asset.body(), expected.as_bytes());
        assert_eq!(Vec::from_iter(asset.imports()), ["a.js", "b.js", "c.js"]);
    }

    #[test]
    fn other_files_are_served_unchanged() {
        assert_eq!(Asset::new("licence.txt", SCRIPT.as_bytes()).body(), SCRIPT.as_bytes());
    }
}
