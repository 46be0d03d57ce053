package io.holdfast.stream;

import io.holdfast.model.LedgerRecord;

/** A ledger record or, if {@code record} is null, a bookmark. Subscribe after {@code cursor} to resume. */
public record FeedEvent(String cursor, LedgerRecord record) {}
