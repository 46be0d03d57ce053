//! A ledger replay that keeps 24 bytes per stock row, for the audit of a running node.
//!
//! Every movement states its row's balances, so the balances before it can be derived from it. They must match the checksum that
//! the row's previous movement left. Lifetime totals are added up in a linear checksum, which is compared with the state's row at
//! the end. A wrong row passes with a probability of about 2^-32.
//!
//! Rows are addressed by their slots in the live state, which never change. The replay therefore needs neither an index of its own
//! nor a [`Frozen`] state, which would retain the old version of every page that is written meanwhile.

use xxhash_rust::xxh3::xxh3_64;

use super::open_work::OpenWork;
use super::replayed_row::{ReplayedRow, extra_after, extra_changes, may_change_low_stock_level};
use crate::collections::paged::Paged;
use crate::collections::u56::U56;
use crate::tables::rows::Number;
use crate::tables::rows::extras::RowExtra;
use crate::tables::{Row, slots};
use crate::{Audit, Frozen, Inventory, Movement, MovementKind, Record, Seq, Violation};

/// The modulus of the linear checksum: the largest prime below 2^32. A power of two would miss errors in the high bits.
const PRIME: i64 = 4_294_967_291;

/// An arbitrary weight below 2^24 for each term of the linear checksum, so that errors in two terms do not cancel out.
const WEIGHTS: [i64; 8] =
    [0x9e_3779, 0x85_ebcb, 0xc2_b2af, 0x27_d4eb, 0x16_5667, 0xd6_e8ff, 0xa0_761d, 0xe7_037f];

/// The slot of a ledger record's stock row, from [`Inventory::row_slot_of`].
#[derive(Debug, Clone, Copy)]
pub struct RowSlot(Option<slots::RowSlot>);

/// Like [`super::Replay`], in about a sixth of the memory. It needs the slot of each record's row.
pub struct CompactReplay {
    work: OpenWork,
    /// The creation number of the next row. It is correct only if the ledger is untrimmed.
    next_number: Number,
    /// In pages of 4 KiB.
    rows: Paged<RowChecksums, 170, slots::RowSlot>,
}

/// A summary of a [`ReplayedRow`]. The checksums are separate because movements state or change the fields separately.
#[derive(Clone, Copy, Default)]
struct RowChecksums {
    last_seq: U56,
    status: RowStatus,
    balances: u32,
    low_stock_at: u32,
    policy: u32,
    totals: u32,
}

const _: () = assert!(size_of::<RowChecksums>() == 24);

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum RowStatus {
    /// The ledger has not mentioned the row, or has removed it.
    #[default]
    Absent,
    /// The ledger contains the row's creation.
    Active,
    Retired,
    /// The row's creation has been trimmed from the ledger.
    OlderActive,
    OlderRetired,
    /// See [`ReplayedRow::maybe_gone`].
    MaybeGone,
    /// Like `MaybeGone`, without a retained `Retired` movement.
    MaybeStranded,
}

impl Inventory {
    /// Looks up the row of a record that this state has applied, for [`CompactReplay::apply`].
    #[must_use]
    pub fn row_slot_of(&self, record: &Record) -> RowSlot {
        RowSlot(record.movement().and_then(|movement| self.row_slot(&movement.store, &movement.item)))
    }
}

impl CompactReplay {
    /// An empty replay of a ledger that starts at `first`, which is 1 unless the ledger was trimmed.
    #[must_use]
    pub fn starting_at(first: Seq) -> Self {
        Self { work: OpenWork::starting_at(first), next_number: Number::default(), rows: Paged::default() }
    }

    /// The sequence number at which the replay starts.
    #[must_use]
    pub fn first_seq(&self) -> Seq {
        self.work.first
    }

    /// The sequence number of the last applied record, or the number before the first if none has been applied.
    #[must_use]
    pub fn last_seq(&self) -> Seq {
        self.work.last_seq
    }

    /// Applies the next ledger record. It fails if the record is inconsistent with the preceding ones, or the state has never had its row.
    pub fn apply(&mut self, record: &Record, RowSlot(slot): RowSlot) -> Result<(), Violation> {
        let first = self.work.first;
        self.work.apply(record, |movement| {
            let about_row = |detail: String| format!("row {}/{}: {detail}", movement.store, movement.item);
            let slot = slot.ok_or_else(|| about_row("it is missing from the state".to_owned()))?;
            while self.rows.len() <= slot.index() {
                self.rows.push(RowChecksums::default());
            }
            self.rows.get_mut(slot).apply(movement, first, &mut self.next_number).map_err(about_row)?;
            Ok(slot.into())
        })
    }
}

impl RowChecksums {
    /// Rebuilds a temporary row from `movement`, replays the movement on it, and stores the result as checksums again.
    fn apply(&mut self, movement: &Movement, first: Seq, next_number: &mut Number) -> Result<(), String> {
        let is_new = self.status == RowStatus::Absent || movement.kind == MovementKind::Created;
        let mut replayed = if is_new { ReplayedRow::absent((0, 0)) } else { self.row_before(movement)? };
        self.status.restore(&mut replayed);
        replayed.row.last_seq = self.last_seq.get();
        replayed.assume_original(movement);
        let assumed = add_totals(0, &replayed.row, first);
        replayed.apply(movement, first, next_number)?;
        // `replayed` started without a policy and with only the assumed totals, so the rest are those of this movement.
        let ReplayedRow { row, extra, .. } = &replayed;
        let earlier_totals = if is_new { 0 } else { i64::from(self.totals) - i64::from(assumed) };
        *self = Self {
            last_seq: U56::try_from(row.last_seq).map_err(|error| error.to_string())?,
            status: RowStatus::of(&replayed),
            balances: balances_checksum(row, *extra),
            low_stock_at: low_stock_checksum(*extra),
            policy: if is_new || movement.kind == MovementKind::Policy {
                policy_checksum(row)
            } else {
                self.policy
            },
            totals: add_totals(earlier_totals, row, first),
        };
        Ok(())
    }

    /// Derives the row's balances before `movement`, and checks that they are the ones that the previous movement left.
    fn row_before(&self, movement: &Movement) -> Result<ReplayedRow, String> {
        let last_seq = self.last_seq.get();
        if movement.prev_seq.0 != last_seq {
            return Err(format!(
                "it follows movement {} instead of the row's movement {last_seq}",
                movement.prev_seq
            ));
        }
        let mut before = ReplayedRow::before((0, 0), movement).ok_or("its quantity or version is invalid")?;
        let after = extra_after(movement);
        // A movement may not say whether it changed committed or blocked units. Undo each possible change until the checksum matches.
        let undo = |(committed, blocked): (i128, i128)| {
            let committed = u64::try_from(i128::from(after.committed) - committed).ok()?;
            let blocked = u64::try_from(i128::from(after.blocked) - blocked).ok()?;
            Some(RowExtra { committed, blocked, ..after })
        };
        let row = &before.row;
        let extra = extra_changes(movement)
            .filter_map(undo)
            .find(|extra| balances_checksum(row, *extra) == self.balances);
        before.extra = extra.ok_or_else(|| {
            format!(
                "it starts from version {} with {} available and {} reserved, and ends with {} committed and {} blocked, \
                 which does not follow from the row's movement {last_seq}",
                row.version.get(),
                row.available,
                row.reserved,
                after.committed,
                after.blocked
            )
        })?;
        if !may_change_low_stock_level(movement) && low_stock_checksum(after) != self.low_stock_at {
            return Err(format!(
                "its low-stock level {:?} differs from that of the row's movement {last_seq}",
                after.low_stock_at
            ));
        }
        Ok(before)
    }

    /// Whether a row of the state matches these checksums of a ledger from `first`. For an older row, only balances are compared.
    fn matches(&self, row: &Row, extra: RowExtra, first: Seq) -> bool {
        let has_same_balances = || {
            (self.last_seq.get(), self.balances, self.low_stock_at)
                == (row.last_seq, balances_checksum(row, extra), low_stock_checksum(extra))
        };
        match self.status {
            RowStatus::Absent => first > Seq(1) && row.last_seq < first.0,
            RowStatus::OlderActive
            | RowStatus::OlderRetired
            | RowStatus::MaybeGone
            | RowStatus::MaybeStranded => has_same_balances(),
            RowStatus::Active | RowStatus::Retired => {
                has_same_balances()
                    && row.retired == (self.status == RowStatus::Retired)
                    && (self.policy, self.totals) == (policy_checksum(row), add_totals(0, row, first))
            }
        }
    }
}

impl RowStatus {
    fn of(replayed: &ReplayedRow) -> Self {
        match (replayed.whole, replayed.row.retired) {
            _ if replayed.row.removed => Self::Absent,
            (_, true) if replayed.maybe_gone => Self::MaybeGone,
            (_, false) if replayed.maybe_gone => Self::MaybeStranded,
            (true, false) => Self::Active,
            (true, true) => Self::Retired,
            (false, false) => Self::OlderActive,
            (false, true) => Self::OlderRetired,
        }
    }

    /// Sets the flags of `replayed` that this status encodes. It is the inverse of [`Self::of`].
    fn restore(self, replayed: &mut ReplayedRow) {
        replayed.row.removed = self == Self::Absent;
        replayed.row.retired = matches!(self, Self::Retired | Self::OlderRetired | Self::MaybeGone);
        replayed.whole = matches!(self, Self::Active | Self::Retired);
        replayed.maybe_gone = matches!(self, Self::MaybeGone | Self::MaybeStranded);
    }
}

#[expect(clippy::cast_possible_truncation, reason = "keeps 32 bits of the hash on purpose")]
fn checksum<const N: usize>(numbers: [u64; N]) -> u32 {
    xxh3_64(numbers.map(u64::to_le_bytes).as_flattened()) as u32
}

fn balances_checksum(row: &Row, extra: RowExtra) -> u32 {
    checksum([row.available.cast_unsigned(), row.reserved, row.version.get(), extra.committed, extra.blocked])
}

/// The checksum of the low-stock level and of the other row settings that every movement restates.
fn low_stock_checksum(extra: RowExtra) -> u32 {
    checksum([
        u64::from(extra.low_stock_at.is_some()),
        extra.low_stock_at.unwrap_or_default(),
        extra.signal_basis as u64 | u64::from(extra.sale_stopped) << 8,
        extra.planned_buffer,
        extra.ranking_buffer,
    ])
}

fn policy_checksum(row: &Row) -> u32 {
    checksum([row.safety_stock.get(), row.backorder_limit.get()])
}

/// Adds a row's lifetime totals to the linear checksum `sum`, and its creation number unless the ledger is trimmed.
fn add_totals(sum: i64, row: &Row, first: Seq) -> u32 {
    let number = if first == Seq(1) { row.number.get() } else { 0 };
    let unsigned =
        [row.opening, row.received, row.sold, row.transferred_in, row.transferred_out].map(U56::get);
    let terms = unsigned.into_iter().chain([number]).map(u64::cast_signed).chain([row.adjusted, row.counted]);
    let weighted: i64 = terms.zip(WEIGHTS).map(|(term, weight)| term % PRIME * weight).sum();
    u32::try_from((sum + weighted).rem_euclid(PRIME)).expect("the modulus fits 32 bits")
}

impl Frozen {
    /// Like [`Self::audit_from`] from the start of `replay`, which must end at [`Self::last_seq`].
    #[must_use]
    pub fn audit_with_compact(&self, replay: &CompactReplay) -> Audit {
        let audit_rows = |audit: &mut Audit| self.audit_checksummed_rows(audit, replay);
        self.audit_against(replay.first_seq(), &replay.work, |_, slot| Some(slot.into()), audit_rows)
    }

    /// Compares each row of the state with its checksums in `replay`, and reports rows that only the ledger has (invariant 4).
    fn audit_checksummed_rows(&self, audit: &mut Audit, replay: &CompactReplay) {
        let first = replay.first_seq();
        let must_exist = |replayed: &RowChecksums| {
            !matches!(replayed.status, RowStatus::Absent | RowStatus::MaybeGone | RowStatus::MaybeStranded)
        };
        let replayed = replay.rows.iter().copied().chain(std::iter::repeat(RowChecksums::default()));
        for ((slot, row), replayed) in slots::RowSlot::all().zip(self.rows.iter()).zip(replayed) {
            let (extra, name) = (self.extras.get(slot), || self.row_name(row));
            if row.removed && must_exist(&replayed) {
                audit.fault(4, || format!("{} of the ledger is missing from the state", name()));
            }
            let is_same = if row.removed {
                // Stranded blocks outlive their row. The audit of the state compares them with their holds.
                extra == RowExtra { blocked: extra.blocked, ..RowExtra::default() }
            } else {
                replayed.matches(row, extra, first)
            };
            if !is_same {
                audit.fault(4, || format!("{} does not match the ledger", name()));
            }
        }
        let missing =
            replay.rows.iter().skip(self.rows.len()).filter(|replayed| must_exist(replayed)).count();
        if missing > 0 {
            audit.fault(4, || format!("{missing} rows of the ledger are missing from the state"));
        }
    }
}
