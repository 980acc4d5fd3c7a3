//! The order of the certificates in a chain, from the owner to the authority.

use std::collections::{HashMap, HashSet};

use tokio_rustls::rustls::pki_types::CertificateDer;
use x509_cert::Certificate;
use x509_cert::der::{Decode, Encode};

/// Puts the certificate of the owner first, and the certificate of its issuer after each one, as TLS requires. In files
/// they may be in any order. Certificates that do not belong to the chain stay at the end. If any certificate cannot be
/// read, the order does not change.
pub(super) fn sort_chain_leaf_first(
    certificates: Vec<CertificateDer<'static>>,
) -> Vec<CertificateDer<'static>> {
    let Some(names) = certificates.iter().map(names).collect::<Option<Vec<_>>>() else { return certificates };
    let issuers: HashSet<&[u8]> =
        names.iter().filter(|(subject, issuer)| subject != issuer).map(|(_, issuer)| &issuer[..]).collect();
    let mut by_subject = HashMap::new();
    for (index, (subject, _)) in names.iter().enumerate() {
        by_subject.entry(&subject[..]).or_insert(index);
    }
    // The owner has issued none of the others.
    let mut next = names.iter().position(|(subject, _)| !issuers.contains(&subject[..]));
    let mut order = Vec::with_capacity(names.len());
    while let Some(index) = next {
        order.push(index);
        by_subject.remove(&names[index].0[..]);
        next = by_subject.get(&names[index].1[..]).copied();
    }
    let placed: HashSet<usize> = order.iter().copied().collect();
    order.extend((0..names.len()).filter(|index| !placed.contains(index)));
    order.into_iter().map(|index| certificates[index].clone()).collect()
}

/// Appends those certificates of `pool` that lead from the end of a chain towards its root. The root is left out, because peers
/// need their own copy of it.
pub fn complete_chain_from_pool(
    mut chain: Vec<CertificateDer<'static>>,
    pool: Vec<CertificateDer<'static>>,
) -> Vec<CertificateDer<'static>> {
    let intermediates = pool.into_iter().filter(|it| !is_root(it) && !chain.contains(it));
    let mut by_subject: HashMap<_, _> = intermediates.filter_map(|it| Some((names(&it)?.0, it))).collect();
    while let Some(issuer) = chain.last().and_then(names).and_then(|(_, issuer)| by_subject.remove(&issuer)) {
        chain.push(issuer);
    }
    chain
}

/// Returns whether one of these certificates is that of another's issuer, by its name.
pub fn has_issuer(pool: &[CertificateDer<'_>], certificate: &CertificateDer<'_>) -> bool {
    names(certificate)
        .is_some_and(|(_, issuer)| pool.iter().filter_map(names).any(|(subject, _)| subject == issuer))
}

/// Returns whether a certificate names its owner as its issuer.
pub fn is_root(certificate: &CertificateDer<'_>) -> bool {
    names(certificate).is_some_and(|(subject, issuer)| subject == issuer)
}

/// Returns the names of the owner and of the issuer.
fn names(certificate: &CertificateDer<'_>) -> Option<(Vec<u8>, Vec<u8>)> {
    let certificate = Certificate::from_der(certificate).ok()?;
    let certificate = certificate.tbs_certificate();
    Some((certificate.subject().to_der().ok()?, certificate.issuer().to_der().ok()?))
}
