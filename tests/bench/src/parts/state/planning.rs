//! Compares `holdfast plan safety-stock` with `holdfast export movements`, at a tenth of the size and at full size. A step in between
//! has all rows and a fifth of the movements, to show that the planner's memory depends on rows only.

use std::process::Stdio;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use holdfast_kit::peak_resident_bytes;
use holdfast_sdk::Client;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{
    Command, Fact, FactKind, ItemId, Occurred, Quantity, ReceiptKind, StoreId, UtcMillis,
};

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Series, merge, print_sample, round_order, single_value};

const ITEMS: u64 = 10_000;
const BATCH: u64 = 5000;
/// The movements occur over four weeks.
const SPAN_MS: i64 = 28 * 86_400_000;
const PLAN: (&str, &[&str]) = ("plan", &["plan", "safety-stock", "--to", "/dev/null"]);
/// JSON Lines is the fastest export.
const EXPORT: (&str, &[&str]) = ("export", &["export", "movements", "--form", "jsonl", "--to", "/dev/null"]);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let cluster = Holdfast::start(config, 1, 1).await?;
    let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).during("the clock")?.as_millis() as i64;
    let mut ledger = Ledger {
        client: cluster.client()?,
        rng: fastrand::Rng::with_seed(1),
        rows: 0,
        movements: 0,
        total: config.commands,
        now_ms,
    };
    let (rows, movements, mut all) = (config.growth_rows, config.commands, Vec::new());
    let steps = [
        ("a tenth", rows / 10, movements / 10, &[PLAN, EXPORT][..]),
        ("few movements", rows, movements / 5, &[PLAN]),
        ("full size", rows, movements, &[PLAN, EXPORT]),
    ];
    for (size, rows, movements, commands) in steps {
        ledger.grow(rows, movements).await?;
        let mut of_size = Vec::new();
        for round in 0..config.rounds {
            let mut results = vec![Vec::new(); commands.len()];
            for position in round_order(round, commands.len()) {
                results[position] = run(&cluster, commands[position], size, &ledger).await?;
                print_sample(round, &results[position][0], &results[position][0].samples[0]);
            }
            merge(&mut of_size, results.concat());
        }
        all.extend(of_size);
    }
    let check =
        format!("Holdfast: {} rows were planned, and {} movements exported", ledger.rows, ledger.movements);
    let mut figures = Figures::new(Part::Planning, all, vec![check]);
    for size in ["a tenth", "full size"] {
        figures.compare(&format!("plan, {size}"), &format!("export, {size}"), Some(Goal::AtMost(2.0)));
    }
    figures.compare("plan memory, full size", "plan memory, few movements", Some(Goal::AtMost(1.1)));
    Ok(figures)
}

/// Runs a command, checks that it covered the ledger, and returns its time and its peak memory.
async fn run(
    cluster: &Holdfast,
    (name, arguments): (&str, &[&str]),
    size: &str,
    ledger: &Ledger,
) -> Result<Vec<Series>> {
    let began = Instant::now();
    let child = cluster.command(arguments).stdout(Stdio::piped()).kill_on_drop(true).spawn().during(name)?;
    let (pid, mut peak) = (child.id(), 0);
    let sample = async {
        loop {
            peak = pid.and_then(peak_resident_bytes).unwrap_or(peak);
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let output = tokio::select! {
        output = child.wait_with_output() => output.during(name)?,
        never = sample => never,
    };
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).during(name)?;
    if report["rows"].as_u64() < Some(ledger.rows) && report["exported"].as_u64() < Some(ledger.movements) {
        return fail(format!("{name} is incomplete: {report}"));
    }
    Ok(vec![
        single_value(&format!("{name}, {size}"), "s", began.elapsed().as_secs_f64()),
        single_value(&format!("{name} memory, {size}"), "MiB", peak as f64 / f64::from(1 << 20)),
    ])
}

/// Writes sales, deliveries and counts.
struct Ledger {
    client: Client,
    rng: fastrand::Rng,
    rows: u64,
    movements: u64,
    total: u64,
    now_ms: i64,
}

impl Ledger {
    async fn grow(&mut self, rows: u64, movements: u64) -> Result<()> {
        while self.rows < rows || self.movements < movements {
            let batch = Vec::from_iter(
                (0..BATCH).map(|_| BatchCommand { command: self.next_command(rows), idempotency_key: None }),
            );
            let replies = self.client.batch_as_is(&batch).await.during("filling the ledger")?;
            if let Some(refused) = replies.iter().find(|reply| reply.result.is_err()) {
                return fail(format!("filling the ledger: {refused:?}"));
            }
        }
        Ok(())
    }

    fn next_command(&mut self, rows: u64) -> Command {
        self.movements += 1;
        let is_new = self.rows < rows;
        let row = if is_new { self.rows } else { self.rng.u64(..rows) };
        let store = StoreId::new(format!("S{}", row / ITEMS)).expect("a valid id");
        let item = ItemId::new(format!("ITEM-{}", row % ITEMS)).expect("a valid id");
        if is_new {
            self.rows += 1;
            return Command::CreateSku { store, item, opening: 20 };
        }
        let units = |units| Quantity::new(units).expect("a valid quantity");
        let age_ms = SPAN_MS - SPAN_MS * self.movements.min(self.total) as i64 / self.total as i64;
        let dated = Occurred::At(UtcMillis(self.now_ms - age_ms));
        // Only a hundredth of the rows is counted. Their movements are undated, because the leader must look up a dated count.
        let (is_counted, roll) = (row % 100 == 0, self.rng.u8(..10));
        let kind = match roll {
            0 => FactKind::Receipt(units(12), ReceiptKind::Delivery),
            1 if is_counted => FactKind::Count { counted: 18, as_of_seq: None },
            _ => FactKind::Sale(units(1 + u64::from(roll > 6))),
        };
        Fact::new(store, item, kind, if is_counted { Occurred::Unstated } else { dated }).into_command()
    }
}
