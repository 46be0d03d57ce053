package io.holdfast.stream;

import io.holdfast.internal.Caller;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A list that fetches each page when an iteration reaches it. Each iteration starts from the beginning. */
public final class Pages<T> implements Iterable<T> {
  private final AsyncPages<T> pages;

  public Pages(AsyncPages<T> pages) {
    this.pages = pages;
  }

  /** Fetches the page at an earlier page's {@code next}, or the first page for null. */
  public Page<T> page(String cursor) {
    return Caller.await(pages.page(cursor));
  }

  public Stream<T> stream() {
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
  }

  public List<T> toList() {
    return stream().toList();
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private Page<T> current;
      private Iterator<T> items = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!items.hasNext() && (current == null || current.next() != null)) {
          current = page(current == null ? null : current.next());
          items = current.items().iterator();
        }
        return items.hasNext();
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return items.next();
      }
    };
  }
}
