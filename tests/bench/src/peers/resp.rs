//! The part of Valkey's protocol, RESP2, that the benchmark needs.

use std::io::Write;

use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};

use crate::failure::{During, Result, fail};

/// A connection to a server.
pub struct Connection<S>(BufReader<S>);

impl<S: AsyncRead + AsyncWrite + Unpin> Connection<S> {
    /// Wraps a connected stream.
    pub fn new(stream: S) -> Self {
        Self(BufReader::new(stream))
    }

    /// Pipelines `commands` in one write.
    pub async fn send(&mut self, commands: &[&[&str]]) -> Result<()> {
        let mut bytes = Vec::with_capacity(256);
        for command in commands {
            write!(bytes, "*{}\r\n", command.len()).during("a command")?;
            for word in *command {
                write!(bytes, "${}\r\n{word}\r\n", word.len()).during("a command")?;
            }
        }
        self.0.write_all(&bytes).await.during("Valkey")?;
        self.0.flush().await.during("Valkey")
    }

    /// Reads the reply `OK`.
    pub async fn ok(&mut self) -> Result<()> {
        let line = self.line().await?;
        if line == "+OK" { Ok(()) } else { fail(format!("Valkey replied {line:?}")) }
    }

    /// Reads a reply that is a bulk string of one line.
    pub async fn text(&mut self) -> Result<String> {
        self.number('$').await?;
        self.line().await
    }

    /// Reads a reply that is a non-negative integer.
    pub async fn integer(&mut self) -> Result<u64> {
        self.number(':').await
    }

    /// Reads a reply that is an array of non-negative integers.
    pub async fn integers(&mut self) -> Result<Vec<u64>> {
        let mut integers = Vec::new();
        for _ in 0..self.number('*').await? {
            integers.push(self.integer().await?);
        }
        Ok(integers)
    }

    /// Reads a line that consists of the type tag `tag` and a number. An error reply fails with its text.
    async fn number(&mut self, tag: char) -> Result<u64> {
        let line = self.line().await?;
        match line.strip_prefix(tag).map(str::parse) {
            Some(Ok(number)) => Ok(number),
            _ => fail(format!("Valkey replied {line:?}")),
        }
    }

    async fn line(&mut self) -> Result<String> {
        let mut line = String::new();
        if self.0.read_line(&mut line).await.during("Valkey")? == 0 {
            return fail("Valkey closed the connection");
        }
        line.truncate(line.trim_end().len());
        Ok(line)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, duplex};

    use super::*;

    #[tokio::test]
    async fn commands_are_pipelined_and_an_error_reply_fails() {
        let (client, mut server) = duplex(256);
        let mut connection = Connection::new(client);
        connection.send(&[&["GET", "a"], &["PING"]]).await.unwrap();
        let expected = "*2\r\n$3\r\nGET\r\n$1\r\na\r\n*1\r\n$4\r\nPING\r\n";
        let mut sent = vec![0; expected.len()];
        server.read_exact(&mut sent).await.unwrap();
        assert_eq!(sent, expected.as_bytes());

        server.write_all(b"$4\r\nhold\r\n*2\r\n:1\r\n:2\r\n-insufficient_stock\r\n").await.unwrap();
        drop(server);
        assert_eq!(connection.text().await.unwrap(), "hold");
        assert_eq!(connection.integers().await.unwrap(), [1, 2]);
        assert!(connection.text().await.unwrap_err().0.contains("insufficient_stock"));
        assert!(connection.integers().await.unwrap_err().0.contains("closed"));
    }
}
