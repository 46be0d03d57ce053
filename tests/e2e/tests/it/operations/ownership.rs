//! `recover` and `restore`, run as root, leave files that belong to the user who owns the data.

use std::fs;
use std::os::unix::fs::{MetadataExt, chown, lchown, symlink};
use std::path::{Path, PathBuf};

use holdfast_kit::scenario::backup::Shop;
use holdfast_kit::{Requirement, skip};

const SERVICE: (u32, u32) = (54_321, 54_322);
const ROOT: (u32, u32) = (0, 0);

/// Returns `path` and everything below it, without following links.
fn tree(path: &Path) -> Vec<PathBuf> {
    let entries = path.symlink_metadata().unwrap().is_dir().then(|| fs::read_dir(path).unwrap());
    let below = entries.into_iter().flatten().flat_map(|entry| tree(&entry.unwrap().path()));
    below.chain([path.to_owned()]).collect()
}

fn owner(path: &Path) -> (u32, u32) {
    let metadata = path.symlink_metadata().unwrap();
    (metadata.uid(), metadata.gid())
}

/// Gives a tree to the service user. Reports a skip and returns `false` if this process may not.
fn give_to_service(path: &Path) -> bool {
    let given = tree(path).iter().try_for_each(|path| lchown(path, Some(SERVICE.0), Some(SERVICE.1)));
    given.inspect_err(|error| skip(Requirement::Root, &error.to_string())).is_ok()
}

fn not_of_service(path: &Path) -> Vec<PathBuf> {
    tree(path).into_iter().filter(|path| owner(path) != SERVICE).collect()
}

async fn recover(shop: &Shop, dir: &Path) -> (i32, String) {
    shop.run(&["recover", "--id", "1", "--dir", dir.to_str().unwrap(), "--accept-data-loss"]).await
}

#[tokio::test]
async fn recover_keeps_the_owner_of_the_data_and_logs_what_it_did() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 5).await;
    shop.cluster.nodes[0].kill().await;
    let (dir, outside) = (shop.cluster.nodes[0].dir.clone(), PathBuf::from(shop.path("outside")));
    fs::create_dir(&outside).unwrap();
    fs::write(outside.join("file"), "").unwrap();
    symlink(&outside, dir.join("link")).unwrap();
    if !give_to_service(&dir) {
        return;
    }
    let (code, text) = recover(&shop, &dir).await;
    assert!(code == 0 && text.contains("are lost"), "{text}");
    assert_eq!(not_of_service(&dir), Vec::<PathBuf>::new());
    assert_eq!(owner(&outside.join("file")), ROOT, "a link does not hand over root's files");

    // The top directory of a volume often belongs to root, and the files in it to the service.
    chown(&dir, Some(ROOT.0), Some(ROOT.1)).unwrap();
    assert_eq!(recover(&shop, &dir).await.0, 0);
    assert_eq!(not_of_service(&dir), [dir.as_path()]);
    assert_eq!(fs::read_to_string(dir.join("recoveries.log")).unwrap().lines().count(), 2);
}

#[tokio::test]
async fn a_failed_recover_leaves_nothing_that_belongs_to_root() {
    let shop = Shop::with_one_node().await;
    let dir = PathBuf::from(shop.path("empty"));
    let (code, text) = recover(&shop, &dir).await;
    assert!(code == 2 && text.contains("cannot read the data directory") && !dir.exists(), "{text}");
    fs::create_dir(&dir).unwrap();
    if !give_to_service(&dir) {
        return;
    }
    let (code, text) = recover(&shop, &dir).await;
    assert!(code == 2 && text.contains("no identity file"), "{text}");
    assert_eq!(not_of_service(&dir), Vec::<PathBuf>::new());
}

#[tokio::test]
async fn restore_gives_what_it_creates_to_the_owner_of_the_nearest_existing_directory() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 5).await;
    shop.back_up("full", &[]).await;
    let (full, home) = (shop.path("full"), PathBuf::from(shop.path("home")));
    // A file in the place of the second member's directory makes the restore fail after it has written the first.
    fs::create_dir_all(home.join("blocked")).unwrap();
    fs::write(home.join("blocked/node-2.partial"), "").unwrap();
    if !give_to_service(&home) {
        return;
    }
    let unrelated = home.join("unrelated");
    fs::write(&unrelated, "").unwrap();
    let members = "1=127.0.0.1:1/127.0.0.1:2,2=127.0.0.1:3/127.0.0.1:4";
    for (into, expected) in [("", 0), ("new/deeper", 0), ("blocked", 2)] {
        let into = home.join(into);
        let (code, text) =
            shop.run(&["restore", &full, "--cluster", members, "--into", into.to_str().unwrap()]).await;
        assert!(code == expected && into.join("node-1").is_dir() == (code == 0), "{text}");
        assert_eq!(not_of_service(&home), [unrelated.as_path()]);
    }
}
