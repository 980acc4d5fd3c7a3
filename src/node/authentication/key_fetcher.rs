//! Fetches the keys for tokens from their issuer, and keeps them fresh.

use std::sync::Arc;
use std::time::Duration;

use rumormq_access::jwt::{JwtKeys, RemoteJwtKeys};
use rumormq_machine::backoff::Backoff;
use rumormq_machine::http_client::{HttpClient, HttpRequestLimits, ServiceEndpoint};
use rumormq_machine::spawn;
use tokio::task::JoinHandle;
use tokio::time::timeout;

const JWKS_REQUEST_LIMITS: HttpRequestLimits =
    HttpRequestLimits { time: Duration::from_secs(10), length: 1 << 20 };

/// How long keys are kept if the issuer does not say it.
const JWKS_CACHE_TTL_DEFAULT: Duration = Duration::from_secs(300);
/// Least and most time that keys are kept, whatever the issuer says.
const JWKS_CACHE_TTL_MIN: Duration = Duration::from_secs(60);
const JWKS_CACHE_TTL_MAX: Duration = Duration::from_secs(3600);

/// The pauses after failures.
const JWKS_FETCH_BACKOFF: Backoff = Backoff::from_millis(1000, 60_000);

/// Longest wait of a starting node for the keys, before it accepts clients without them.
const JWKS_STARTUP_TIMEOUT: Duration = Duration::from_secs(5);

/// The task that fetches the keys. It ends when this is dropped.
pub(super) struct JwksFetcher {
    pub keys: Arc<RemoteJwtKeys>,
    task: JoinHandle<()>,
}

impl JwksFetcher {
    /// Starts to fetch keys from this service.
    pub fn start(issuer: ServiceEndpoint) -> JwksFetcher {
        let keys = Arc::new(RemoteJwtKeys::default());
        let task = spawn(run(issuer, keys.clone()));
        JwksFetcher { keys, task }
    }

    /// Fetches the keys with other headers. The former keys stay in use until then.
    pub fn restart(&mut self, issuer: ServiceEndpoint) {
        self.task.abort();
        self.task = spawn(run(issuer, self.keys.clone()));
    }

    /// Waits until the keys are there, but not for long.
    pub fn ready(&self) -> impl Future<Output = ()> + use<> {
        let keys = self.keys.clone();
        async move { _ = timeout(JWKS_STARTUP_TIMEOUT, keys.answer()).await }
    }
}

impl Drop for JwksFetcher {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn run(issuer: ServiceEndpoint, keys: Arc<RemoteJwtKeys>) {
    let (client, url) = (HttpClient::new(), &issuer.url);
    let mut failures = 0_u32;
    loop {
        let next = match fetch(&client, &issuer).await {
            Ok((fetched, age)) => {
                if keys.current().is_none_or(|former| *former != fetched) {
                    tracing::info!(%url, "jwt_key_url has {fetched}");
                    for advice in fetched.warnings_for_remote_keys() {
                        tracing::warn!(%url, "{advice}");
                    }
                }
                keys.handle_fetched(Some(fetched));
                failures = 0;
                age
            }
            Err(error) => {
                tracing::warn!(
                    %url,
                    %error,
                    "the keys for JWTs cannot be fetched, and the former ones stay in use: check jwt_key_url and its service"
                );
                keys.handle_fetched(None);
                failures = failures.saturating_add(1);
                JWKS_FETCH_BACKOFF.pause(failures)
            }
        };
        let _ = timeout(next, keys.wanted()).await;
    }
}

/// Returns the keys, and how long they may be kept.
async fn fetch(client: &HttpClient, issuer: &ServiceEndpoint) -> Result<(JwtKeys, Duration), String> {
    let answer = client.get(issuer, JWKS_REQUEST_LIMITS).await.map_err(|error| error.to_string())?;
    let keys = JwtKeys::parse_set(&answer.body).map_err(|error| error.to_string())?;
    Ok((keys, answer.max_age.unwrap_or(JWKS_CACHE_TTL_DEFAULT).clamp(JWKS_CACHE_TTL_MIN, JWKS_CACHE_TTL_MAX)))
}
