package io.holdfast;

import io.holdfast.model.CatalogItem;
import io.holdfast.model.LabelLot;

/**
 * The item that a barcode belongs to. One scan stands for {@code qty} of its units. {@code label} is null unless the code is a GS1 label
 * with a lot or a date, and has a status if that lot must not be sold.
 */
public record CodeMatch(CatalogItem item, long qty, LabelLot label) {}
