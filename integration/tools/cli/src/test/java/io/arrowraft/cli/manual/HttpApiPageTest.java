package io.arrowraft.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.RoleTable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the HTTP API reference from {@code roles.txt}. The tests of the two HTTP handlers check
 * that every route is listed in that file.
 */
class HttpApiPageTest {
  private static final List<String> HEADER = List.of("Method", "Path", "Role", "Description");
  private static final Pattern ROUTE = Pattern.compile("[a-z -]+ (([A-Z]+) (/\\S*))");

  @Test
  void describesEveryRoute() throws IOException {
    Map<String, List<List<String>>> sections = new LinkedHashMap<>();
    List<String> described = new ArrayList<>();
    List<String> comment = new ArrayList<>();
    String heading = "";
    for (String line : roleFile()) {
      Matcher route = ROUTE.matcher(line);
      if (line.startsWith("# ")) {
        comment.add(line.substring(2));
        continue;
      }
      if (line.startsWith("## ")) {
        heading = line;
      } else if (route.matches() && !comment.isEmpty()) {
        described.add(route.group(1));
        sections
            .computeIfAbsent(heading, key -> new ArrayList<>())
            .add(
                List.of(
                    route.group(2),
                    "`" + route.group(3) + "`",
                    RoleTable.instance().all().get(route.group(1)).role().toString(),
                    String.join(" ", comment)));
      }
      comment.clear();
    }

    assertThat(described)
        .as("routes that have a description in the comment above their line in roles.txt")
        .containsExactlyElementsOf(
            RoleTable.instance().all().keySet().stream()
                .filter(call -> call.contains(" "))
                .toList());
    Manual.assertGenerated(
        "reference/http-api.md",
        "routes",
        sections.entrySet().stream()
            .map(section -> section.getKey() + "\n\n" + Manual.table(HEADER, section.getValue()))
            .collect(joining("\n")));
  }

  private static List<String> roleFile() throws IOException {
    try (InputStream file = RoleTable.class.getResourceAsStream("roles.txt")) {
      return new String(file.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
