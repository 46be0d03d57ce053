//! A copy-on-write vector, whose pages are shared with snapshots. A page is copied on its first write after a snapshot.
//!
//! The tables store their records in it, directly or through a slab, so that freezing the state is cheap.

use std::marker::PhantomData;
use std::sync::Arc;

use super::slot::Slot;

/// The number of pages in a group. A snapshot blocks `apply` only to increment each group's reference count, which takes a fraction
/// of a millisecond with millions of rows. The first write to a group then increments the counts of its pages, which takes
/// microseconds.
const GROUP: usize = 32;

type Page<T, const PAGE: usize> = Arc<[T; PAGE]>;

/// A copy-on-write vector, stored in pages of `PAGE` elements that are shared with snapshots. Pages are small because, in a large
/// table, nearly every write after a snapshot copies a page. The default fits the hold table: 34 records of 120 bytes, plus the
/// reference counts, are exactly 4 KiB, which no allocator rounds up.
#[derive(Debug, Clone)]
pub struct Paged<T, const PAGE: usize = 34, S = u32> {
    /// Full groups of full pages.
    groups: Vec<Arc<[Page<T, PAGE>; GROUP]>>,
    /// Full pages that do not yet fill a group.
    pages: Vec<Page<T, PAGE>>,
    /// Elements that do not yet fill a page.
    rest: Vec<T>,
    slot: PhantomData<S>,
}

impl<T, const PAGE: usize, S> Default for Paged<T, PAGE, S> {
    fn default() -> Self {
        Self { groups: Vec::new(), pages: Vec::new(), rest: Vec::new(), slot: PhantomData }
    }
}

impl<T: Clone, const PAGE: usize, S: Slot> Paged<T, PAGE, S> {
    pub fn len(&self) -> usize {
        (self.groups.len() * GROUP + self.pages.len()) * PAGE + self.rest.len()
    }

    pub fn get(&self, ix: S) -> &T {
        let ix: u32 = ix.into();
        let (page, place) = (ix as usize / PAGE, ix as usize % PAGE);
        match self.groups.get(page / GROUP) {
            Some(group) => &group[page % GROUP][place],
            None => self.pages.get(page % GROUP).map_or_else(|| &self.rest[place], |page| &page[place]),
        }
    }

    /// The element at `ix`. Its page is copied first if a snapshot shares it.
    pub fn get_mut(&mut self, ix: S) -> &mut T {
        let ix: u32 = ix.into();
        let (page, place) = (ix as usize / PAGE, ix as usize % PAGE);
        let page = match self.groups.get_mut(page / GROUP) {
            Some(group) => &mut Arc::make_mut(group)[page % GROUP],
            None if page % GROUP < self.pages.len() => &mut self.pages[page % GROUP],
            None => return &mut self.rest[place],
        };
        &mut Arc::make_mut(page)[place]
    }

    /// Appends an element and returns its index, which must fit in 32 bits.
    pub fn push(&mut self, value: T) -> S {
        let ix = u32::try_from(self.len()).expect("fewer than 2^32 elements");
        self.rest.push(value);
        if self.rest.len() == PAGE {
            self.pages.push(shared(&mut self.rest));
        }
        if self.pages.len() == GROUP {
            self.groups.push(shared(&mut self.pages));
        }
        ix.into()
    }

    /// Appends defaults up to `len` elements. Whole groups share one blank page until they are written, so a large step is cheap.
    pub fn grow_to(&mut self, len: usize)
    where
        T: Default,
    {
        let mut blank: Option<Arc<[Page<T, PAGE>; GROUP]>> = None;
        while self.len() < len {
            if self.pages.is_empty() && self.rest.is_empty() && len - self.len() >= GROUP * PAGE {
                let group = blank.get_or_insert_with(|| {
                    let page: Page<T, PAGE> = Arc::new(std::array::from_fn(|_| T::default()));
                    Arc::new(std::array::from_fn(|_| page.clone()))
                });
                self.groups.push(group.clone());
            } else {
                self.push(T::default());
            }
        }
    }

    /// Removes the last element. Snapshots that share its page keep it.
    pub fn pop(&mut self) -> Option<T> {
        if self.rest.is_empty() {
            if self.pages.is_empty() {
                self.pages = self.groups.pop()?.to_vec();
            }
            self.rest.extend_from_slice(&*self.pages.pop()?);
        }
        self.rest.pop()
    }

    /// The elements. Each group of pages is released once it has been passed, so that the state need not copy them any more.
    pub fn drain(self) -> impl Iterator<Item = T> {
        let pages = self.groups.into_iter().flat_map(|group| group.to_vec()).chain(self.pages);
        pages.flat_map(|page| page.to_vec()).chain(self.rest)
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        let pages = self.groups.iter().flat_map(|group| group.iter()).chain(&self.pages);
        pages.flat_map(|page| page.iter()).chain(&self.rest)
    }
}

/// Moves the contents of `all`, which must be exactly `N` elements, into a shared array.
fn shared<T, const N: usize>(all: &mut Vec<T>) -> Arc<[T; N]> {
    // A bulk move is several times faster than moving the elements one by one.
    let taken: Arc<[T]> = std::mem::replace(all, Vec::with_capacity(N)).into();
    taken.try_into().unwrap_or_else(|_| unreachable!("the vector has exactly N elements"))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Enough elements to fill several groups, some further pages and a partial page.
    const MANY: u32 = 3000;

    #[test]
    fn a_copy_does_not_see_later_writes() {
        let mut live: Paged<u32> = Paged::default();
        for number in 0..MANY {
            assert_eq!((live.len(), live.push(number)), (number as usize, number));
        }
        assert!(live.groups.len() > 1 && !live.pages.is_empty() && !live.rest.is_empty());
        let frozen = live.clone();
        let written = |number: u32| if number.is_multiple_of(5) { MANY + number } else { number };
        for number in 0..MANY {
            *live.get_mut(number) = written(number);
        }
        live.push(0);
        assert!(frozen.iter().copied().eq(0..MANY));
        assert!(live.iter().copied().eq((0..MANY).map(written).chain([0])));
        assert!(
            (0..MANY).all(|number| (*live.get(number), *frozen.get(number)) == (written(number), number))
        );
    }

    #[test]
    fn popping_crosses_pages_and_groups_and_leaves_a_copy_intact() {
        let mut live: Paged<u32> = Paged::default();
        (0..MANY).for_each(|number| _ = live.push(number));
        let frozen = live.clone();
        for number in (0..MANY).rev() {
            assert_eq!((live.pop(), live.len()), (Some(number), number as usize));
            assert_eq!(live.push(MANY), number);
            assert_eq!((*live.get(number), live.pop()), (MANY, Some(MANY)));
            assert!(number == 0 || *live.get(number - 1) == number - 1);
        }
        assert_eq!(live.pop(), None);
        assert!(frozen.iter().copied().eq(0..MANY));
    }
}
