//! Reads what is needed of a CA's certificate (RFC 5280, section 4.1) to issue others under it.
//!
//! rcgen cannot represent every name, such as `DC=corp, DC=example`, so the issuer's is copied into a certificate byte for byte.

use rcgen::{KeyPair, SigningKey};

const BOOLEAN: u8 = 0x01;
const BIT_STRING: u8 = 0x03;
const SEQUENCE: u8 = 0x30;

/// The positions of fields in the signed part of a version 3 certificate.
const ISSUER: usize = 3;
const SUBJECT: usize = 5;

/// The encoded object identifiers 2.5.29.14 and 2.5.29.19.
const SUBJECT_KEY_ID: &[u8] = &[0x55, 29, 14];
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 29, 19];

/// A tag and its content.
type Element<'a> = (u8, &'a [u8]);

/// The fields of a certificate's signed part, and its signature's algorithm.
pub struct Fields<'a> {
    signed: Vec<Element<'a>>,
    algorithm: Element<'a>,
}

impl<'a> Fields<'a> {
    pub fn of(certificate: &'a [u8]) -> Option<Self> {
        let mut parts = elements(elements(certificate).next()?.1);
        let signed = Vec::from_iter(elements(parts.next()?.1));
        let algorithm = parts.next()?;
        (signed.len() > SUBJECT).then_some(Self { signed, algorithm })
    }

    pub fn is_authority(&self) -> bool {
        let first = self.extension(BASIC_CONSTRAINTS).and_then(|constraints| elements(constraints).next());
        matches!(first, Some((BOOLEAN, [0xff])))
    }

    pub fn key_id(&self) -> Option<&'a [u8]> {
        self.extension(SUBJECT_KEY_ID)
    }

    /// Names `issuer` as this certificate's issuer, and signs it again with the `key` that signed it.
    pub fn issued_by(mut self, issuer: &Self, key: &KeyPair) -> Result<Vec<u8>, rcgen::Error> {
        self.signed[ISSUER] = issuer.signed[SUBJECT];
        let signed = encode((SEQUENCE, &Vec::from_iter(self.signed.into_iter().flat_map(encode))));
        // A bit string starts with its number of unused bits.
        let signature = encode((BIT_STRING, &[vec![0], key.sign(&signed)?].concat()));
        Ok(encode((SEQUENCE, &[signed, encode(self.algorithm), signature].concat())))
    }

    fn extension(&self, id: &[u8]) -> Option<&'a [u8]> {
        let (_, list) = elements(self.signed.last()?.1).next()?;
        let (_, entry) =
            elements(list).find(|(_, entry)| elements(entry).next().is_some_and(|(_, own)| own == id))?;
        Some(elements(elements(entry).last()?.1).next()?.1)
    }
}

/// Iterates over consecutive elements, up to the first malformed one.
fn elements(mut bytes: &[u8]) -> impl Iterator<Item = Element<'_>> {
    std::iter::from_fn(move || {
        let (&[tag, first], rest) = bytes.split_first_chunk()?;
        let (length, rest) = if first < 0x80 {
            (usize::from(first), rest)
        } else {
            let (digits, rest) = rest.split_at_checked(usize::from(first & 0x7f))?;
            let add = |length: usize, digit: &u8| Some(length.checked_mul(256)? + usize::from(*digit));
            (digits.iter().try_fold(0, add)?, rest)
        };
        let (content, rest) = rest.split_at_checked(length)?;
        bytes = rest;
        Some((tag, content))
    })
}

fn encode((tag, content): Element<'_>) -> Vec<u8> {
    let mut bytes = vec![tag];
    if let Ok(short @ ..0x80) = u8::try_from(content.len()) {
        bytes.push(short);
    } else {
        let digits = Vec::from_iter(content.len().to_be_bytes().into_iter().skip_while(|digit| *digit == 0));
        bytes.push(0x80 | u8::try_from(digits.len()).expect("a length has at most eight bytes"));
        bytes.extend(digits);
    }
    bytes.extend(content);
    bytes
}
