package io.holdfast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.error.HoldfastException;
import io.holdfast.tools.FakeNode.Reply;
import io.holdfast.tools.FakeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After a site failover, the old site may restart without knowing that it has been replaced. */
@Timeout(60)
class SitesTest {
  private static final Reply OK = Reply.ok("{}");
  private static final Reply BAD_GATEWAY = new Reply(502, "<html>");
  private static final String OLD_SITE = "'epoch':'old','learners':[2],'leaderId':1";
  private static final String SUCCESSOR = "'epoch':'new','replaces':['old'],'learners':[],'leaderId':2";

  private volatile Reply oldReply;
  private volatile Reply standbyReply = OK;
  private final FakeNode old = new FakeNode(n -> oldReply);
  private final FakeNode standby = new FakeNode(n -> standbyReply);
  private final FakeNode third = new FakeNode(n -> OK);
  private final HoldfastClient client = HoldfastClient.builder().endpoints(old.address(), standby.address(), third.address()).build();

  SitesTest() throws IOException {
    oldReply = OK.withHeader("holdfast-leader", old.address());
    old.onProbe(view(1, OLD_SITE));
    standby.onProbe(view(2, OLD_SITE));
    third.onProbe(view(3, OLD_SITE));
  }

  @AfterEach
  void close() {
    client.close();
    Stream.of(old, standby, third).forEach(FakeNode::close);
  }

  @Test
  void concurrentFirstWritesShareOneSurveyAndGoToTheSuccessor() {
    Semaphore probes = promote();
    IntStream.range(0, 15).mapToObj(n -> client.async().retire("S1", "A")).toList().forEach(CompletableFuture::join);
    assertEquals(0, old.requests.size() + third.requests.size());
    assertTrue(probes.availablePermits() < 15);
  }

  @Test
  void neitherAHintNorAFailureLeadsToTheOldSiteOrToAnUnknownEpoch() {
    third.onProbe(() -> null);
    promote();
    standbyReply = oldReply;
    client.retire("S1", "A");
    for (Reply reply : List.of(redirectTo(old), redirectTo(third), BAD_GATEWAY)) {
      standbyReply = reply;
      assertThrows(HoldfastException.class, () -> client.withTimeout(Duration.ofMillis(300)).retire("S1", "A"));
    }
    assertEquals(0, old.requests.size() + third.requests.size());
  }

  @Test
  void theWaitIsBoundedAndALateResponseCounts() {
    var response = new CompletableFuture<Reply>();
    standby.onProbe(response::join);
    client.retire("S1", "A");
    assertEquals(List.of(), standby.requests);
    response.complete(view(2, SUCCESSOR));
    writeUntilTheStandbyIsUsed();
  }

  @Test
  void aFailedAttemptCausesANewSurvey() {
    client.retire("S1", "A");
    promote();
    oldReply = BAD_GATEWAY;
    IntStream.range(0, 3).forEach(n -> client.retire("S1", "A"));
    assertEquals(List.of(), third.requests);
  }

  @Test
  void aRunningClientLeavesTheOldSiteAndReturnsToItsAddress() {
    client.retire("S1", "A");
    promote();
    writeUntilTheStandbyIsUsed();
    old.requests.clear();
    old.onProbe(view(1, "'epoch':'new','learners':[]"));
    standby.close();
    client.retire("S1", "A");
    assertEquals(1, old.requests.size());
  }

  private void writeUntilTheStandbyIsUsed() {
    while (standby.requests.isEmpty()) {
      client.retire("S1", "A");
    }
  }

  /** The successor is the slower site to respond. */
  private Semaphore promote() {
    return standby.onProbe(() -> new CompletableFuture<Reply>().completeOnTimeout(view(2, SUCCESSOR), 100, TimeUnit.MILLISECONDS).join());
  }

  private Reply view(int nodeId, String fields) {
    String view = "{'nodeId':%d,'term':1,'members':[[1,'%s'],[2,'%s'],[3,'%s']],%s}"
        .formatted(nodeId, old.address(), standby.address(), third.address(), fields);
    return OK.withHeader("holdfast-topology", view.replace('\'', '"'));
  }

  private static Reply redirectTo(FakeNode node) {
    return new Reply(307, "").withHeader("location", "http://" + node.address() + "/");
  }
}
