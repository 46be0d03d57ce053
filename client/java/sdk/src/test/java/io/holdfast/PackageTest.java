package io.holdfast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.tools.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackageTest {
  @Test
  void generatedSourcesAreCurrent() throws Exception {
    assertEquals("", Programs.run(Path.of("../../codegen"), "python3 -B generate.py --check java"));
  }

  @Test
  void bothClientsHaveEveryMethodOfThePythonSdk() throws Exception {
    String names = Programs.run(Path.of("../../python/src/holdfast/_async"),
        "grep -ohP '^    (async )?def \\K[a-z]\\w+' $(grep -l AsyncMethods *.py)").replace("holding", "with_hold").replace("_", "");
    assertTrue(names.lines().count() > 80, names);
    for (Class<?> client : List.of(HoldfastClient.class, AsyncHoldfastClient.class)) {
      var own = Stream.of(client.getMethods()).map(it -> it.getName().toLowerCase(Locale.ROOT)).toList();
      assertEquals(List.of(), names.lines().filter(it -> !own.contains(it)).toList());
    }
  }

  @Test
  void theGuideWorksFromTheInstalledJarsOutsideTheCheckout(@TempDir Path project) throws Exception {
    Programs.clusterDirectory();
    List<String> poms = blocks("xml");
    List<String> programs = blocks("java");
    String commands = blocks("sh").get(0);
    assertEquals(blocks("text").size(), programs.size());
    assertFalse(programs.isEmpty());
    Path sources = Files.createDirectories(project.resolve("src/main/java"));
    for (boolean usesSpring : List.of(false, true)) {
      Files.writeString(project.resolve("pom.xml"), poms.get(0)
          .replace("<dependencies>", "<dependencies>" + (usesSpring ? poms.get(1) : "")));
      var script = new StringBuilder(commands.substring(0, commands.indexOf("java -cp")));
      var expected = new StringBuilder();
      for (String program : programs.stream().filter(it -> it.contains("springframework") == usesSpring).toList()) {
        String name = program.replaceFirst("(?s).*public class (\\w+).*", "$1");
        Files.writeString(sources.resolve(name + ".java"), program);
        script.append(commands.substring(commands.indexOf("java -cp")).replace("Checkout", name));
        expected.append(blocks("text").get(programs.indexOf(program)));
      }
      assertEquals(expected.toString(), Programs.run(project, script.toString()));
    }
  }

  private static List<String> blocks(String language) throws IOException {
    String docs = System.getenv().getOrDefault("HOLDFAST_RELEASE_DOCS", "../../../docs");
    String guide = Files.readString(Path.of(docs, "guides/java-sdk.md"));
    return Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(guide).results().map(it -> it.group(1)).toList();
  }
}
