//! The operating system's metrics of this process, under their conventional Prometheus names. Every `/metrics` route
//! includes them.

use std::fs;

use crate::Text;

/// The clock ticks per second in which Linux reports CPU time to user space (`USER_HZ`), on every architecture.
const TICKS: f64 = 100.0;

/// Writes this process's memory, file descriptor, thread and CPU metrics. Any that `/proc` does not provide are omitted.
pub fn process(out: &mut Text) {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    if let Some(kib) = field(&status, "VmRSS:") {
        out.gauge("process_resident_memory_bytes", "Resident memory size in bytes.", kib << 10);
    }
    if let Some(kib) = field(&status, "VmSize:") {
        out.gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", kib << 10);
    }
    if let Some(threads) = field(&status, "Threads:") {
        out.gauge("process_threads", "Number of OS threads.", threads);
    }
    if let Ok(open) = fs::read_dir("/proc/self/fd") {
        // Exclude the descriptor that is open for this listing.
        out.gauge("process_open_fds", "Number of open file descriptors.", open.count().saturating_sub(1));
    }
    let limits = fs::read_to_string("/proc/self/limits").unwrap_or_default();
    if let Some(most) = field(&limits, "Max open files") {
        out.gauge("process_max_fds", "Maximum number of open file descriptors.", most);
    }
    if let Some(seconds) = fs::read_to_string("/proc/self/stat").ok().and_then(|stat| cpu_seconds(&stat)) {
        out.counter("process_cpu_seconds_total", "Total user and system CPU time in seconds.", seconds);
    }
}

/// This process's resident memory, if `/proc` tells it.
#[must_use]
pub fn resident_bytes() -> Option<u64> {
    field(&fs::read_to_string("/proc/self/status").ok()?, "VmRSS:").map(|kib| kib << 10)
}

/// Parses the first number that follows the field `name` in the text of a `/proc` file.
fn field(text: &str, name: &str) -> Option<u64> {
    let rest = text.lines().find_map(|line| line.strip_prefix(name))?;
    rest.split_whitespace().next()?.parse().ok()
}

/// Sums user and system CPU time, fields 14 and 15 of `/proc/self/stat`. Field 2, the name in parentheses, may contain spaces.
fn cpu_seconds(stat: &str) -> Option<f64> {
    let mut fields = stat.rsplit_once(')')?.1.split_whitespace().skip(11);
    let mut next = || fields.next()?.parse::<f64>().ok();
    Some((next()? + next()?) / TICKS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proc_fields_are_parsed_regardless_of_the_program_name() {
        assert_eq!(field("Name:\tx\nVmRSS:\t   120 kB\n", "VmRSS:"), Some(120));
        assert_eq!(field("Max open files            1024    4096    files", "Max open files"), Some(1024));
        assert_eq!(field("Max open files            unlimited", "Max open files"), None);
        let stat = "7 (a b) c) S 1 2 3 4 5 6 7 8 9 10 250 50 0 0";
        assert_eq!(cpu_seconds(stat), Some(3.0));
    }

    #[test]
    fn process_metrics_include_memory_open_files_and_cpu_time() {
        let mut out = Text::default();
        process(&mut out);
        let text = out.into_string();
        for name in ["process_resident_memory_bytes ", "process_open_fds ", "process_cpu_seconds_total "] {
            assert!(text.lines().any(|line| line.starts_with(name)), "{name}: {text}");
        }
    }
}
