//! Resumes interrupted downloads for `bucket`. `object_store` does that too, but counts its retries and their timeout from the start
//! of the request, which a long download has used up before it is first cut.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use object_store::path::Path;
use object_store::{
    CopyOptions, Error, GetOptions, GetResult, GetResultPayload, ListResult, MultipartUpload, ObjectMeta,
    ObjectStore, PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};
use tokio::time::{Instant, sleep};

use super::RETRY_TIMEOUT;

/// The pause between attempts that bring no data.
const RESUME_PAUSE: Duration = Duration::from_secs(1);

/// A store whose downloads continue for as long as they make progress.
#[derive(Debug)]
pub struct Resuming(pub Arc<dyn ObjectStore>);

struct Download {
    store: Arc<dyn ObjectStore>,
    location: Path,
    /// Requires the ETag of the first response, so that two versions of an object are never joined.
    options: GetOptions,
    remaining: Range<u64>,
    body: Option<BoxStream<'static, Result<Bytes>>>,
}

impl Download {
    /// Returns the next chunk. Every call has a retry budget of its own, which starts at its first failure.
    async fn next(&mut self) -> Result<Option<Bytes>> {
        let mut first_failure: Option<Instant> = None;
        while !self.remaining.is_empty() {
            match (self.read().await, first_failure) {
                (Err(Error::Generic { .. }), None) => first_failure = Some(Instant::now()),
                (Err(Error::Generic { .. }), Some(at)) if at.elapsed() < RETRY_TIMEOUT => {
                    sleep(RESUME_PAUSE).await;
                }
                (result, _) => return result,
            }
        }
        Ok(None)
    }

    async fn read(&mut self) -> Result<Option<Bytes>> {
        let mut body = match self.body.take() {
            Some(body) => body,
            None => {
                let options =
                    GetOptions { range: Some(self.remaining.clone().into()), ..self.options.clone() };
                let resumed = self.store.get_opts(&self.location, options).await?;
                // Not every store honours `If-Match`.
                self.options.check_preconditions(&resumed.meta)?;
                resumed.into_stream()
            }
        };
        let chunk = body.try_next().await?;
        self.remaining.start += chunk.as_ref().map_or(0, |chunk| chunk.len() as u64);
        self.body = Some(body);
        Ok(chunk)
    }
}

impl fmt::Display for Resuming {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

#[async_trait]
impl ObjectStore for Resuming {
    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        let mut result = self.0.get_opts(location, options.clone()).await?;
        result.payload = match (result.payload, result.meta.e_tag.clone()) {
            (GetResultPayload::Stream(body), Some(e_tag)) if !options.head => {
                let download = Download {
                    store: self.0.clone(),
                    location: location.clone(),
                    options: GetOptions { if_match: Some(e_tag), ..options },
                    remaining: result.range.clone(),
                    body: Some(body),
                };
                let chunks = stream::try_unfold(download, |mut download| async move {
                    Ok(download.next().await?.map(|chunk| (chunk, download)))
                });
                GetResultPayload::Stream(chunks.boxed())
            }
            (payload, _) => payload,
        };
        Ok(result)
    }

    async fn put_opts(&self, location: &Path, payload: PutPayload, options: PutOptions) -> Result<PutResult> {
        self.0.put_opts(location, payload, options).await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        options: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.0.put_multipart_opts(location, options).await
    }

    fn delete_stream(&self, locations: BoxStream<'static, Result<Path>>) -> BoxStream<'static, Result<Path>> {
        self.0.delete_stream(locations)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.0.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.0.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.0.copy_opts(from, to, options).await
    }
}

#[cfg(test)]
mod tests {
    use object_store::ObjectStoreExt;
    use object_store::memory::InMemory;

    use super::*;

    /// Starts a download of "abcdef" that delivers "ab", and is cut ten minutes later.
    async fn cut_download() -> Download {
        let (store, location) = (Arc::new(InMemory::new()), Path::from("backup"));
        let if_match = store.put(&location, "abcdef".into()).await.unwrap().e_tag;
        let cut = stream::once(async {
            sleep(Duration::from_secs(600)).await;
            Err(Error::Generic { store: "S3", source: "connection reset".into() })
        });
        let body = Some(stream::iter([Ok("ab".into())]).chain(cut).boxed());
        let options = GetOptions { if_match, ..GetOptions::default() };
        let mut download = Download { store, location, options, remaining: 0..6, body };
        assert_eq!(download.next().await.unwrap().unwrap(), "ab");
        download
    }

    #[tokio::test(start_paused = true)]
    async fn a_download_that_is_cut_late_resumes_unless_the_object_has_changed() {
        let mut download = cut_download().await;
        assert_eq!(download.next().await.unwrap().unwrap(), "cdef");
        assert_eq!(download.next().await.unwrap(), None);

        let mut download = cut_download().await;
        download.store.put(&download.location, "ABCDEF".into()).await.unwrap();
        assert!(matches!(download.next().await, Err(Error::Precondition { .. })));
    }
}
