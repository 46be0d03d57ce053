package io.holdfast;

import io.holdfast.model.CatalogItem;

/** The item that a barcode belongs to. One scan stands for {@code qty} of its units. */
public record CodeMatch(CatalogItem item, long qty) {}
