package io.arrowraft.cli.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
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

/** Checks the code for duplicate public class names, package cycles and unused classes. */
class CodeStructureIT {
  @Test
  void packagesHaveNoCycles() {
    slices()
        .matching("io.arrowraft.(**)")
        .should()
        .beFreeOfCycles()
        .check(ProductionClasses.CLASSES);
  }

  /** Spark copies plan nodes and expressions by calling their constructors reflectively. */
  @Test
  void sparkPlanNodesArePublic() {
    classes()
        .that()
        .areAssignableTo("org.apache.spark.sql.catalyst.trees.TreeNode")
        .should()
        .bePublic()
        .check(ProductionClasses.CLASSES);
  }

  @Test
  void publicClassNamesAreUnique() {
    Map<String, Set<String>> owners = new TreeMap<>();
    for (JavaClass type : ProductionClasses.CLASSES) {
      if (isOurs(type) && type.getModifiers().contains(JavaModifier.PUBLIC)) {
        owners.computeIfAbsent(type.getSimpleName(), name -> new TreeSet<>()).add(type.getName());
      }
    }
    owners.values().removeIf(names -> names.size() == 1);
    assertThat(owners).as("public classes that share a name; rename one of each").isEmpty();
  }

  /** Public classes are exempt, because they may exist only for applications. */
  @Test
  void everyNonPublicClassIsUsed() {
    Set<JavaClass> used = new HashSet<>();
    for (JavaClass type : ProductionClasses.CLASSES) {
      JavaClass user = outermost(type);
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        JavaClass needed = outermost(dependency.getTargetClass());
        if (!needed.equals(user)) {
          used.add(needed);
        }
      }
    }
    assertThat(ProductionClasses.CLASSES)
        .filteredOn(CodeStructureIT::isOurs)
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
