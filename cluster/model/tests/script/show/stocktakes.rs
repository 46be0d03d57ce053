//! Formats stocktakes and their lines.

use std::fmt::Write as _;

use holdfast_model::{CountResult, StocktakeLine, StocktakeView};

use super::Show;

impl Show for StocktakeView {
    fn show(&self) -> String {
        let Self { status, store, tallies, counted_items, booked_items, failed_items, .. } = self;
        let mut text = format!("stocktake {store} {status:?}: {tallies} tallies of {counted_items} items");
        if self.uncounted.is_some() {
            let _ = write!(text, ", {booked_items} booked, {failed_items} failed");
        }
        text
    }
}

impl Show for StocktakeLine {
    fn show(&self) -> String {
        let mut text = match self.counted.zip(self.counted_at) {
            Some((counted, at)) => format!("{} counted {counted} at {}", self.item, at.0),
            None => format!("{} uncounted", self.item),
        };
        if let Some((expected, variance)) = self.expected.zip(self.variance) {
            let _ = write!(text, ", expected {expected}, variance {variance:+}");
        }
        if self.moved != 0 {
            let _ = write!(text, ", moved {:+}", self.moved);
        }
        let result = match self.result {
            Some(CountResult::Booked { .. }) => ", booked",
            Some(CountResult::Superseded) => ", superseded",
            Some(CountResult::Failed) => ", failed",
            None if self.held => ", held",
            None => "",
        };
        format!("{text}, on hand {}{result}", self.on_hand)
    }
}
