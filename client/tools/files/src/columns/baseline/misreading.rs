//! Models a program that reads UTF-8 as Windows-1252, as Excel does with a CSV file that has no byte order mark: `é` becomes `Ã©`.

use encoding_rs::WINDOWS_1252;

/// The bytes that Windows-1252 does not define. Excel keeps each as a control character, LibreOffice moves it to
/// [`PRIVATE_AREA`], and other programs replace or drop it.
const UNDEFINED: [u8; 5] = [0x81, 0x8d, 0x8f, 0x90, 0x9d];
const PRIVATE_AREA: u32 = 0xf100;
const REPLACEMENTS: [char; 2] = ['?', char::REPLACEMENT_CHARACTER];

/// The byte that was read as this character.
fn byte_of(character: char) -> Option<u8> {
    let moved = UNDEFINED.into_iter().find(|byte| PRIVATE_AREA + u32::from(*byte) == u32::from(character));
    moved.or_else(|| {
        let mut buffer = [0; 4];
        let (bytes, _, is_unmappable) = WINDOWS_1252.encode(character.encode_utf8(&mut buffer));
        (!is_unmappable).then(|| bytes[0])
    })
}

/// Decodes each misread sequence whose character `accepts` selects. The rest may have been typed, and stays.
pub fn repair(text: &str, accepts: impl Fn(char) -> bool) -> String {
    let (mut rest, mut repaired) = (text, String::new());
    while let Some(first) = rest.chars().next() {
        let bytes = Vec::from_iter(rest.chars().take(4).map_while(byte_of));
        let decoded = bytes.utf8_chunks().next().and_then(|chunk| chunk.valid().chars().next());
        let decoded = decoded.filter(|character| accepts(*character));
        repaired.push(decoded.unwrap_or(first));
        let mut characters = rest.chars();
        characters.nth(decoded.map_or(0, |character| character.len_utf8() - 1));
        rest = characters.as_str();
    }
    repaired
}

/// The texts whose misreading may be `cell`, if it has lost at most one kind of byte. The second byte of `à` is read as a space.
pub fn guesses(cell: &str) -> Vec<String> {
    let filled = UNDEFINED.map(|byte| cell.replace(REPLACEMENTS, &char::from(byte).to_string()));
    let inserted = UNDEFINED.map(|byte| cell.replace('Ã', &format!("Ã{}", char::from(byte))));
    let texts = [cell.to_owned(), format!("{cell}\u{a0}")].into_iter().chain(filled).chain(inserted);
    texts.map(|text| repair(&text, |_| true)).collect()
}

/// Whether `cell` is `original` after a misreading, or after it was saved in Windows-1252, which lacks most letters.
pub fn is_misread(original: &str, cell: &str) -> bool {
    let repaired = repair(cell, |_| true);
    let narrowed = original.chars().map(|character| byte_of(character).map_or('?', |_| character));
    if repaired == original || narrowed.eq(cell.chars()) {
        return true;
    }
    let kept = Vec::from_iter(original.bytes().filter(|byte| !UNDEFINED.contains(byte)));
    let misread = WINDOWS_1252.decode_without_bom_handling(&kept).0;
    // A no-break space may have become a plain one, or have been trimmed.
    let is_lost =
        |it: char| REPLACEMENTS.contains(&it) || byte_of(it).is_some_and(|byte| UNDEFINED.contains(&byte));
    let outline = |text: &str| repair(text, |_| true).replace(is_lost, "").trim().to_owned();
    (kept.len() < original.len() || kept.contains(&0xa0))
        && [misread.trim(), &misread.replace('\u{a0}', " ")].into_iter().any(|text| {
            [cell, &cell.replace(is_lost, "")].into_iter().any(|cell| outline(cell) == outline(text))
        })
}

/// Whether `text` has the remains of a character that has lost a byte, such as `Ã?` for the `Á` of `original`.
pub fn has_remains(text: &str, original: &str) -> bool {
    let lossy =
        original.chars().map(String::from).filter(|it| it.bytes().any(|byte| UNDEFINED.contains(&byte)));
    let first_bytes = lossy.map(|character| char::from(character.as_bytes()[0]).to_string());
    let mut remains =
        ["\u{fffd}", "Ã?", "Ä?", "Å?", "Ð?", "Ñ?", "â€?"].map(String::from).into_iter().chain(first_bytes);
    remains.any(|part| text.contains(&part) && !original.contains(&part))
}
