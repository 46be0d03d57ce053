//! `holdfast setup rotate-ca`: replaces both CAs in three steps. After each, hosts that have installed it still reach those that
//! have not.

use std::fs;
use std::io::ErrorKind;

use clap::{Args, ValueEnum};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::Lifetime;
use super::authority::{Authority, CompanyCa};
use super::directory::{Directory, PEER, SERVER};
use super::folder::Certificates;

/// Holds the new CAs until the rotation is finished.
const NEXT: &str = "next";

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Step {
    /// Create the new CAs, and trust them beside the old ones
    Trust,
    /// Give every host new private keys, with certificates from the new CAs
    Reissue,
    /// Stop trusting the old CAs
    Finish,
}

/// Arguments of `holdfast setup rotate-ca`.
#[derive(Debug, Args)]
pub struct RotateCa {
    /// The step to take
    #[arg(value_enum, default_value = "trust")]
    step: Step,
    #[command(flatten)]
    company: CompanyCa,
    #[command(flatten)]
    lifetime: Lifetime,
}

impl RotateCa {
    pub fn run(self, mut directory: Directory, out: &Output) -> CliResult {
        let company = self.company.open(&directory.manifest.hosts[0].address.name.to_string())?;
        let due = match directory.manifest.ca_rotation {
            None | Some(Step::Finish) => (Step::Trust, "trust"),
            Some(Step::Trust) => (Step::Reissue, "reissue"),
            Some(Step::Reissue) => (Step::Finish, "finish"),
        };
        if self.step != due.0 {
            let command = directory.command(&format!("rotate-ca {}", due.1));
            return Err(Failure::Usage(format!(
                "once every host has installed its folder, the next step is: {command}"
            )));
        }
        if company.is_some() && self.step != Step::Trust {
            return Err(Failure::Usage("--ca-cert and --ca-key belong to the step trust".to_owned()));
        }
        directory.check_keys()?;
        let (certificates, advice) = match self.step {
            Step::Trust => {
                trust(&directory, company, out)?;
                let (ca, next) = (directory.ca_file(), directory.command("rotate-ca reissue"));
                (
                    Certificates::Keep,
                    format!("Give {} to every client and store agent. Then run: {next}", ca.display()),
                )
            }
            Step::Reissue => {
                switch_issuers(&directory)?;
                let next = directory.command("rotate-ca finish");
                (
                    Certificates::Rekey(self.lifetime.expiry(out)),
                    format!("When holdfast doctor passes, run: {next}"),
                )
            }
            Step::Finish => {
                drop_old_roots(&directory)?;
                let advice = format!(
                    "Give {} to every client again. If a host was stolen, also rotate each key that it had ({}), and the webhook secrets.",
                    directory.ca_file().display(),
                    directory.command("rotate-key admin|order|sync|backup"),
                );
                (Certificates::Keep, advice)
            }
        };
        directory.manifest.ca_rotation = Some(self.step);
        directory.manifest.revision += 1;
        directory.write_all(certificates)?;
        if out.is_json() {
            return out.json(&json!({"step": self.step, "ca": directory.ca_file()}));
        }
        out.line(&format!("Install every host's folder. {advice}"))
    }
}

fn trust(directory: &Directory, company: Option<Authority>, out: &Output) -> CliResult {
    let server = company.map_or_else(|| Authority::generate(SERVER), Ok)?;
    for (kind, next) in [(SERVER, server), (PEER, Authority::generate(PEER)?)] {
        let dir = directory.authority_dir(kind);
        let mut current = Authority::open(&dir)?;
        if current.root() == next.root() {
            out.note(
                "warning: the root stays the same, so clients trust the old server certificates until they expire; Holdfast checks no \
                 revocation lists",
            );
        } else if !current.roots.contains(&next.root()) {
            current.roots = format!("{}\n{}", current.roots.trim_end(), next.root());
        }
        next.save(&directory.authority_dir(NEXT).join(kind))?;
        current.save(&dir)?;
    }
    Ok(())
}

fn switch_issuers(directory: &Directory) -> CliResult {
    for kind in [SERVER, PEER] {
        let dir = directory.authority_dir(kind);
        let mut next = Authority::open(&directory.authority_dir(NEXT).join(kind))?;
        next.roots = Authority::open(&dir)?.roots;
        next.save(&dir)?;
    }
    Ok(())
}

fn drop_old_roots(directory: &Directory) -> CliResult {
    for kind in [SERVER, PEER] {
        let dir = directory.authority_dir(kind);
        let mut current = Authority::open(&dir)?;
        current.roots = current.root();
        current.save(&dir)?;
    }
    let next = directory.authority_dir(NEXT);
    match fs::remove_dir_all(&next) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Failure::file(&next, &error)),
        _ => Ok(()),
    }
}
