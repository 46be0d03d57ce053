//! Request bodies that adjust a stock row or change its policy, and their conversion into commands.

use holdfast_model::{
    Command, CommandOptions, ItemId, LotCode, Reason, Reference, RunId, SignalBasis, StoreId,
};

use crate::lots::{Date, NamedLots};
use crate::wire::macros::open_requests;
use crate::wire::parameters::{dated, present};
use crate::wire::time::Timestamp;

open_requests! {
    /// Adjusts a row's available stock.
    #[cfg_attr(feature = "openapi", schemars(rename = "Adjust"))]
    Adjustment {
        /// The number of units to add, or to remove if negative. It must not be 0.
        #[cfg_attr(feature = "openapi", schemars(range(min = -crate::openapi::MAX_DELTA, max = crate::openapi::MAX_DELTA), extend("not" = {"const": 0})))]
        delta: i64,
        /// A free-text reason.
        reason: Reason,
        ;
        /// An external reference, such as a document number.
        reference?: Option<Reference>,
        /// If given, the request is refused unless the row is at this version.
        expected_version?: Option<u64>,
        /// Whether the units went back to their supplier, which is no loss. `delta` must be negative. The reason is recorded after
        /// `supplier return: `, up to its usual length.
        to_supplier?: bool,
        /// When the goods were lost or found, in RFC 3339. With it, the available quantity may fall below zero.
        occurred_at?: Option<Timestamp>,
        /// The import that this request belongs to. A retry may name another.
        run_id?: Option<RunId>,
        /// The goods' lot.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
    }

    /// Changes a row's policy. An absent member stays unchanged.
    #[cfg_attr(feature = "openapi", schemars(rename = "Policy"))]
    RowPolicy {
        ;
        /// The number of units that holds may not reserve.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        safety_stock?: Option<u64>,
        /// The number of units that may be sold before they are in stock.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        backorder_limit?: Option<u64>,
        /// The sellable quantity at or below which the row is low on stock. Null removes the level.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        low_stock_at: Option<Option<u64>>,
        /// If set, the request is refused unless the row has this version.
        expected_version?: Option<u64>,
        /// What signals and the low-stock list follow: `SELLABLE` (the default), or `SHELF`, which leaves out the backorder limit.
        signal_basis?: Option<SignalBasis>,
        /// Sets the safety stock to this or to the last `safetyStock` that was set, whichever is larger. It is for planning jobs.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        planned_safety_stock?: Option<u64>,
        /// The units, including the safety stock, that sourcing treats as doubtful when it ranks stores. It changes nothing that is
        /// sellable.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        ranking_buffer?: Option<u64>,
    }
}

impl Adjustment {
    /// Returns the body unless its members contradict each other.
    ///
    /// # Errors
    /// If a return to the supplier would add units.
    pub fn checked(self) -> Result<Self, String> {
        if self.to_supplier && self.delta > 0 {
            return Err(format!(
                "toSupplier takes units away, so delta must be negative, got {}",
                self.delta
            ));
        }
        Ok(self)
    }

    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on);
        let Self { delta, reason, reference, expected_version, to_supplier, occurred_at, run_id, .. } = self;
        let reason =
            if to_supplier { crate::wire::parameters::supplier_return(Some(&reason)) } else { reason };
        lots.add_to(
            Command::Adjust { store, item, delta, reason, reference, expected_version }
                .with_options(dated(occurred_at)),
        )
        .with_tagged(|tagged| tagged.run = run_id)
    }
}

impl RowPolicy {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { safety_stock, backorder_limit, low_stock_at, expected_version, .. } = self;
        let mut options = CommandOptions::default();
        (options.signal_basis, options.planned_safety_stock) = (self.signal_basis, self.planned_safety_stock);
        options.tagged.ranking_buffer = self.ranking_buffer;
        let command = match low_stock_at {
            None => Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version },
            Some(low_stock_at) => Command::SetLowStock {
                store,
                item,
                low_stock_at,
                safety_stock,
                backorder_limit,
                expected_version,
            },
        };
        command.with_options(options)
    }
}
