package io.holdfast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.tools.Programs;
import io.holdfast.tools.PublicApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Programs written against a released SDK keep working. tests/fixtures/README.md describes the records. */
class CompatibilityTest {
  private static final Path RECORDS = Path.of("../../../tests/fixtures");
  private static final List<String> RELEASES = List.of("0bb03c7", "dc21c3a", "4f4417c");

  @Test
  void thePublicApiContainsThatOfEveryRelease() throws Exception {
    var current = PublicApi.facts(Path.of("target/classes"));
    for (String release : RELEASES) {
      List<String> recorded = Files.readAllLines(RECORDS.resolve(release).resolve("sdk-java.txt"));
      assertTrue(recorded.contains("HoldfastClient is a class"), "the record is empty");
      assertEquals(List.of(), recorded.stream().filter(it -> !current.contains(it)).toList(), release);
    }
  }

  @Test
  void theProgramOfEveryReleaseCompilesAndRunsUnchanged() throws Exception {
    Programs.clusterDirectory();
    String command = "java -cp '" + System.getProperty("java.class.path") + "' SdkProgram.java";
    for (String release : RELEASES) {
      assertEquals("done\n", Programs.run(RECORDS.resolve(release), command), release);
    }
  }
}
