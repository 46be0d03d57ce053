//! Converts between decimal amounts, which people write, and the minor units in which the cluster keeps money.

use holdfast_model::{Amount, Cost, Currency, Quantity, to_decimal};

use crate::columns::{DecimalMark, NumberError, scaled};

/// The ISO 4217 currencies whose minor unit is not a hundredth, by their number of decimals.
const DECIMALS: [(u8, &str); 3] = [
    (0, "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF"),
    (3, "BHD IQD JOD KWD LYD OMR TND"),
    (4, "CLF UYW"),
];

/// The decimals beyond its currency's that a written cost may have. Purchasing systems keep average costs to four or six places.
pub const EXTRA_COST_DECIMALS: u8 = 4;
const EXTRA_COST_SCALE: u64 = 10_u64.pow(EXTRA_COST_DECIMALS as u32);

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

/// Returns the cost of `per` pieces or whole units, from an amount with [`EXTRA_COST_DECIMALS`], unless it is too large.
pub fn cost_of(mut amount: u64, currency: Currency, per: u64) -> Option<Cost> {
    let mut scale = EXTRA_COST_SCALE;
    while scale > 1 && amount.is_multiple_of(10) {
        (amount, scale) = (amount / 10, scale / 10);
    }
    Some(Cost::new(Amount::new(amount, currency).ok()?, Quantity::new(per.checked_mul(scale)?).ok()?))
}

/// Returns the cost of one as it is written, which is with at most [`EXTRA_COST_DECIMALS`].
pub fn as_written(cost: Cost) -> Cost {
    let (amount, per) = terms(cost);
    let rounded = u64::try_from((amount * u128::from(EXTRA_COST_SCALE) + per / 2) / per).ok();
    rounded.and_then(|amount| cost_of(amount, cost.currency(), 1)).unwrap_or_else(|| cost.rounded().into())
}

/// Returns whether `stated` is the `known` cost, or is that cost as it is written. An average has endless decimals.
pub fn is_same_cost(stated: Cost, known: Cost) -> bool {
    stated.equals(known) || stated.equals(as_written(known))
}

/// Multiplies a cost by a fraction, unless the result is too large.
pub fn scale_cost(cost: Cost, numerator: u128, denominator: u128) -> Option<Cost> {
    let (amount, per) = terms(cost);
    Cost::of_fraction(amount.checked_mul(numerator)?, per.checked_mul(denominator)?, cost.currency())
}

/// Returns the weighted average of two costs, unless their currencies differ or it is too large.
pub fn average_cost((one, qty): (Cost, Quantity), (other, other_qty): (Cost, Quantity)) -> Option<Cost> {
    let ((amount, per), (other_amount, other_per)) = (terms(one), terms(other));
    let (qty, other_qty) = (u128::from(qty.get()), u128::from(other_qty.get()));
    let total =
        (amount * qty).checked_mul(other_per)?.checked_add((other_amount * other_qty).checked_mul(per)?)?;
    Cost::of_fraction(total, (per * other_per).checked_mul(qty + other_qty)?, one.currency())
        .filter(|_| one.currency() == other.currency())
}

fn terms(cost: Cost) -> (u128, u128) {
    (cost.amount().minor_units().into(), cost.per().into())
}

/// Writes the cost of one without its currency, as in `12.99` or `0.004`. It never looks like a grouped number: 1.235 is `1.2350`.
pub fn cost_decimal(cost: Cost) -> String {
    let (cost, usual) = (as_written(cost), decimals(cost.currency()));
    let extra = u8::try_from(cost.per().ilog10()).unwrap_or(EXTRA_COST_DECIMALS);
    let text = to_decimal(cost.amount().minor_units().cast_signed(), usual + extra);
    if extra > 0 && without_groups(&text).is_some() { text + "0" } else { text }
}

/// Writes the cost of one with its currency, as in `0.004 EUR`.
pub fn format_cost(cost: Cost) -> String {
    format!("{} {}", cost_decimal(cost), cost.currency())
}

/// The digits of a number such as `4.990` or `4,990`, whose mark may group thousands.
pub(crate) fn without_groups(number: &str) -> Option<String> {
    let (first, last) = number.split_once(['.', ','])?;
    let digits = [first, last].concat();
    let is_grouped = (1..=3).contains(&first.len()) && last.len() == 3 && !first.starts_with('0');
    (is_grouped && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(digits)
}

/// Reads the cost of `per` pieces or whole units, such as `12.99`, `12,99` or `0.004`.
///
/// # Errors
/// Fails if the text is not a number, is negative or has too many decimals. Digits cannot be grouped, and `1,200` is refused unless the
/// currency has three decimals.
pub fn parse_cost(text: &str, currency: Currency, per: Quantity) -> Result<Cost, String> {
    let invalid = |advice: String| format!("{text:?} is not an amount of {currency}; {advice}");
    let (plain, places) = (text.replacen(',', ".", 1), decimals(currency) + EXTRA_COST_DECIMALS);
    if let Some(digits) = without_groups(text).filter(|_| decimals(currency) < 3) {
        return Err(invalid(format!("it is ambiguous, so write {digits} or {plain}0")));
    }
    let is_plain = plain.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    let too_large = || format!("the amount {text} is too large");
    match scaled(&plain, Some(DecimalMark::Point), places) {
        Ok(amount) if is_plain => cost_of(amount.unsigned_abs(), currency, per.get()).ok_or_else(too_large),
        Err(NumberError::OutOfRange) => Err(too_large()),
        Err(NumberError::Fraction) => {
            Err(invalid(format!("it has more than {places} decimals, so state more units with --cost-per")))
        }
        _ => Err(invalid(format!("write it like {}", decimal(1299, currency)))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cost(text: &str, code: &str, per: u64) -> Option<Cost> {
        parse_cost(text, code.parse().unwrap(), Quantity::new(per).unwrap()).ok()
    }

    #[test]
    fn a_cost_is_read_exactly_unless_it_may_be_a_grouped_number() {
        for (text, code, per, expected) in [
            ("12.99", "EUR", 1, (1299, 1)),
            ("12,9", "EUR", 1, (1290, 1)),
            ("1200", "JPY", 1, (1200, 1)),
            ("1.250", "KWD", 1, (1250, 1)),
            ("0.004", "EUR", 1, (4, 10)),
            ("1.2350", "EUR", 1, (1235, 10)),
            ("12.00", "EUR", 24, (1200, 24)),
        ] {
            assert_eq!(cost(text, code, per).map(terms), Some(expected), "{text}");
        }
        for (text, code) in
            [("1,200", "EUR"), ("1.200", "JPY"), ("-1", "EUR"), ("", "EUR"), ("1,200.50", "USD")]
        {
            assert_eq!(cost(text, code, 1), None, "{text}");
        }
        assert_eq!(format(-5, "EUR".parse().unwrap()), "-0.05 EUR");
    }

    #[test]
    fn a_written_cost_is_read_as_the_same_cost() {
        for (amount, code, per, written) in [
            ("12", "EUR", 24, "0.50"),
            ("4", "EUR", 1000, "0.004"),
            ("12.35", "EUR", 10, "1.2350"),
            ("33", "JPY", 8, "4.1250"),
            ("25782.72", "MXN", 24791, "1.040003"),
        ] {
            let exact = cost(amount, code, per).unwrap();
            assert_eq!(cost_decimal(exact), written);
            assert!(is_same_cost(cost(written, code, 1).unwrap(), exact), "{written}");
        }
    }
}
