//! Translates the certificates of a listener. They stay in their places, where they are renewed.

use std::path::Path;

use rumormq_machine::pki::{self, PkiFileError, files};

use super::lines::{ConfLine, ConfLines};
use super::listeners::ListenerSkipReason;
use super::output::MosquittoImportOutput;
use super::{TomlPairs, toml_quoted};
use crate::cli::failure::CommandFailure;

/// The TLS of a listener.
#[derive(Default)]
pub(super) struct ImportedTls {
    /// Empty for a listener without TLS.
    pub keys: TomlPairs,
    /// Whether clients need certificates.
    pub has_client_certificates: bool,
    /// The line that names revocation lists, and their file as a value of TOML.
    pub revocations: Option<(ConfLine, String)>,
}

/// Takes the lines about TLS.
pub(super) fn translate_listener_tls(
    lines: &mut ConfLines,
    port: u16,
    to: &mut MosquittoImportOutput,
) -> Result<ImportedTls, ListenerSkipReason> {
    let required = lines.take_if_true("require_certificate")?;
    let (certificate, key) = match (lines.take("certfile"), lines.take("keyfile"), &required) {
        (Some(certificate), Some(key), _) => (certificate, key),
        (None, None, None) => return Ok(ImportedTls::default()),
        (None, None, Some(line)) => {
            return Err(ListenerSkipReason::Line(Box::new(line.clone()), "it has no certfile"));
        }
        (Some(line), None, _) | (None, Some(line), _) => {
            return Err(line.error("certfile and keyfile go together").into());
        }
    };
    if let Some(line) = lines.take("tls_keyform").filter(|line| line.first_word() == "engine") {
        return Err(ListenerSkipReason::Line(Box::new(line), "its key has to be in a file"));
    }
    let mut tls = ImportedTls::default();
    let (path, chain) = read(&certificate, to, |path| files::chain(path, "certfile"))?;
    tls.keys.push(("tls_certificate_file", path));
    tls.keys.push(("tls_key_file", read(&key, to, |path| files::private_key(path, "keyfile"))?.0));
    if let Some(line) = lines.take("tls_version") {
        match line.one_of(&["tlsv1.3", "tlsv1.2", "tlsv1.1", "tlsv1"])? {
            "tlsv1.3" => tls.keys.push(("tls_min_version", toml_quoted("1.3"))),
            "tlsv1.2" => {}
            _ => to.note(&line, "clients need TLS 1.2 or 1.3"),
        }
    }

    let (file, folder) = (lines.take("cafile"), lines.take("capath"));
    let paths = to.ca_certificate_files(file.as_ref(), folder.as_ref())?;
    let mut trusted = Vec::new();
    for path in &paths {
        let line = file.as_ref().or(folder.as_ref()).unwrap_or(&certificate);
        trusted.extend(files::certificates(path, "cafile").map_err(|error| line.error(&error.to_string()))?);
    }
    let has_root = trusted.iter().any(pki::is_root);
    // OpenSSL completes a single certificate from the authorities.
    let needs_chain = chain.len() == 1 && pki::complete_chain_from_pool(chain, trusted).len() > 1;
    if !needs_chain && required.is_none() {
        return Ok(tls);
    }
    let authorities = to.joined(&paths, folder.as_ref(), &format!("authorities-{port}.pem"))?;
    tls.keys.extend(authorities.clone().filter(|_| needs_chain).map(|file| ("tls_chain_file", file)));
    let Some(required) = required else { return Ok(tls) };
    let Some(authorities) = authorities.filter(|_| has_root) else {
        return Err(ListenerSkipReason::Line(
            Box::new(required),
            "Mosquitto accepts no client there: add the root authority to cafile",
        ));
    };
    to.note(&required, "client certificates of X.509 version 1 are not accepted");
    tls.keys.push(("tls_client_ca_file", authorities));
    tls.has_client_certificates = true;
    if let Some(line) = lines.take("crlfile") {
        let (file, _) = read(&line, to, |path| files::revocation_lists(path, "crlfile"))?;
        to.note(&line, "its lists hold on all listeners, also after their date");
        tls.keys.push(("tls_client_crl_required", true.to_string()));
        tls.revocations = Some((line, file));
    }
    Ok(tls)
}

/// Reads the file that a line names. Returns its path as a value of TOML, and its content.
fn read<T>(
    line: &ConfLine,
    to: &mut MosquittoImportOutput,
    read: impl Fn(&Path) -> Result<T, PkiFileError>,
) -> Result<(String, T), CommandFailure> {
    let path = to.path(line)?;
    let content = read(&path).map_err(|error| line.error(&error.to_string()))?;
    Ok((toml_quoted(path), content))
}
