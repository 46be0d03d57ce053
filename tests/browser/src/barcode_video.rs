//! Draws an EAN-13 barcode into a video file, which Chromium can show as its camera's picture.

use std::path::Path;

const WIDTH: usize = 640;
const HEIGHT: usize = 480;
const MODULE_PIXELS: usize = 4;
/// Leaves a margin above and below the bars, within the middle strip that the store view shows.
const BAR_ROWS: std::ops::Range<usize> = 160..320;

/// Number set A of ISO/IEC 15420, with a 1 for each dark module. Set C is its complement, and set B is C reversed.
const SET_A: [u8; 10] = [
    0b000_1101, 0b001_1001, 0b001_0011, 0b011_1101, 0b010_0011, 0b011_0001, 0b010_1111, 0b011_1011,
    0b011_0111, 0b000_1011,
];

/// The sets of the left half's digits, which encode the first digit.
const LEFT_SETS: [&str; 10] =
    ["AAAAAA", "AABABB", "AABBAB", "AABBBA", "ABAABB", "ABBAAB", "ABBBAA", "ABABAB", "ABABBA", "ABBABA"];

/// The EAN-13 whose first twelve digits are `number`.
#[must_use]
pub fn ean13(number: u64) -> String {
    let digits = format!("{number:012}");
    let weighted = digits.bytes().zip([1, 3].into_iter().cycle());
    let sum: u32 = weighted.map(|(digit, weight)| u32::from(digit - b'0') * weight).sum();
    format!("{digits}{}", (10 - sum % 10) % 10)
}

fn modules(ean: &str) -> Vec<bool> {
    let digits: Vec<usize> = ean.bytes().map(|digit| usize::from(digit - b'0')).collect();
    let mut modules = vec![true, false, true];
    for (at, &digit) in digits[1..].iter().enumerate() {
        if at == 6 {
            modules.extend([false, true, false, true, false]);
        }
        let set_a = (0..7).rev().map(|bit| (SET_A[digit] >> bit) & 1 == 1);
        match LEFT_SETS[digits[0]].as_bytes().get(at) {
            Some(b'A') => modules.extend(set_a),
            Some(_) => modules.extend(set_a.rev().map(|is_dark| !is_dark)),
            None => modules.extend(set_a.map(|is_dark| !is_dark)),
        }
    }
    modules.extend([true, false, true]);
    modules
}

/// Writes a still picture of `ean` as a YUV4MPEG2 video, and returns the flags that make it Chromium's camera.
///
/// # Panics
/// If the file cannot be written.
#[must_use]
pub fn camera_showing(ean: &str, dir: &Path) -> Vec<String> {
    let modules = modules(ean);
    let margin = (WIDTH - modules.len() * MODULE_PIXELS) / 2;
    let is_dark = |x: usize| x >= margin && modules.get((x - margin) / MODULE_PIXELS) == Some(&true);
    let mut video = format!("YUV4MPEG2 W{WIDTH} H{HEIGHT} F5:1 Ip A1:1 C420jpeg\nFRAME\n").into_bytes();
    for y in 0..HEIGHT {
        video.extend((0..WIDTH).map(|x| if BAR_ROWS.contains(&y) && is_dark(x) { 30_u8 } else { 220 }));
    }
    video.resize(video.len() + WIDTH * HEIGHT / 2, 128);
    let path = dir.join("camera.y4m");
    std::fs::write(&path, video).expect("the video is written");
    vec![
        "--use-fake-ui-for-media-stream".to_owned(),
        "--use-fake-device-for-media-stream".to_owned(),
        format!("--use-file-for-fake-video-capture={}", path.display()),
    ]
}
