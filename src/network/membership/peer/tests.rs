use rumormq_mqtt::topic::Topic;
use rumormq_stream::WaitingPublisher;

use super::*;

struct Publisher;

impl WaitingPublisher for Publisher {
    fn confirm(&self, _: &[Receipt], _: Instant) {}
}

#[test]
fn a_publisher_does_not_wait_for_a_peer_that_was_removed() {
    let budget = Arc::new(ForwardBudget::new(usize::MAX, Arc::default()));
    budget.wait_for_storage(true);
    let name = NodeName::parse("gone@host").expect("a name");
    let peer = Peer::new(name, ForwardLimits::default(), budget, WaitFor::Cluster, Arc::default());
    let message = Arc::new(Message::new(Topic::new("t").expect("a topic"), ""));
    for (slot, has_ended) in [(1, false), (2, true)] {
        peer.stream().has_ended = has_ended;
        let (receipt, mut done) = (Receipt { to: Arc::new(Publisher), slot }, Vec::new());
        let publication = PublishNumberAndStamp { number: slot, retained: None };
        peer.forward(publication, message.clone(), None, Some(receipt), clock::now(), &mut done);
        assert_eq!(done.len(), usize::from(has_ended));
    }
}
