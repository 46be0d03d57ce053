// Presents a paginated route as an iterator. A page is fetched only when its first record is needed.
import { ProtocolError } from "./errors.js";

/** The records of all pages. Each loop starts again at the first page. */
export class Paginated<Item, Page extends { next?: string | number | null }> implements AsyncIterable<Item> {
  readonly #fetchPage: (position: NonNullable<Page["next"]> | undefined) => Promise<Page>;
  readonly #itemsOf: (page: Page) => Item[];

  constructor(
    fetchPage: (position: NonNullable<Page["next"]> | undefined) => Promise<Page>,
    itemsOf: (page: Page) => Item[],
  ) {
    this.#fetchPage = fetchPage;
    this.#itemsOf = itemsOf;
  }

  /** The responses themselves, with `next` and fields such as `total`. A page may be empty and still have a `next`. */
  async *pages(): AsyncGenerator<Page, void, undefined> {
    let position: NonNullable<Page["next"]> | undefined;
    do {
      const page = await this.#fetchPage(position);
      const next = page.next ?? undefined;
      if (next !== undefined && next === position) throw new ProtocolError(`the page at ${next} points to itself`, 200);
      position = next;
      yield page;
    } while (position !== undefined);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Item, void, undefined> {
    for await (const page of this.pages()) yield* this.#itemsOf(page);
  }

  async toArray(): Promise<Item[]> {
    const items: Item[] = [];
    for await (const item of this) items.push(item);
    return items;
  }
}
