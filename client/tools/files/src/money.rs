//! Converts between decimal amounts, which people write, and the minor units in which the cluster keeps money.

use holdfast_model::{Amount, Currency, to_decimal};

use crate::columns::{DecimalMark, NumberError, scaled};

/// The ISO 4217 currencies whose minor unit is not a hundredth, by their number of decimals.
const DECIMALS: [(u8, &str); 3] = [
    (0, "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF"),
    (3, "BHD IQD JOD KWD LYD OMR TND"),
    (4, "CLF UYW"),
];

/// Returns the number of decimals of a currency's minor unit.
pub fn decimals(currency: Currency) -> u8 {
    let listed = DECIMALS.iter().find(|(_, codes)| codes.split(' ').any(|code| code == currency.as_str()));
    listed.map_or(2, |(decimals, _)| *decimals)
}

/// Writes an amount without its currency, as in `12.99`.
pub fn decimal(amount_minor: i64, currency: Currency) -> String {
    to_decimal(amount_minor, decimals(currency))
}

/// Writes an amount with its currency, as in `12.99 EUR`.
pub fn format(amount_minor: i64, currency: Currency) -> String {
    format!("{} {currency}", decimal(amount_minor, currency))
}

/// Reads an amount such as `12.99` or `12,99`. Digits cannot be grouped, so that `1,200` is not taken for the wrong amount.
///
/// # Errors
/// Fails if the text is not a number, is negative, or has more decimals than the currency.
pub fn parse(text: &str, currency: Currency) -> Result<Amount, String> {
    let decimals = decimals(currency);
    let invalid =
        || format!("{text:?} is not an amount of {currency}; write it like {}", decimal(1299, currency));
    let plain = text.replacen(',', ".", 1);
    let (whole, fraction) = plain.split_once('.').unwrap_or((&plain, ""));
    let is_plain = whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit());
    if !is_plain || fraction.len() > usize::from(decimals) {
        return Err(invalid());
    }
    match scaled(&plain, Some(DecimalMark::Point), decimals) {
        Ok(minor) => Amount::new(minor.unsigned_abs(), currency).map_err(|error| error.to_string()),
        Err(NumberError::OutOfRange) => Err(format!("the amount {text} is too large")),
        Err(_) => Err(invalid()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_use_the_minor_unit_of_their_currency() {
        let minor = |text: &str, code: &str| parse(text, code.parse().unwrap()).map(Amount::minor_units).ok();
        assert_eq!(
            [minor("12.99", "EUR"), minor("12,9", "EUR"), minor("12", "COP")],
            [1299, 1290, 1200].map(Some)
        );
        assert_eq!([minor("1200", "JPY"), minor("1.250", "KWD")], [Some(1200), Some(1250)]);
        for (text, code) in
            [("1,200", "EUR"), ("1.200", "JPY"), ("-1", "EUR"), ("", "EUR"), ("1,200.50", "USD")]
        {
            assert_eq!(minor(text, code), None, "{text}");
        }
        assert_eq!(format(-5, "EUR".parse().unwrap()), "-0.05 EUR");
    }
}
