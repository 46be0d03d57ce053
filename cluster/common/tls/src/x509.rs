//! Reads the fields of an X.509 certificate (RFC 5280, section 4.1) that rustls does not expose, for `expiry` and `faults`. Nothing
//! here takes part in verifying the other end of a connection.

use std::net::IpAddr;
use std::time::SystemTime;

/// The DER tags that are told apart.
const EXPLICIT_VERSION: u8 = 0xa0;
const EXTENSIONS: u8 = 0xa3;
const DNS_NAME: u8 = 0x82;
const IP_ADDRESS: u8 = 0x87;
const UTC_TIME: u8 = 0x17;
const GENERALIZED_TIME: u8 = 0x18;

/// The encoded object identifiers 2.5.4.3, 2.5.29.15 and 2.5.29.17.
const COMMON_NAME: &[u8] = &[0x55, 4, 3];
const KEY_USAGE: &[u8] = &[0x55, 29, 15];
const SUBJECT_ALT_NAME: &[u8] = &[0x55, 29, 17];

/// The bit of `digitalSignature` in the first byte of a key usage.
const DIGITAL_SIGNATURE: u8 = 0x80;

/// Some fields of one certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    /// The subject's common name, or an empty string if it has none.
    pub common_name: String,
    /// The DNS names and IP addresses that it is valid for.
    pub hosts: Vec<String>,
    /// Whether its key usage, if it has one, allows signing a handshake.
    pub may_sign: bool,
    /// The start of the validity period, in seconds since the Unix epoch.
    pub not_before_seconds: u64,
    /// The end of the validity period, in seconds since the Unix epoch.
    pub not_after_seconds: u64,
}

/// Summarizes a DER-encoded certificate. Returns `None` if it is malformed.
pub fn summarize(der: &[u8]) -> Option<Summary> {
    let (_, certificate) = elements(der).next()?;
    let (_, signed) = elements(certificate).next()?;
    // The serial number, the signature algorithm and the issuer precede the validity.
    let mut fields = elements(signed).skip_while(|(tag, _)| *tag == EXPLICIT_VERSION).skip(3);
    let (_, validity) = fields.next()?;
    let (_, subject) = fields.next()?;
    let (_, extensions) = fields.find(|(tag, _)| *tag == EXTENSIONS).unwrap_or_default();
    let mut times = elements(validity).map(|(tag, time)| unix_seconds(tag, time));
    // A bit string starts with its number of unused bits.
    let key_usage = extension(extensions, KEY_USAGE).and_then(|bits| bits.get(1));
    Some(Summary {
        common_name: common_name(subject).unwrap_or_default(),
        hosts: elements(extension(extensions, SUBJECT_ALT_NAME).unwrap_or_default())
            .filter_map(host)
            .collect(),
        may_sign: key_usage.is_none_or(|bits| bits & DIGITAL_SIGNATURE != 0),
        not_before_seconds: times.next()??,
        not_after_seconds: times.next()??,
    })
}

/// Returns the content of the value of the extension `id`.
fn extension<'a>(extensions: &'a [u8], id: &[u8]) -> Option<&'a [u8]> {
    let (_, list) = elements(extensions).next()?;
    let (_, found) =
        elements(list).find(|(_, entry)| elements(entry).next().is_some_and(|(_, kind)| kind == id))?;
    let (_, value) = elements(found).last()?;
    elements(value).next().map(|(_, content)| content)
}

fn host((tag, name): (u8, &[u8])) -> Option<String> {
    match (tag, name.len()) {
        (DNS_NAME, _) => Some(String::from_utf8_lossy(name).replace(char::is_control, "").to_lowercase()),
        (IP_ADDRESS, 4) => Some(IpAddr::from(<[u8; 4]>::try_from(name).ok()?).to_string()),
        (IP_ADDRESS, _) => Some(IpAddr::from(<[u8; 16]>::try_from(name).ok()?).to_string()),
        _ => None,
    }
}

/// Iterates over the tags and contents of consecutive DER elements, up to the first malformed one.
fn elements(mut bytes: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    std::iter::from_fn(move || {
        let (tag, content, rest) = split_element(bytes)?;
        bytes = rest;
        Some((tag, content))
    })
}

/// Returns the tag and content of the first DER element, and the bytes after it.
fn split_element(bytes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let (&tag, rest) = bytes.split_first()?;
    let (&first, rest) = rest.split_first()?;
    let (length, rest) = if first < 0x80 {
        (usize::from(first), rest)
    } else {
        let (digits, rest) = rest.split_at_checked(usize::from(first & 0x7f))?;
        let add = |length: usize, digit: &u8| Some(length.checked_mul(256)? + usize::from(*digit));
        (digits.iter().try_fold(0, add)?, rest)
    };
    let (content, rest) = rest.split_at_checked(length)?;
    Some((tag, content, rest))
}

fn common_name(name: &[u8]) -> Option<String> {
    elements(name).flat_map(|(_, set)| elements(set)).find_map(|(_, attribute)| {
        let mut parts = elements(attribute);
        let ((_, kind), (_, value)) = (parts.next()?, parts.next()?);
        (kind == COMMON_NAME).then(|| String::from_utf8_lossy(value).replace(char::is_control, ""))
    })
}

/// Converts `YYMMDDHHMMSSZ` or `YYYYMMDDHHMMSSZ`. A time before 1970 becomes 0.
fn unix_seconds(tag: u8, time: &[u8]) -> Option<u64> {
    let time = std::str::from_utf8(time).ok()?;
    let century = match tag {
        UTC_TIME if time < "50" => "20",
        UTC_TIME => "19",
        GENERALIZED_TIME => "",
        _ => return None,
    };
    let time = format!("{century}{time}");
    let year = time.get(..4)?;
    if year < "1970" {
        return Some(0);
    }
    let (month, day) = (time.get(4..6)?, time.get(6..8)?);
    let (hour, minute, second) = (time.get(8..10)?, time.get(10..12)?, time.get(12..)?);
    let time = humantime::parse_rfc3339(&format!("{year}-{month}-{day}T{hour}:{minute}:{second}")).ok()?;
    Some(time.duration_since(SystemTime::UNIX_EPOCH).ok()?.as_secs())
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, DnType, KeyPair, date_time_ymd};

    use super::*;

    #[test]
    fn both_time_encodings_are_read_and_a_truncated_certificate_is_not() {
        for (year, seconds) in [(1960, 0), (1999, 915_148_800), (2049, 2_493_072_000), (2050, 2_524_608_000)]
        {
            let hosts = ["localhost", "10.0.0.1", "::1"].map(str::to_owned).to_vec();
            let mut params = CertificateParams::new(hosts.clone()).unwrap();
            params.distinguished_name.push(DnType::OrganizationName, "Shop");
            params.distinguished_name.push(DnType::CommonName, "node 1");
            params.not_after = date_time_ymd(year, 1, 1);
            let certificate = params.self_signed(&KeyPair::generate().unwrap()).unwrap();
            let der: &[u8] = certificate.der();
            let expected = Summary {
                common_name: "node 1".to_owned(),
                hosts,
                may_sign: true,
                not_before_seconds: 157_766_400,
                not_after_seconds: seconds,
            };
            assert_eq!(summarize(der), Some(expected));
            assert!((0..der.len()).all(|length| summarize(&der[..length]).is_none()));
        }
    }
}
