//! Turns drawn commands into the requests of clients: with keys, actors, scopes, batches and late retries.
//!
//! Each seed leaves out most kinds of command (swarm testing), so that the others meet often enough to form long chains.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use fastrand::Rng;
use holdfast_model::{
    Command, History, Key, Record, Request, Seq, StoreId, VERSION_10, fingerprint, share_scopes,
};

use super::draw::{Draw, Habits, RefundKeys, read, utc_now};
use super::kind::{Family, Kind};

/// The seeded source of requests. Its methods take the current state, and the ledger from record 1 on.
pub struct Generator {
    pub rng: Rng,
    /// The stream from which lots are drawn, in one seed of three.
    lots_rng: Option<Rng>,
    habits: Habits,
    excluded: &'static [Kind],
    /// Each enabled kind, repeated according to its weight.
    deck: Vec<Kind>,
    sent: Vec<Vec<Request>>,
    /// The rest of the current story, which other commands interrupt.
    story: VecDeque<Command>,
    /// The kinds that follow the story. Their commands are drawn from the state that it has led to.
    sequel: Vec<Kind>,
    refund_keys: RefundKeys,
}

pub fn keyless(command: Command) -> Request {
    Request { command, key: None, actor: None }
}

impl Generator {
    /// A generator that never draws the `excluded` kinds.
    pub fn new(seed: u64, excluded: &'static [Kind]) -> Self {
        let mut rng = Rng::with_seed(seed);
        let habits = Habits::new(&mut rng);
        let mut lots_rng = Rng::with_seed(!seed);
        let mut generator = Self {
            rng,
            lots_rng: (lots_rng.u8(..3) == 0).then_some(lots_rng),
            habits,
            excluded,
            deck: Vec::new(),
            sent: Vec::new(),
            story: VecDeque::new(),
            sequel: Vec::new(),
            refund_keys: RefundKeys::default(),
        };
        generator.change_mix();
        generator
    }

    /// Chooses anew which kinds are drawn, and how often.
    pub fn change_mix(&mut self) {
        self.deck.clear();
        while self.deck.len() < 16 {
            let mut families = BTreeMap::new();
            for &kind in Kind::ALL.iter().filter(|kind| !self.excluded.contains(kind)) {
                let (family, weight) = kind.share();
                let percent = match family {
                    Family::Corrections => 60,
                    Family::Rows | Family::Holds | Family::Transfers | Family::Orders => 30,
                    Family::Catalog | Family::Trading | Family::Stocktakes | Family::Cluster => 15,
                    Family::Registry => 10,
                    Family::Lots => continue,
                };
                if *families.entry(family).or_insert_with(|| self.rng.u8(..100) < percent) {
                    self.deck.extend(std::iter::repeat_n(kind, weight * self.rng.usize(..4)));
                }
            }
        }
    }

    /// Gives `kinds` half of the draws until the mix changes.
    pub fn favour(&mut self, kinds: &[Kind]) {
        self.deck.extend(kinds.iter().cycle().take(self.deck.len()));
    }

    /// Returns true with a probability of one in `times`.
    pub fn chance(&mut self, times: u32) -> bool {
        self.rng.u32(..times) == 0
    }

    fn draw<'a>(&'a mut self, state: &'a History<'a>, ledger: &'a [Record]) -> Draw<'a> {
        Draw { rng: &mut self.rng, habits: &self.habits, refund_keys: &mut self.refund_keys, state, ledger }
    }

    /// The requests that create the first rows, groups and catalog entries.
    pub fn opening(&mut self, state: &History<'_>) -> Vec<Request> {
        let commands = self.draw(state, &[]).opening();
        commands.into_iter().filter(|command| self.may_send(command, state)).map(keyless).collect()
    }

    fn may_send(&self, command: &Command, state: &History<'_>) -> bool {
        command.needed_model_version() <= state.model_version() && !self.excluded.contains(&Kind::of(command))
    }

    /// What one client sends next: a request, a batch, an atomic batch, or one of these again.
    pub fn submission(&mut self, state: &History<'_>, ledger: &[Record]) -> Vec<Request> {
        if self.chance(16)
            && let Some(mut requests) = self.rng.choice(&self.sent).cloned()
        {
            requests.iter_mut().for_each(|request| attach_lookups(&mut request.command, state, ledger));
            return requests;
        }
        let size = if self.chance(4) { self.rng.usize(2..5) } else { 1 };
        let mut requests: Vec<Request> = (0..size).map(|_| self.request(state, ledger)).collect();
        if self.chance(16) {
            let stores: Arc<[StoreId]> = self.draw(state, ledger).stores().into();
            let actor = requests[0].actor.clone();
            for request in &mut requests {
                request.command.restrict_to_stores(&stores);
                request.actor.clone_from(&actor);
            }
            share_scopes(&mut requests);
        }
        let marker = Command::Atomic { commands: size as u32 };
        let can_be_atomic = requests.iter().all(|request| request.command.can_be_atomic());
        if size > 1 && can_be_atomic && self.rng.bool() {
            let key = self.rng.bool().then(|| Key { id: self.rng.u128(..), fingerprint: self.rng.u64(..) });
            requests.insert(0, Request { key, ..keyless(marker) });
        }
        self.sent.push(requests.clone());
        requests
    }

    /// One new request, with the guards and the ledger look-ups that the leader would add.
    pub fn request(&mut self, state: &History<'_>, ledger: &[Record]) -> Request {
        let mut command = self.command_with_lots(state, ledger);
        let is_from_leader =
            matches!(Kind::of(&command), Kind::BookStocktake | Kind::FinishStocktake | Kind::TrimArchive);
        let has_key = !is_from_leader && command.properties().idempotent == self.chance(4);
        let id = if self.chance(16) { 1 } else { self.rng.u128(..) };
        let key = has_key.then(|| Key { id, fingerprint: fingerprint(&command) });
        let mut draw = self.draw(state, ledger);
        draw.add_guards(&mut command);
        attach_lookups(&mut command, state, ledger);
        Request { command, key, actor: draw.maybe(3, |draw| draw.name("user", 2)) }
    }

    fn begin(&mut self, story: Vec<Command>, state: &History<'_>) {
        self.story = story.into_iter().filter(|command| self.may_send(command, state)).collect();
    }

    fn command_with_lots(&mut self, state: &History<'_>, ledger: &[Record]) -> Command {
        let Some(mut rng) =
            self.lots_rng.as_mut().filter(|_| state.model_version() > VERSION_10).map(Rng::fork)
        else {
            return self.command(state, ledger);
        };
        let own =
            (rng.u8(..6) == 0).then(|| Draw { rng: &mut rng, ..self.draw(state, ledger) }.lot_command());
        let command =
            own.filter(|own| self.may_send(own, state)).unwrap_or_else(|| self.command(state, ledger));
        Draw { rng: &mut rng, ..self.draw(state, ledger) }.with_lots(command)
    }

    fn command(&mut self, state: &History<'_>, ledger: &[Record]) -> Command {
        if self.story.is_empty() && self.sequel.is_empty() && self.chance(8) {
            let (story, sequel) = self.draw(state, ledger).story_and_sequel();
            self.sequel = sequel;
            self.begin(story, state);
        }
        if !self.story.is_empty()
            && !self.chance(4)
            && let Some(command) = self.story.pop_front()
        {
            return command;
        }
        loop {
            for _ in 0..self.deck.len() {
                let next = if self.story.is_empty() && !self.chance(6) { self.sequel.pop() } else { None };
                let kind = next.unwrap_or_else(|| self.deck[self.rng.usize(..self.deck.len())]);
                // Single draws seldom meet all the conditions of a move.
                if kind == Kind::Reroute && self.story.is_empty() {
                    let story = self.draw(state, ledger).short_pick_story();
                    self.begin(story, state);
                }
                let command = self.draw(state, ledger).command(kind);
                if self.may_send(&command, state) {
                    return command;
                }
            }
            // The state may support none of the enabled kinds.
            self.change_mix();
        }
    }
}

/// Attaches what the leader reads from the ledger for a late count, a reversal or a void.
pub fn attach_lookups(command: &mut Command, state: &History<'_>, ledger: &[Record]) {
    let read = |seq: Seq| read(ledger, seq);
    if let Some(query) = state.count_query(command, utc_now(state)) {
        command.attach_lookup(query.run(read).expect("a look-up reads only committed records"));
    }
    if let Some(query) = state.reversal_query(command) {
        let originals = query.run(read, |movement| state.row_head(movement));
        command.attach_originals(originals.expect("a look-up reads only committed records"));
    }
}
