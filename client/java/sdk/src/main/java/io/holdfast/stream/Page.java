package io.holdfast.stream;

import java.util.List;

/** One response of a list. {@code next} is null on the last page. A filtered page can be empty although more follow. */
public record Page<T>(List<T> items, String next) {}
