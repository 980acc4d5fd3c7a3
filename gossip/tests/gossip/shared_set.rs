//! Members of a [`SharedSet`] on real sockets.

use std::net::SocketAddr;
use std::time::Duration;

use rumormq_gossip::seal::{ClusterKeys, Cookie, DerivationCost};
use rumormq_gossip::{JoinError, NodeName, SharedSet, SharedSetConfig};
use tokio::net::UdpSocket;

fn config(name: &str, seed: Option<SocketAddr>) -> SharedSetConfig {
    let name = NodeName::parse(&format!("{name}@here")).unwrap();
    let mut config = SharedSetConfig::new("set", name, "127.0.0.1:0".parse().unwrap());
    config.seeds.extend(seed.map(|it| it.to_string()));
    config
}

async fn join(name: &str, seed: Option<&SharedSet>) -> SharedSet {
    SharedSet::join(config(name, seed.map(SharedSet::address))).await.unwrap()
}

async fn awaits(set: &mut SharedSet, expected: &[impl AsRef<[u8]>]) {
    let expected = expected.iter().map(|it| it.as_ref().to_vec()).collect();
    while set.elements() != expected {
        let changed = tokio::time::timeout(Duration::from_secs(60), set.changed()).await;
        assert!(changed.is_ok(), "the set has {} elements, not {}", set.elements().len(), expected.len());
    }
}

#[tokio::test]
async fn an_element_stays_until_each_member_that_has_inserted_it_removes_it_or_goes() {
    let mut first = join("first", None).await;
    let second = join("second", Some(&first)).await;
    let mut third = join("third", Some(&second)).await;
    for (set, elements) in [(&first, ["both", "one"]), (&second, ["both", "two"])] {
        elements.iter().for_each(|it| set.insert(it).unwrap());
    }
    awaits(&mut third, &["both", "one", "two"]).await;
    assert!(first.remove("both") && first.remove("one") && !first.remove("two"));
    awaits(&mut third, &["both", "two"]).await;

    drop(second);
    let again = join("second", Some(&third)).await;
    again.insert("anew").unwrap();
    awaits(&mut first, &["anew"]).await;
    again.leave().await;
    awaits(&mut first, &[""; 0]).await;
    awaits(&mut third, &[""; 0]).await;
}

#[tokio::test]
#[ignore = "slow"]
async fn a_large_set_crosses_a_network_that_loses_every_fifth_datagram() {
    let lossy = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let port = std::net::UdpSocket::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let first = join("first", None).await;
    let elements = Vec::from_iter((0..400).map(|number| format!("element {number}")));
    elements.iter().for_each(|it| first.insert(it).unwrap());
    let (seed, mut behind) = (first.address(), config("second", Some(first.address())));
    (behind.listen, behind.advertise) = (port, Some(lossy.local_addr().unwrap()));
    let mut second = SharedSet::join(behind).await.unwrap();
    tokio::spawn(async move {
        let mut datagram = vec![0; 1 << 16];
        for number in (0..5).cycle() {
            let (len, from) = lossy.recv_from(&mut datagram).await.unwrap();
            if number != 0 {
                lossy.send_to(&datagram[..len], if from == port { seed } else { port }).await.unwrap();
            }
        }
    });
    awaits(&mut second, &elements).await;
}

#[tokio::test]
async fn only_members_with_the_key_share_the_set() {
    let with_key = |name, seed, secret: &[u8]| {
        let (mut config, cookies) = (config(name, seed), [Cookie::new(secret).unwrap()]);
        config.keys = Some(ClusterKeys::derive_at_cost("set", &cookies, DerivationCost::CHEAP).unwrap());
        SharedSet::join(config)
    };
    let mut first = with_key("first", None, b"the secret of the set").await.unwrap();
    let stranger = with_key("stranger", Some(first.address()), b"a guess at the secret").await.unwrap();
    stranger.insert("forged").unwrap();
    first.insert("one").unwrap();
    let mut second = with_key("second", Some(first.address()), b"the secret of the set").await.unwrap();
    awaits(&mut second, &["one"]).await;
    second.insert("two").unwrap();
    awaits(&mut first, &["one", "two"]).await;
    assert_eq!(stranger.elements().len(), 1);
}

#[tokio::test]
async fn mistakes_are_refused() {
    assert!(join("first", None).await.insert([0; SharedSet::ELEMENT_LEN_MAX + 1]).is_err());
    let mut unreachable = config("second", None);
    unreachable.advertise = Some("0.0.0.0:7001".parse().unwrap());
    assert!(matches!(SharedSet::join(unreachable).await, Err(JoinError::Unspecified(_))));
}
