//! `holdfast block`: takes damaged, quarantined or recalled units off sale, and releases them or writes them off.

use clap::{Args, Subcommand};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::Client;
use holdfast_sdk::api::{EndBlock, LineBody, NewBlock};
use holdfast_sdk::model::{HoldId, Reason, Reference};
use uuid::Uuid;

use crate::retail::args::line_args::{line, unless_empty};
use crate::retail::args::lot::LotArgs;
use crate::retail::args::occurred::Occurred;
use crate::retail::holds::print;

/// Subcommands of `holdfast block`.
#[derive(Debug, Subcommand)]
pub enum BlockCommand {
    /// Take units off sale. They stay on hand, and the block is never refused for lack of stock
    ///
    /// Example: holdfast block create S1/MUG=2 --reason damaged
    Create {
        /// Lines to block, each as STORE/ITEM=QTY (see reserve --help)
        #[arg(required = true, value_parser = line)]
        lines: Vec<LineBody>,
        /// Why the units must not be sold, such as damaged, quarantined or recalled
        #[arg(long)]
        reason: Reason,
        /// External reference to record in the ledger
        #[arg(long)]
        reference: Option<Reference>,
        /// Hold ID of the block, generated if omitted. Reuse it to retry safely
        #[arg(long)]
        id: Option<HoldId>,
        #[command(flatten)]
        lot: LotArgs,
    },
    /// Put blocked units back on sale
    Release(EndArgs),
    /// Remove blocked units from the stock on hand, without counting a sale
    WriteOff {
        #[command(flatten)]
        args: EndArgs,
        /// The units went back to their supplier, which is no loss
        #[arg(long)]
        to_supplier: bool,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        occurred: Occurred,
    },
}

/// The arguments that `release` and `write-off` share.
#[derive(Debug, Args)]
pub struct EndArgs {
    /// Hold ID of the block
    block: HoldId,
    /// Lines, each as STORE/ITEM=QTY (see reserve --help). Defaults to everything that is still blocked
    #[arg(value_parser = line)]
    lines: Vec<LineBody>,
    /// Reason to record in the ledger. A write-off defaults to the reason of the block
    #[arg(long)]
    reason: Option<Reason>,
    /// External reference to record in the ledger
    #[arg(long)]
    reference: Option<Reference>,
}

impl EndArgs {
    fn into_body(self) -> EndBlock {
        let mut body = EndBlock::new();
        (body.lines, body.reason, body.reference) = (unless_empty(self.lines), self.reason, self.reference);
        body
    }
}

impl BlockCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let block = match self {
            Self::Create { lines, reason, reference, id, lot } => {
                let id = id.unwrap_or_else(|| HoldId::from_uuid(Uuid::now_v7()));
                let mut body = NewBlock::new(lines, reason);
                (body.hold_id, body.reference) = (Some(id), reference);
                (body.lot, body.expires_on) = lot.members();
                client.block(body).await.map_err(|error| error.about(&format!("retry with --id {id}")))?
            }
            Self::Release(args) => client.release_block(args.block, &args.into_body()).await?,
            Self::WriteOff { args, to_supplier, lot, occurred } => {
                let (block, mut body) = (args.block, args.into_body());
                (body.to_supplier, body.occurred_at) = (to_supplier, occurred.at);
                (body.lot, body.expires_on) = lot.members();
                client.write_off(block, &body).await?
            }
        };
        print(out, &block)
    }
}
