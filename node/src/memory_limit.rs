//! Finds how much memory the node may use, so that an alert can fire before the kernel kills it. `http::metrics` exports it.

use std::path::Path;

/// The lowest of the machine's memory and the limits of this process's control groups, in bytes. Returns `None` on a system
/// without Linux's `/proc`.
pub fn memory_limit_bytes() -> Option<u64> {
    lowest_limit(|path| std::fs::read_to_string(path).ok())
}

fn lowest_limit(read: impl Fn(&Path) -> Option<String>) -> Option<u64> {
    let mut limits = Vec::from_iter(read(Path::new("/proc/meminfo")).as_deref().and_then(total_bytes));
    for line in read(Path::new("/proc/self/cgroup")).unwrap_or_default().lines() {
        let mut fields = line.splitn(3, ':').skip(1);
        let (Some(controllers), Some(group)) = (fields.next(), fields.next()) else { continue };
        let (mount, file) = if controllers.is_empty() {
            ("/sys/fs/cgroup", "memory.max")
        } else if controllers.split(',').any(|name| name == "memory") {
            ("/sys/fs/cgroup/memory", "memory.limit_in_bytes")
        } else {
            continue;
        };
        // The limits of a group's ancestors apply too. A group without a limit has `max`, which is not a number.
        for group in Path::new(group.trim_start_matches('/')).ancestors() {
            let text = read(&Path::new(mount).join(group).join(file));
            limits.extend(text.and_then(|text| text.trim().parse::<u64>().ok()));
        }
    }
    limits.into_iter().min()
}

fn total_bytes(meminfo: &str) -> Option<u64> {
    let total = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:"))?;
    total.split_whitespace().next()?.parse::<u64>().ok()?.checked_mul(1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MEMINFO: (&str, &str) = ("/proc/meminfo", "MemTotal:       8 kB\nMemFree:        1 kB\n");

    fn limit(files: &[(&str, &str)]) -> Option<u64> {
        lowest_limit(|path| files.iter().find(|file| Path::new(file.0) == path).map(|file| file.1.to_owned()))
    }

    #[test]
    fn the_lowest_limit_of_the_machine_and_the_control_groups_applies() {
        assert_eq!(limit(&[]), None);
        let unified = ("/proc/self/cgroup", "0::/system.slice/node.service\n");
        let unlimited = ("/sys/fs/cgroup/system.slice/node.service/memory.max", "max\n");
        assert_eq!(limit(&[MEMINFO, unified, unlimited]), Some(8192));
        let parent = ("/sys/fs/cgroup/system.slice/memory.max", "4096\n");
        assert_eq!(limit(&[MEMINFO, unified, unlimited, parent]), Some(4096));

        // A container sees its own group at the root of the mount.
        let legacy = ("/proc/self/cgroup", "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n");
        let root = ("/sys/fs/cgroup/memory/memory.limit_in_bytes", "2048\n");
        assert_eq!(limit(&[MEMINFO, legacy, root]), Some(2048));
    }
}
