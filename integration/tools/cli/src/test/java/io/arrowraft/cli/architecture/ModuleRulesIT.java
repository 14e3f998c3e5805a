package io.arrowraft.cli.architecture;

import static io.arrowraft.cli.architecture.ModuleRule.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.net.URL;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the poms and the compiled classes against the table of modules in the manual. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ModuleRulesIT {
  private final List<String> modules = Pom.in(ROOT).moduleDirectories();
  private final Map<String, String> modulesByArtifact =
      modules.stream()
          .collect(
              Collectors.toMap(
                  module -> Pom.in(ROOT.resolve(module)).artifact(), module -> module));
  private final Map<String, String> modulesByClass = new HashMap<>();

  @Test
  void everyModuleOfTheProductHasARule() throws IOException {
    assertThat(modules)
        .filteredOn(module -> !module.startsWith("integration/testing/"))
        .containsExactlyInAnyOrderElementsOf(
            ModuleRule.all().stream().map(ModuleRule::module).toList());
  }

  @ParameterizedTest
  @MethodSource("io.arrowraft.cli.architecture.ModuleRule#all")
  void pomDeclaresOnlyAllowedDependencies(ModuleRule rule) {
    Pom pom = Pom.in(ROOT.resolve(rule.module()));

    assertThat(pom.arrowraftArtifacts()).map(modulesByArtifact::get).isSubsetOf(rule.modules());
    assertThat(pom.libraryGroups())
        .allMatch(
            group ->
                Library.of(group)
                    .map(rule.libraries()::contains)
                    .orElse(rule.allowsOtherLibraries()),
            "is allowed in " + rule);
  }

  /** Maven also puts transitive dependencies on the class path, so the poms do not prove this. */
  @Test
  void classesUseOnlyAllowedDependencies() throws IOException {
    Map<String, ModuleRule> rules =
        ModuleRule.all().stream().collect(Collectors.toMap(ModuleRule::module, rule -> rule));

    List<String> violations =
        ProductionClasses.CLASSES.stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(use -> !isAllowed(use, rules.get(moduleOf(use.getOriginClass()))))
            .map(use -> use.getOriginClass().getName() + " uses " + use.getTargetClass().getName())
            .distinct()
            .sorted()
            .toList();

    assertThat(violations).as("dependencies that internals.md does not allow").isEmpty();
  }

  private boolean isAllowed(Dependency dependency, ModuleRule rule) {
    JavaClass target = dependency.getTargetClass().getBaseComponentType();
    if (!target.getName().startsWith("io.arrowraft.")) {
      return Library.of(target.getPackageName()).map(rule.libraries()::contains).orElse(true);
    }
    String module = moduleOf(target);
    return module.equals(rule.module()) || rule.modules().contains(module);
  }

  private String moduleOf(JavaClass type) {
    return modulesByClass.computeIfAbsent(type.getName(), this::locate);
  }

  /** Takes the longest match, because {@code kv-cluster/client/pd} also ends with {@code pd}. */
  private String locate(String className) {
    URL file = ClassLoader.getSystemResource(className.replace('.', '/') + ".class");
    return modules.stream()
        .filter(module -> file.getPath().contains("/" + module + "/target/"))
        .max(Comparator.comparingInt(String::length))
        .orElseThrow(() -> new AssertionError(file + " was not built in this checkout. Add -am."));
  }
}
