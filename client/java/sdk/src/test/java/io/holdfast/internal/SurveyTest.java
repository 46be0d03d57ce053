package io.holdfast.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cases in which a silent seed must not delay writes. */
class SurveyTest {
  private static final List<String> SEEDS = List.of("a:1", "b:1");

  @Test
  void aClusterWithoutAStandbyOrAServerWithoutATopologyEndsTheWaitForGood() {
    for (String view : List.of("{'epoch':'e','learners':[]}", "")) {
      var sites = new Sites(SEEDS);
      assertEquals(SEEDS, sites.beginSurvey());
      respond(sites, "a:1", view);
      assertFalse(sites.isSurveying());
      sites.suspectFailover();
      assertEquals(List.of(), sites.beginSurvey());
    }
  }

  @Test
  void aLostVoterCausesASurveyThatDoesNotWaitForIt() {
    var sites = new Sites(SEEDS);
    String standby = "{'epoch':'e','nodeId':2,'learners':[2]}";
    sites.beginSurvey();
    respond(sites, "a:1", "{'epoch':'e','nodeId':1,'learners':[2]}");
    respond(sites, "b:1", standby);
    sites.unreachable("a:1");
    assertEquals(SEEDS, sites.beginSurvey());
    respond(sites, "b:1", standby);
    assertFalse(sites.isSurveying());
  }

  @Test
  void oneSeedIsNeverSurveyed() {
    assertEquals(List.of(), new Sites(List.of("a:1")).beginSurvey());
  }

  private static void respond(Sites sites, String node, String view) {
    sites.probed(node, Json.parse(view.replace('\'', '"').getBytes(UTF_8)));
  }
}
