//! Checks the release tarball and the SDK's crates. `scripts/check-install` runs a cluster from an installation.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_kit::binary;
use tempfile::TempDir;

const PROGRAMS: [&str; 5] =
    ["holdfast", "holdfast-node", "holdfast-order", "holdfast-sync", "holdfast-agent"];
const VERSION: &str = env!("CARGO_PKG_VERSION");

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap_or_else(|error| panic!("{}: {error}", path.display())).permissions().mode()
        & 0o7777
}

fn stdout(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// The line of docs/install.md that starts with `start`.
fn documented(start: &str) -> String {
    let page = read(&root().join("docs/install.md"));
    let line = page.lines().map(str::trim).find(|line| line.starts_with(start));
    line.unwrap_or_else(|| panic!("docs/install.md has no `{start}`")).to_owned()
}

/// Creates shell scripts that exec the real programs. They are packed instead, because unoptimised binaries take seconds to compress.
pub fn launchers() -> TempDir {
    let dir = TempDir::with_prefix("holdfast bin ").unwrap();
    for program in PROGRAMS {
        let path = dir.path().join(program);
        let quoted = binary(program).to_str().unwrap().replace('\'', r"'\''");
        fs::write(&path, format!("#!/bin/sh\nexec '{quoted}' \"$@\"\n")).unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o700)).unwrap();
    }
    dir
}

pub fn package(bin: &Path, out: &Path) -> Command {
    let mut command = Command::new(root().join("scripts/package"));
    command.arg(bin).arg(out);
    command
}

/// Checks that `words` and every subcommand that its help lists have a manual page, and returns their number.
fn check_manual_pages(man: &Path, words: &[&str]) -> usize {
    // The page of `holdfast-order` is in section 8, because that of the subcommand `holdfast order` has the same name in section 1.
    let (name, section) = (words.join("-"), if words == ["holdfast-order"] { 8 } else { 1 });
    let page = read(&man.join(format!("man{section}/{name}.{section}")));
    assert!(page.contains(&format!(".TH {name} {section} ")), "{words:?}: {page}");
    let synopsis = format!(".SH SYNOPSIS\n\\fB{}\\fR", words.join(" ").replace('-', r"\-"));
    assert!(page.contains(&synopsis), "{words:?}: {page}");
    let help = stdout(Command::new(binary(words[0])).args(&words[1..]).arg("-h").env_clear());
    let below: usize = help
        .lines()
        .skip_while(|line| *line != "Commands:")
        .skip(1)
        .take_while(|line| !line.is_empty())
        // The continuation line of a wrapped description is indented further, so it yields an empty name and is filtered out.
        .filter_map(|line| line.strip_prefix("  ")?.split(' ').next())
        .filter(|name| !name.is_empty() && *name != "help")
        .map(|name| check_manual_pages(man, &[words, &[name]].concat()))
        .sum();
    1 + below
}

#[test]
fn the_tarball_installs_programs_manual_pages_completions_and_units() {
    let (bin, out, prefix) = (launchers(), TempDir::new().unwrap(), TempDir::new().unwrap());
    let prefix = prefix.path();
    let printed = stdout(&mut package(bin.path(), out.path()));
    let tarball = Path::new(printed.trim_end());
    let name = tarball.file_name().unwrap().to_str().unwrap();
    assert!(name.starts_with(&format!("holdfast-{VERSION}-{}", std::env::consts::ARCH)), "{name}");
    stdout(Command::new("sha256sum").arg("--check").arg(format!("{name}.sha256")).current_dir(out.path()));
    assert_eq!(fs::read_dir(out.path()).unwrap().count(), 2, "only the tarball and its checksum are written");

    // Unpacking a directory entry as root would change the owner and mode of an existing directory.
    for entry in stdout(Command::new("tar").args(["--numeric-owner", "-tvzf"]).arg(tarball)).lines() {
        assert!(entry.starts_with("-rw-r--r-- 0/0 ") || entry.starts_with("-rwxr-xr-x 0/0 "), "{entry}");
    }
    fs::create_dir(prefix.join("bin")).unwrap();
    fs::set_permissions(prefix.join("bin"), Permissions::from_mode(0o770)).unwrap();
    stdout(Command::new("tar").arg("-xpzf").arg(tarball).args(["--strip-components=1", "-C"]).arg(prefix));
    assert_eq!(mode(&prefix.join("bin")), 0o770);
    assert_eq!(stdout(Command::new("ls").arg("-A").arg(prefix)), "bin\nlib\nshare\n");

    let share = prefix.join("share");
    for program in PROGRAMS {
        let version = stdout(Command::new(prefix.join("bin").join(program)).arg("--version"));
        assert!(version.starts_with(&format!("{program} {VERSION}")), "{version}");
        assert!(check_manual_pages(&share.join("man"), &[program]) > 1, "{program} lists no subcommand");
        for (file, expected) in [
            (format!("bash-completion/completions/{program}"), "complete -F".to_owned()),
            (format!("zsh/site-functions/_{program}"), format!("#compdef {program}\n")),
            (format!("fish/vendor_completions.d/{program}.fish"), format!("complete -c {program} ")),
        ] {
            assert!(read(&share.join(&file)).contains(&expected), "{file} lacks {expected}");
        }
    }
    for name in ["node@", "order", "sync", "office", "backup", "agent"] {
        let unit = read(&prefix.join(format!("lib/systemd/system/holdfast-{name}.service")));
        let program =
            unit.lines().find_map(|line| line.strip_prefix("ExecStart=/usr/local/")?.split(' ').next());
        assert_eq!(mode(&prefix.join(program.expect("the unit runs a program under /usr/local"))), 0o755);
    }
    assert!(read(&share.join("holdfast/node.env")).contains("HOLDFAST_CLUSTER="));
    assert!(read(&share.join("holdfast/agent.env")).contains("HOLDFAST_AGENT_STORE="));
    assert_eq!(mode(&share.join("holdfast/make-secrets")), 0o755);
    assert_eq!(read(&share.join("doc/holdfast/LICENSE")), read(&root().join("LICENSE")));
    assert!(read(&share.join("doc/holdfast/README.md")).contains("holdfast dev up"));
    assert!(read(&share.join("doc/holdfast/systemd.md")).contains("systemctl enable"));
    assert!(read(&share.join("doc/holdfast/setup.md")).contains("holdfast setup init"));
}

#[test]
fn an_incomplete_or_mixed_build_is_not_packed() {
    let (bin, out) = (launchers(), TempDir::new().unwrap());
    let refusal = || {
        let output = package(bin.path(), out.path()).output().unwrap();
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        assert_eq!(fs::read_dir(out.path()).unwrap().count(), 0);
        String::from_utf8(output.stderr).unwrap()
    };
    let sync = bin.path().join("holdfast-sync");
    fs::write(&sync, "#!/bin/sh\necho holdfast-sync 0.0.1\n").unwrap();
    assert!(refusal().contains("is 'holdfast-sync 0.0.1', expected"));
    fs::remove_file(&sync).unwrap();
    assert!(refusal().contains("holdfast-sync is missing"));
}

#[test]
fn the_documented_command_packages_the_sdk_and_its_dependencies() {
    let target = TempDir::new().unwrap();
    let command = documented("cargo package ");
    let arguments: Vec<&str> = command.split(' ').skip(1).collect();
    // `--no-verify` avoids compiling every dependency again. Dependency resolution still fails if the documented command omits a
    // crate.
    stdout(
        Command::new(env!("CARGO"))
            .args(&arguments)
            .args(["--no-verify", "--allow-dirty", "--offline", "--target-dir"])
            .arg(target.path())
            .current_dir(root()),
    );
    assert!(arguments.contains(&"holdfast-sdk"), "{command}");
    for name in arguments.iter().filter(|argument| argument.starts_with("holdfast-")) {
        let file = target.path().join(format!("package/{name}-{VERSION}.crate"));
        let licence =
            stdout(Command::new("tar").arg("-xzOf").arg(file).arg(format!("{name}-{VERSION}/LICENSE")));
        assert_eq!(licence, read(&root().join("LICENSE")), "{name}");
    }
}

#[test]
fn check_install_runs_the_documented_commands() {
    let script = read(&root().join("scripts/check-install"));
    for start in ["cargo install ", "cargo uninstall ", "sha256sum ", "sudo tar ", "tar -tzf "] {
        let command = documented(start).replace("sudo ", "").replace("/usr/local", "\"$prefix\"");
        assert!(script.contains(&command), "scripts/check-install does not run `{command}`");
    }
}
