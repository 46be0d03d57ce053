//! Draws a story: acts that are possible in the simulated shop, mistaken reports, and the voids that leave only the truth standing.

use fastrand::Rng;

use super::shop::Shop;
use super::story::{Act, Catalog, DESTINATION, Flow, Label, SOURCE, Sender, Story, TRANSFERS};

/// The most reports whose arrival is permuted, which gives 720 orders.
const MAX_PERMUTED: usize = 6;

/// A story keeps to one subject, so that its few reports interact.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Subject {
    Order,
    /// An order that is packed and rung up. It has no returns, because a ring-up next to one is an exchange.
    Collection,
    Transfer,
    Block,
    Shelf,
}

struct Author {
    rng: Rng,
    subject: Subject,
    has_merge: bool,
    shop: Shop,
    story: Story,
    /// Each report that is yet to be voided, and the length of its chain of voids.
    to_void: Vec<(usize, usize)>,
}

pub fn write(seed: u64) -> Story {
    use Subject::{Block, Collection, Order, Shelf, Transfer};
    let mut rng = Rng::with_seed(seed);
    let subject =
        [Order, Order, Order, Order, Transfer, Transfer, Block, Shelf, Collection, Collection, Collection]
            [rng.usize(..11)];
    let has_merge = rng.u8(..6) == 0;
    let (opening, catalog) = ([2, 4, 9][rng.usize(..3)], draw_catalog(&mut rng));
    let (length, permuted) = (rng.usize(4..=9), rng.usize(4..=MAX_PERMUTED));
    let story = Story { opening, catalogs: vec![(0, catalog)], ..Story::default() };
    let mut author =
        Author { rng, subject, has_merge, shop: Shop::new(opening, catalog), story, to_void: Vec::new() };
    while author.story.acts.len() + author.to_void.iter().map(|&(_, voids)| voids).sum::<usize>() < length {
        author.step();
    }
    while !author.to_void.is_empty() {
        author.void();
    }
    let Author { story, mut shop, .. } = author;
    if story.has_merge() {
        shop.figures.drop_merged_totals();
    }
    Story {
        prologue: story.prologue.max(story.acts.len().saturating_sub(permuted)),
        truth: shop.figures,
        ..story
    }
}

fn draw_catalog(rng: &mut Rng) -> Catalog {
    Catalog { case: (usize::from(rng.u8(..3) == 0), rng.i64(1..=3)), kit: [rng.i64(1..=2), rng.i64(0..=2)] }
}

impl Author {
    fn one_in(&mut self, times: u8) -> bool {
        self.rng.u8(..times) == 0
    }

    fn step(&mut self) {
        let act = self.draw_act();
        if self.shop.after(0, &act).is_none() {
            return;
        }
        // A void takes back neither a substitution nor the count of a row that has been merged since.
        let can_be_voided =
            matches!(act, Act::Move { .. }) || (matches!(act, Act::Count { .. }) && !self.has_merge);
        if matches!(act, Act::Substitute { .. }) {
            // Staff pack only an order that Holdfast has released to them.
            let release = self.story.acts.iter().position(|it| matches!(it, Act::Pay { .. } | Act::Commit));
            self.story.prologue = release.map_or(0, |report| report + 1);
        }
        let is_mistaken = can_be_voided && self.one_in(4);
        if is_mistaken {
            self.report_mistake(act.clone());
        }
        if !self.to_void.is_empty() && self.one_in(2) {
            self.void();
        }
        if !is_mistaken || !self.one_in(3) {
            let report = self.story.acts.len();
            self.shop = self.shop.after(report, &act).expect("the act is possible");
            if can_be_voided && self.one_in(7) {
                let voids = if self.one_in(5) { 4 } else { 2 };
                self.to_void.push((report, voids));
            }
            self.story.acts.push(act);
        }
        if !self.has_merge && self.subject != Subject::Collection && self.one_in(6) {
            self.change_catalog();
        }
    }

    fn report_mistake(&mut self, mut act: Act) {
        match &mut act {
            Act::Move { store, .. } if self.one_in(4) => *store = 1 - *store,
            Act::Move { goods, .. } if self.one_in(2) => goods[0].1 = self.rng.i64(1..=5),
            Act::Count { units, .. } => *units = self.rng.i64(0..=20),
            _ => {}
        }
        let chains: &[usize] = match self.rng.u8(..10) {
            0 => &[3],
            1 => &[1, 1],
            2 => &[1, 2],
            _ => &[1],
        };
        self.to_void.extend(chains.iter().map(|&voids| (self.story.acts.len(), voids)));
        self.story.acts.push(act);
    }

    fn void(&mut self) {
        let (report, voids) = self.to_void.swap_remove(self.rng.usize(..self.to_void.len()));
        self.to_void.extend((voids > 1).then_some((self.story.acts.len(), voids - 1)));
        let store = self.story.acts[report].store().expect("only events are voided");
        self.story.acts.push(Act::Void { store, report });
    }

    fn change_catalog(&mut self) {
        self.shop.catalog = draw_catalog(&mut self.rng);
        self.story.catalogs.push((self.story.acts.len(), self.shop.catalog));
        // An order is placed when it arrives, so after the change it would be an order for other goods.
        let orders_kit =
            |act: &Act| matches!(act, Act::Place { lines, .. } if lines.iter().any(|it| it.1 == Label::Kit));
        self.story.prologue = self.story.acts.iter().position(orders_kit).map_or(0, |report| report + 1);
    }

    fn draw_act(&mut self) -> Act {
        let (transfer, qty) = (self.rng.usize(..TRANSFERS), self.rng.i64(1..=4));
        let receipt = Flow::Receipt { transfer, by_reference: self.rng.bool() };
        let store = if self.subject == Subject::Shelf { 0 } else { self.rng.usize(..2) };
        match (self.subject, self.rng.u8(..100)) {
            _ if self.has_merge && !self.story.has_merge() && self.one_in(10) => Act::Merge,
            (Subject::Order | Subject::Collection, 0..15) => self.draw_order(),
            (Subject::Order | Subject::Collection, 15..28) => Act::Pay { is_dated: self.one_in(3) },
            (Subject::Order | Subject::Collection, 28..33) => Act::Commit,
            (Subject::Collection, 55..80) => self.draw_move(Flow::RingUp, store),
            (Subject::Collection, 80..96) => Act::Substitute {
                ordered: qty,
                item: usize::from(self.one_in(3)),
                packed: self.rng.i64(1..=3),
            },
            (Subject::Order, 33..65) | (Subject::Collection, 33..55) => self.draw_move(Flow::HandOver, store),
            (Subject::Order, 65..94) => self.draw_move(Flow::Return, store),
            (Subject::Transfer, 0..20) => Act::Ship { transfer: 0, sender: Sender::Supplier, qty },
            (Subject::Transfer, 20..40) => Act::Ship { transfer, sender: Sender::Store, qty },
            (Subject::Transfer, 40..88) | (Subject::Block, 70..92) => self.draw_move(receipt, DESTINATION.0),
            (Subject::Block, 0..25) => Act::Block { qty },
            (Subject::Block, 25..55) => self.draw_move(Flow::Waste { is_blocked: true }, SOURCE.0),
            (Subject::Block, 55..70) => Act::Ship { transfer, sender: Sender::Block, qty },
            _ => match self.rng.u8(..8) {
                0 => self.draw_move(Flow::Waste { is_blocked: false }, store),
                1..4 => self.draw_move(Flow::Sale, store),
                _ => Act::Count {
                    shelf: (store, usize::from(self.one_in(8))),
                    units: self.rng.i64(0..=self.story.opening + 1),
                },
            },
        }
    }

    fn draw_order(&mut self) -> Act {
        let label = if self.one_in(4) { Label::Kit } else { Label::Item(0) };
        let mut lines = vec![(0, label, self.rng.i64(1..=4))];
        match self.rng.u8(..4) {
            0 => {}
            1 => lines.push((0, Label::Item(1), self.rng.i64(1..=2))),
            _ => lines.push((1, label, self.rng.i64(1..=2))),
        }
        Act::Place { lines, is_deferred: !self.one_in(3) }
    }

    fn draw_move(&mut self, flow: Flow, store: usize) -> Act {
        let label = match self.rng.u8(..8) {
            0 | 1 => Label::Kit,
            2 | 3 => Label::Case,
            draw => Label::Item(usize::from(draw == 4)),
        };
        let mut goods = vec![(label, self.rng.i64(1..=3))];
        if flow == Flow::HandOver && self.one_in(4) {
            goods.push((Label::Item(1), 1));
        }
        Act::Move { flow, store, goods }
    }
}
