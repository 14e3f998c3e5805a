package io.arrowraft.cli.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** One name for one thing, no package that needs itself, and nothing that nobody uses. */
class TidinessIT {
  /** Names that two classes share, each with its reason. */
  private static final Map<String, String> SHARED_NAMES =
      Map.of(
          "InvariantViolation", "the Raft core knows the JDK alone, and needs its own",
          "RegionInfo", "TiKV and PD both say so, of what a client is told and of what PD keeps",
          "Snapshot", "of Raft's state machine, and of a transaction",
          "Outcome", "of an execution, and of a simulated client's operation",
          "KeyValueBatch", "what the coprocessor's engine reads, and what storage fills");

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.arrowraft.(**)").should().beFreeOfCycles().check(House.CLASSES);
  }

  @Test
  void publicClassesHaveNamesOfTheirOwn() {
    Map<String, Set<String>> owners = new TreeMap<>();
    for (JavaClass type : House.CLASSES) {
      if (isOurs(type) && type.getModifiers().contains(JavaModifier.PUBLIC)) {
        owners.computeIfAbsent(type.getSimpleName(), name -> new TreeSet<>()).add(type.getName());
      }
    }
    owners.values().removeIf(names -> names.size() == 1);
    SHARED_NAMES.keySet().forEach(owners::remove);
    assertThat(owners).as("name one of each by what sets it apart").isEmpty();
  }

  /** Public classes may be there for users, and are left out. */
  @Test
  void nothingIsLeftThatNobodyUses() {
    Set<JavaClass> used = new HashSet<>();
    for (JavaClass type : House.CLASSES) {
      JavaClass user = outermost(type);
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        JavaClass needed = outermost(dependency.getTargetClass());
        if (!needed.equals(user)) {
          used.add(needed);
        }
      }
    }
    assertThat(House.CLASSES)
        .filteredOn(TidinessIT::isOurs)
        .filteredOn(type -> !type.getModifiers().contains(JavaModifier.PUBLIC))
        .filteredOn(type -> !type.getSimpleName().equals("package-info"))
        .filteredOn(type -> !used.contains(type))
        .isEmpty();
  }

  private static boolean isOurs(JavaClass type) {
    return type.isTopLevelClass() && !(type.getPackageName() + ".").contains(".proto.");
  }

  private static JavaClass outermost(JavaClass type) {
    JavaClass at = type;
    while (at.getEnclosingClass().isPresent()) {
      at = at.getEnclosingClass().get();
    }
    return at;
  }
}
