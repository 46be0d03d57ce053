//! Every message about a file. A function's name is the message's code, and its arguments are the parameters.
//!
//! Codes and parameter names are part of `-o json`, so they only grow. The back office has a translation of each. A `detail` is an
//! English text from a lower layer, and a `flag` is what a person would add to the command.

use serde_json::{Map, json};

use super::{Message, Param};

macro_rules! messages {
    ($($code:ident($($param:ident),*) = $text:literal;)*) => {
        $(
            #[doc = concat!("`", $text, "`")]
            #[allow(clippy::needless_pass_by_value, reason = "most arguments are built for the call")]
            #[allow(clippy::useless_format, reason = "some sentences have no parameter")]
            pub fn $code($($param: impl Param),*) -> Message {
                let params = Map::from_iter([$((stringify!($param).to_owned(), json!($param))),*]);
                Message { code: stringify!($code), params: Box::new(params), text: format!($text) }
            }
        )*

        /// Each code, with the names of its parameters.
        #[cfg(test)]
        pub(crate) const ALL: &[(&str, &[&str])] = &[$((stringify!($code), &[$(stringify!($param)),*])),*];
    };
}

messages! {
    // The file as a whole is refused.
    unreadable_file(detail) = "{detail}";
    invalid_option(detail) = "{detail}";
    missing_column(field, usual, columns, flag) = "the header has no column {usual}; its columns are {columns}. Name one with --column {field}=HEADER";
    missing_store(usual, columns, flag) = "the header has no column {usual}; its columns are {columns}. Give the store with --store, or name its column with --column store=HEADER";
    missing_list_column(field, flag) = "the header has no column {field}; pass --{field}, or name one with --column {field}=HEADER";
    single_column(column, separator, argument) = "the header is the single column {column}; if {separator} separates the fields, pass --separator {argument}";
    unknown_column(column, field, columns) = "the header has no column {column}, which --column names for {field}; its columns are {columns}";
    repeated_column(column) = "the header has the column {column} twice; remove or rename one";
    competing_twins(column, first, second) = "the header has the column {column} twice, as columns {first} and {second}; remove or rename one";
    competing_columns(field, columns, flag) = "the columns {columns} could each be the {field}; choose one with --column {field}=HEADER";
    second_header(line) = "line {line} is a second header with another column order; split the file there";
    catalog_only_possible() = "To import only names, barcodes and kits, pass --catalog-only";
    shopify_inventory_needed() = "A Shopify shop with several locations has its quantities in the inventory export";
    prestashop_store_needed(flag) = "a PrestaShop export does not say where its stock is. Give the store with --store";
    store_columns_possible(columns, suggestion) = "If the columns {columns} are stores, pass {suggestion}";
    one_unit_possible() = "If each line is one unit, pass --one-unit-per-line";
    unknown_location(location, columns) = "--location {location} is not one of the columns {columns}";
    locations_unlike_stock(columns) = "the file has one column per location, but the values in {columns} do not look like stock; remove every column that is not a location, or name each location with --location";
    store_is_no_location(store, columns) = "the file has one column per location, and --store {store} does not select one of them: {columns}. Pass the name of a location, or add --column quantity=HEADER to import that column into this store";
    doubtful_locations(columns) = "columns were added to this export, so these may not be locations, and no store has their names: {columns}. Name each location to import with --location NAME";
    unread_cases(column) = "the column {column} is not read, so cases would be lost or counted as single units; if one column has the whole quantity, name it with --column quantity=HEADER";
    mixed_units(item, first, earlier, second, line) = "{item} is stated in {first} on line {earlier} and in {second} on line {line}; state each item in one unit, or pass --column unit= if the quantities are in one already";
    counted_in_packs(line, unit) = "line {line} is counted in {unit}, but its item has no unit in the catalog; if each is one unit of the item, confirm the column with --column quantity=HEADER";
    sales_log(evidence, path) = "this looks like a sales log and not like stock, because {evidence}, so nothing was imported. To plan from past sales, run holdfast plan safety-stock --sales {path} (with the same --store and --column, if any). To book sales, use holdfast sku sale or holdfast batch, or let holdfast-agent read the till's files. If the quantities are stock, pass --as-stock";
    goods_document(evidence, path, kind) = "this looks like an order or a delivery note and not like stock, because it has {evidence}, so nothing was imported. To expect these goods, run holdfast transfer import {path} --as {kind}. If the quantities are stock, pass --as-stock";
    ledger_export() = "this is an export of the ledger, not a sales log; a plan reads the ledger without --sales";
    unknown_filter_column(column, columns) = "the header has no column {column}, which --only names; its columns are {columns}";
    filter_selects_nothing(column, values) = "no line passes --only; the column {column} has values such as {values}";
    no_variant_columns(columns) = "--split-variants needs a column such as Size or Colour; the columns are {columns}";

    // A column would change the result, and is neither used nor dismissed.
    replaced_stores(column, values, flag) = "the column {column} names several stores, such as {values}. If they are stores, omit --store to keep them apart, or select one with --only. If they are bins or shelves of one store, add --column store= to put every row in it";
    unchecked_stores(column, flag) = "the column {column} may name several stores. If they are stores, omit --store to keep them apart. If they are bins or shelves of one store, add --column store= to put every row in it";
    unused_stores(column, values, flag, other) = "the column {column} names several stores, such as {values}, but is not read. Read it with --column store=HEADER in place of --store, or select one store with {flag}. If all lines are of one store, pass {other}";
    unused_states(column, values, flag, other) = "the column {column} sets some lines apart, as {values}, but is not read. Select the lines that count with {flag}, which may be repeated. If all of them count, pass {other}";
    unused_variants(column, item, values, flag, other) = "the column {column} tells apart goods that have one ID, such as {values} of {item}. Make an item of each with {flag}, or identify them by another column, such as a barcode, with --column item=HEADER. If they are one item, pass {other}";
    unused_dates(column, item, values, flag, other) = "the column {column} states {item} for several dates, such as {values}. Select one with {flag}. If the lines are to be added up, pass {other}";
    earlier_date(column, date, flag, other) = "the column {column} dates the quantities {date}, so taking them as of now would undo the trade since. Pass their time as {flag}. If the date means something else, pass {other}";
    expired_lot(line, item, date, column, flag, other) = "line {line} is the first with an expired lot: {item}, dated {date} in {column}. The cluster keeps such lots off sale only from model version 11 on, so finish its upgrade, which {flag} shows. If the column means something else, pass {other}";
    unread_new_count(line, column, read, other) = "line {line}: the column {column} has a count that differs from the quantity. Load a count of the shelves with holdfast stocktake tally, or import that column with {read}. To import the quantity all the same, pass {other}";
    units_without_store(column, other) = "the column {column} has units that are not for sale, but does not say in which store. Add the store to its name, or export a line for each store. To put those units on sale, pass {other}";
    possible_subtotal(line) = "line {line} may be the total of the lines next to it. If so, delete it and all like it from the file. If it is stock, pass --raw";
    dash_for_stock(line, item, flag) = "line {line} has a dash for the quantity of {item}, which has stock here. If the file does not count that item, delete the line or leave it out with --only. If a dash means that there is none, pass {flag}";
    export_without_baseline(flag) = "this export has no baseline column, so applying every quantity would undo the trade since the export. Export again and repeat the edits, or pass the export's time as {flag}";

    // A line is rejected, or one of its values is left out.
    malformed_line(detail) = "{detail}";
    invalid_id(detail) = "{detail}";
    invalid_value(detail) = "{detail}";
    refused(code, detail) = "{code}: {detail}";
    missing_cell(column) = "{column} is missing";
    uncalculated_cell(column, detail) = "{column} {detail}";
    not_an_id(column, value, detail) = "{column} {value} {detail}";
    rounded_id(column, value) = "{column} {value} is a barcode or number that a spreadsheet rounded; export the column as text, or pass --raw if this is the ID";
    placeholder_id(column, value, detail) = "{column} {value} {detail}; correct the line, or pass --raw if this is the ID";
    altered_id(column, value) = "{column} {value} looks like an ID that became a decimal number or a date, or has an invisible character; correct it, or pass --raw if this is the ID";
    parent_stock() = "the variations share this product's stock, which no row can hold; give each its own in the shop, or select the other types of products with --only";
    unbalanced_export() = "onHand is not available plus reserved; say which one you edited, with --column quantity=onHand or --column quantity=available";
    not_whole(column, value) = "{column} {value} is not a whole number";
    not_whole_with_mark(column, value, mark) = "{column} {value} is not a whole number with --decimal-mark {mark}";
    not_decimal(column, value, decimals) = "{column} {value} is not a number with at most {decimals} decimals";
    fraction(column, value) = "{column} {value} has a fraction, but is counted in whole units; give a weighed item its unit with holdfast catalog put --unit";
    too_large(column, value) = "{column} {value} is too large";
    rounded_number(column, value) = "{column} {value} was rounded by a spreadsheet; write all its digits";
    ambiguous_number(column, value) = "{column} {value} is ambiguous; pass --decimal-mark point if 1,200 means 1200, or --decimal-mark comma if 1.200 does";
    not_an_amount(column, value, detail) = "{column} {value} {detail}";
    negative(column, value) = "{column} must not be negative, got {value}";
    not_a_flag(column, value) = "{column} must be true or false, got {value}";
    not_a_time(column, value) = "{column} {value} is not a time such as 2026-11-24, 2026-11-24 09:00 or 2026-11-24T09:00:00+01:00";
    ambiguous_date(column, value) = "the file does not show whether {value} in {column} has the day or the month first; pass --date-order";
    not_an_expiry_date(column, value) = "{column} {value} is not an expiry date such as 31/01/2027, 2027-01-31 or 01/2027; if the column means something else, pass --column expiresOn=";
    not_a_state(column, value) = "{column} {value} is not OPEN, PAUSED or CLOSED; if the column means something else, pass --column tradingState=";
    unit_missing(item, unit) = "the line is in {unit}, but {item} has no unit and is counted in whole numbers. Preview the conversion of its stock to {unit} with --adopt-units --dry-run. If it is sold only in pieces, pass --column unit=";
    unit_not_adopted(item, detail) = "{item} cannot get the unit of its line, because {detail}. If it is sold only in pieces, pass --column unit=";
    unknown_case_size(unit, item) = "the line is in {unit}, and nothing says how many pieces of {item} that is; add a column such as Case qty. If the item is sold whole in such packages, pass --column unit=";
    barcode_of_other_item(item, owner, merge) = "{item} has the barcode of {owner}, so the same goods would be on sale twice. If it is a new ID for {owner}, preview their merge with {merge}, run that without --dry-run, and import again. Otherwise correct the barcode, or pass --column barcode=";
    variant_of_stocked_item(item, whole) = "{item} would be on sale beside {whole}, which has stock without sizes or colours. If the file has all of that stock, add a line with 0 for {whole} and no size, and pass --mode set";
    unit_mismatch(stated, unit, item) = "the quantity is in {stated}, which does not convert to {unit}, the unit of {item}";
    duplicate_row(earlier) = "duplicate of the row on line {earlier}; delete the wrong line, or pass --sum-duplicates if each has a part of the stock";
    duplicate_store(earlier) = "duplicate of the store on line {earlier}";
    duplicate_transfer(earlier) = "duplicate of line {earlier}; state an item once for each document and pair of stores, or pass --drop-duplicates for identical lines, or --sum-duplicates to add them up";
    alias_and_target(second, first, earlier, item) = "{second} and {first} on line {earlier} are one item since a merge, so neither was counted; remove the alias, and state all of the stock under {item}";
    conflicting_settings(earlier) = "the policy or the retired flag differs from that on line {earlier}";
    beyond_limit(limit) = "a quantity must not exceed {limit}";
    sum_beyond_limit(earlier, limit) = "the sum with the row on line {earlier} exceeds {limit}";
    unknown_store(store, detail) = "{detail}";
    look_alike_store(store, existing) = "the store {store} differs from {existing} only in case, accents or spaces; write each store in one way, or give a new one a distinct ID";
    store_name_as_id(store, existing) = "{store} is the name of the store {existing}; write its ID instead. If it is another store, create it first with holdfast store put";
    loose_or_total(column) = "{column} may be all units or only the loose ones. If it has all, name it with --column quantity=HEADER; otherwise rename it to Loose units";
    look_alike_item(item, known) = "{item} is new, and looks like another way to write {known}; correct the ID, or pass --raw if it is another item";
    no_row(item) = "the store has no row of {item}, and the catalog has no entry; check the ID, or state a quantity";
    created_concurrently() = "another client created the row during the import, and this line's policy, retired flag or negative balance was applied to it; check the row";
    corrupt_baseline(column) = "{column} is not as it was exported; restore it, or clear the cell if you have added the line";
    foreign_baseline() = "the line has the baseline of another item, as after sorting only some columns; export again, or clear the baseline if you have added the line";
    outdated_export(item) = "{item} has been merged or has got another unit since the export; export again, and repeat the edit";
    partly_delivered(column, value) = "{column} is {value}, so another quantity may be on its way; name the column of that quantity with --column quantity=HEADER";
    lost_zeros(item, known) = "{item} is new, and looks like {known} without its leading zeros; save the column as text, or pass --raw if it is another item";
    derived_cell_edited(column) = "{column} was edited, but follows from the trade and cannot be set; edit the quantity on hand instead";
    conflicting_edits(first, second) = "{first} and {second} were both edited, and contradict each other; edit only one";
    other_stocktake_store(column, value) = "{column} {value} is not the stocktake's store; select the store's lines with --only, or pass --column store= to ignore that column";
    missing_reference() = "the line has no reference, by which a rerun would recognise it; pass --reference";
    missing_line_store(field) = "the store in {field} is missing";
    delivery_with_source(column, value) = "{column} is {value}, but a delivery has no source store; if that is the supplier, pass --column supplier=HEADER";
    same_stores() = "the source and the destination are the same store";
    booked_differently(quantity) = "this line of the document is already booked, with {quantity}; correct that, or use another reference";
    booked_and_cancelled() = "this line of the document has been cancelled; to book it again, use another reference";
    booked_as_request() = "this line of the document is requested and has not left; ship it with holdfast transfer document ship";
    booked_for_other_supplier() = "another supplier's document has this reference and item; use another reference";
    booked_for_other_date() = "this line of the document is already booked, for another date; correct that with holdfast transfer change";
    booked_at_other_cost() = "this line of the document is already booked, at another cost or without one; correct that with holdfast transfer change --cost";
    cost_without_currency(column, value) = "{column} {value} has no currency; add a currency column, or pass --currency";
    cost_is_line_total(column, value, price) = "{column} {value} seems to be the line's total, because it is the quantity times {price}; name the cost of one with --column cost=HEADER";
    cost_in_closed_period(through) = "the cost was left out, because the books are closed through {through}; pass a later --cost-from, or reopen the period";
    value_left_out(column, value, detail) = "{column} {value} was left out: {detail}";
    invalid_barcode(column, value, detail) = "{column} {value} {detail}";
    barcode_in_use(barcode, owner) = "the barcode {barcode} was left out, because it belongs to {owner}";
    too_many_barcodes(barcode, limit) = "the barcode {barcode} was left out, because an item may have {limit}";
    conflicting_name(value, kept) = "the name {value} differs from the earlier {kept}, which is used";
    conflicting_value(field, detail) = "{detail} differs from an earlier line, which is used";
    components_left_out(detail) = "{detail}";
    alias_entry(target) = "it is an alias of {target}, which only holdfast catalog merge can make";
    alias_details(item, target) = "the details of {item} were left out, because it has been merged; state them for {target}";
    stop_sale_unknown() = "its sale was not stopped, because it has no entry and no row; check its ID";
    stop_sale_refused(detail) = "its sale was not stopped: {detail}";
    stop_sale_stays() = "its sale stays stopped, because only holdfast catalog resume-sale ends a stop-sale";

    // Warnings of the readers.
    id_without_point_zero(line, column, value) = "line {line}: {column} {value} was read without its \".0\", as were all IDs like it";
    id_may_be_rounded(line, column, value) = "line {line}: {column} {value} looks like a number that a spreadsheet rounded, but was taken as written";
    id_like_float(line, column, value) = "line {line}: {column} {value} looks like an ID that became a floating-point number, as in pandas, but was taken as written";
    id_like_missing(line, column, value) = "line {line}: {column} {value} looks like a missing value, but was taken as an ID";
    id_like_total(line, column, value) = "line {line}: {column} {value} looks like the label of a total row, but was taken as an ID";
    id_like_date(line, column, value) = "line {line}: {column} {value} looks like an ID that a spreadsheet turned into a date, but was taken as written";
    id_invisible(line, column, value) = "line {line}: {column} {value} contains a no-break space or an invisible character, which is part of the ID";
    id_zeros_restored(line, value, id) = "line {line}: {value} has lost its leading zeros since the export, and was read as {id}, as were all IDs like it";
    id_restored(line, value, id) = "line {line}: a spreadsheet has changed {id} to {value}; it was read as it was exported, as were all IDs like it";
    similar_stores(line, first, second) = "line {line}: {first} and {second} differ only in punctuation, and are different stores";
    decimal_mark(mark, line, value) = "numbers such as 1,200 and 1.200 were read with a decimal {mark}, because line {line} has {value}; --decimal-mark overrides this";
    read_in_unit(line, item, unit) = "line {line}: the quantity of {item} was read in {unit}, as every item's is in its unit; pass --whole-numbers if the file has the API's whole numbers, such as grams";
    no_unit(line, item, unit) = "line {line}: {item} has no unit in the catalog, so each {unit} is one unit of it";
    total_row(line) = "line {line} was skipped as a total row; pass --raw if its label is an ID";
    no_quantity(line, value) = "line {line}: the quantity {value} was taken to mean that stock is not tracked; write 0 if there is none";
    read_as_target(line, alias, item) = "line {line}: {alias} was read as {item}, into which it has been merged";
    item_fallback(line, column, other) = "line {line} is the first without a {column}; such items are identified by their {other}";
    no_product_code(line) = "line {line}: the product is not written as \"[CODE] name\", so the whole text is its ID";
    incoming_units(line) = "line {line} is the first with incoming units; import creates no transfers, so announce any that this cluster lacks (holdfast transfer expect)";
    safety_stock_unread(column) = "the column {column} is not read beside a quantity, because a safety stock takes units off sale; to read it, pass --column safetyStock=HEADER";
    level_left_out(line, column, value) = "line {line}: {column} {value} is not a quantity, and was left out, as were all like it";
    unread_settings(columns) = "the columns {columns} were not read, because the file names no store; pass --store";
    attributes_not_stores(columns) = "these columns were not read as stores, because they seem to hold money, a measure, a level or another property of the item: {columns}";
    catalog_column_unread(field, columns) = "no {field} was read: the columns {columns} could each be the {field}; choose one with --column {field}=HEADER";
    zero_restored(line, value, barcode) = "line {line}: the barcode {value} is a UPC without its leading zero, and was read as {barcode}, as were all like it";
    no_currency(line) = "line {line} is the first whose cost was not read, because it has no currency; add a currency column, or pass --currency";
    rounded_cost(line, decimals) = "line {line} is the first whose cost was rounded to {decimals} decimals";
    lines_told_apart(column, item, values) = "the column {column} is not read, although it has {values} for {item}; such lines were taken for the same goods";
    unknown_states(column, values) = "the column {column} has the values {values}, whose meaning is unknown, so each such line counts; select the lines that do with --only";

    // Warnings of an import.
    modification_time(time) = "no --as-of was given, so the counts occurred at the file's modification time, {time}; if it was exported earlier, pass that time to keep the sales in between";
    sheet_time_kept(count, lines) = "--occurred-at was not applied to {lines} loaded before with another time; add --redate if that time was wrong";
    nothing_edited() = "no cell was edited since the export, so nothing changes; to apply every cell, pass --ignore-column baseline";
    edited_rows_moved(count, item, time) = "edited rows that have moved since the export: {count}, such as {item}. Their quantities were taken as of {time}, so those movements still apply. If you counted them later, export again";
    edited_rows_counted(count, item) = "edited quantities that were not applied, because their rows have been counted since the export: {count}, such as {item}. Export again to change them";
    earlier_edit_stays(count, item, run) = "unedited rows that an earlier import of this export has changed: {count}, such as {item}. They stay as they are; holdfast undo {run} takes that import back";
    baseline_overridden() = "--as-of applies every quantity of this export, and not only the edited ones; omit it to keep the trade since the export";
    other_cluster() = "the export is from another cluster, or from before a restore, so every cell is applied and not only the edited ones";
    items_held_back(count, item) = "items that have a rejected line, so that their other lines for its store were left out: {count}, such as {item}";
    units_adopted(count, items, unit, item, scale) = "{items} the file's unit; 1 {unit} of {item} is {scale} in the API and in -o json";
    units_converted(count, item, unit) = "items whose stock was converted to the file's unit: {count}, such as {item} to {unit}. An undo keeps that. Reports keep their past values, but their earlier movements stay whole numbers, and programs must now send fractions of the unit";
    similar_new_store(store, existing) = "the new store {store} and the existing store {existing} differ only in punctuation";
    renamed_by_absence(new, old, advice) = "the file has new items, such as {new}, and lacks some that have stock, such as {old}; {advice}";
    catalog_not_imported(what, detail) = "{what} were not imported: {detail}";
    new_delivery_items(count, items) = "items that neither the catalog nor their store has get a row with no stock: {items}";
    old_sales(time) = "the file ends at {time}, so the plan takes its last sales for the most recent ones; choose another date with --as-of";
    too_many_lots(line, item, limit) = "line {line}: {item} has more than {limit} lots, so those that expire last were recorded without their codes, and if need be with an earlier date, as for all items like it";
    lots_not_recorded(count, item) = "rows that exist already, so that their lots were not recorded: {count}, such as {item}. To record them, pass --mode set";
    lots_need_upgrade() = "the lots were not recorded, because the cluster is below model version 11; import the file again after its upgrade";
    too_many_to_undo(count, limit) = "this import changes {count} settings and catalog entries, and an undo can restore at most {limit}";
}
