package io.arrowraft.cli.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A module's allowed dependencies: a row of the table of modules in {@code internals.md}, which is
 * the only declaration of these rules.
 *
 * @param module the module's directory, relative to the repository
 * @param modules the directories of the modules that it may use
 * @param libraries the restricted libraries that it may use
 * @param allowsOtherLibraries whether it may also use libraries that are not restricted
 */
record ModuleRule(
    String module, Set<String> modules, List<Library> libraries, boolean allowsOtherLibraries) {
  static final Path ROOT = SourceTree.root();

  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `([a-z/-]+)` \\|[^|\\n]*\\|([^|\\n]*)\\|([^|\\n]*)\\|$");
  private static final Pattern REFERENCE = Pattern.compile("`([a-z/-]+)`(\\+?)");

  /** Reads all rules. A row can refer only to earlier rows, so the rules have no cycle. */
  static List<ModuleRule> all() throws IOException {
    String page = Files.readString(ROOT.resolve("integration/docs/project/internals.md"));
    Map<String, ModuleRule> rules = new LinkedHashMap<>();
    for (MatchResult row : ROW.matcher(page).results().toList()) {
      String module = row.group(1);
      Set<String> modules = modulesIn(row.group(2), rules);
      String libraries = row.group(3).strip();
      rules.put(
          module,
          new ModuleRule(module, modules, librariesIn(libraries), !libraries.startsWith("Only")));
    }
    return List.copyOf(rules.values());
  }

  private static Set<String> modulesIn(String cell, Map<String, ModuleRule> earlier) {
    Set<String> modules = new TreeSet<>();
    for (MatchResult reference : REFERENCE.matcher(cell).results().toList()) {
      ModuleRule used = resolve(reference.group(1), earlier);
      modules.add(used.module());
      if (reference.group(2).equals("+")) {
        modules.addAll(used.modules());
      }
    }
    return modules;
  }

  private static ModuleRule resolve(String name, Map<String, ModuleRule> earlier) {
    if (earlier.containsKey(name)) {
      return earlier.get(name);
    }
    List<ModuleRule> matches =
        earlier.values().stream().filter(rule -> rule.module().endsWith("/" + name)).toList();
    assertThat(matches).as("the earlier rows that `%s` refers to", name).hasSize(1);
    return matches.get(0);
  }

  private static List<Library> librariesIn(String cell) {
    return Arrays.stream(Library.values()).filter(each -> cell.contains(each.title())).toList();
  }

  @Override
  public String toString() {
    return module;
  }
}
