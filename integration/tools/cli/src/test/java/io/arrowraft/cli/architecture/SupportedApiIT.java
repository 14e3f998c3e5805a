package io.arrowraft.cli.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Keeps the supported Java API small, documented and free of internal types. */
class SupportedApiIT {
  private static final Path ROOT = SourceTree.root();
  private static final List<String> PACKAGES =
      List.of(
          "io.arrowraft.client",
          "io.arrowraft.client.data",
          "io.arrowraft.client.error",
          "io.arrowraft.client.options");

  /** The value and schema types of other modules that the API's signatures may use. */
  private static final Set<String> BORROWED =
      Set.of(
          "io.arrowraft.keys.Bytes",
          "io.arrowraft.keys.Timestamp",
          "io.arrowraft.runtime.Priority",
          "io.arrowraft.runtime.security.SecurityOptions",
          "io.arrowraft.table.AutoId",
          "io.arrowraft.table.Column",
          "io.arrowraft.table.ColumnGenerator",
          "io.arrowraft.table.DataType",
          "io.arrowraft.table.MySqlType",
          "io.arrowraft.table.OnUpdate",
          "io.arrowraft.table.RowExpression",
          "io.arrowraft.table.SchemaEdit",
          "io.arrowraft.table.Struct",
          "io.arrowraft.table.TableConstraint",
          "io.arrowraft.table.TableName",
          "io.arrowraft.table.TableSchema",
          "io.arrowraft.table.Variant",
          "io.micrometer.core.instrument.MeterRegistry");

  private static final Pattern INTERNAL_IMPORT =
      Pattern.compile("io\\.arrowraft\\.([\\w.]*internal|kv\\.|catalog\\.)");

  @Test
  void signaturesUseOnlySupportedTypes() {
    Set<String> leaks = new TreeSet<>();
    for (JavaClass type : supported()) {
      type.getAllRawSuperclasses().forEach(parent -> check(type.getName(), parent, leaks));
      type.getAllRawInterfaces().forEach(parent -> check(type.getName(), parent, leaks));
      for (JavaMember member : type.getMembers()) {
        if (member.getModifiers().contains(JavaModifier.PUBLIC)
            || member.getModifiers().contains(JavaModifier.PROTECTED)) {
          member.getAllInvolvedRawTypes().forEach(used -> check(member.getFullName(), used, leaks));
        }
      }
    }
    assertThat(leaks).isEmpty();
  }

  @Test
  void clientHasOnlySupportedAndInternalPackages() {
    assertThat(ProductionClasses.CLASSES.stream().map(JavaClass::getPackageName).distinct())
        .filteredOn(name -> (name + ".").startsWith("io.arrowraft.client."))
        .filteredOn(name -> !name.matches("io\\.arrowraft\\.client\\.(internal.*|layout)"))
        .containsExactlyInAnyOrderElementsOf(PACKAGES);
  }

  @Test
  void supportedPackagesAreNullMarked() throws ClassNotFoundException {
    for (String name : PACKAGES) {
      assertThat(Class.forName(name + ".package-info")).hasAnnotation(NullMarked.class);
    }
  }

  @Test
  void examplesUseNoInternalTypes() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve("integration/examples/src"))) {
      assertThat(files.filter(Files::isRegularFile))
          .isNotEmpty()
          .allSatisfy(file -> assertThat(file).content().doesNotContainPattern(INTERNAL_IMPORT));
    }
  }

  @Test
  void everyPublicDeclarationHasJavadoc() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String name : PACKAGES) {
      String module = name.equals("io.arrowraft.client") ? "java" : "types";
      Path directory =
          ROOT.resolve("kv-cluster/client/" + module + "/src/main/java/" + name.replace('.', '/'));
      try (Stream<Path> files = Files.list(directory)) {
        files.filter(Files::isRegularFile).forEach(sources::add);
      }
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<String> undocumented = new ArrayList<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree unit : task.parse()) {
        for (Tree type : unit.getTypeDecls()) {
          TreePath path = new TreePath(new TreePath(unit), type);
          findUndocumented(DocTrees.instance(task), path, "", undocumented);
        }
      }
    }
    assertThat(undocumented).isEmpty();
  }

  private static void findUndocumented(
      DocTrees docs, TreePath path, String owner, List<String> undocumented) {
    ModifiersTree modifiers;
    String name;
    if (path.getLeaf() instanceof ClassTree type) {
      modifiers = type.getModifiers();
      name = owner + type.getSimpleName();
    } else if (path.getLeaf() instanceof MethodTree method) {
      modifiers = method.getModifiers();
      name = owner + method.getName();
    } else if (path.getLeaf() instanceof VariableTree field) {
      modifiers = field.getModifiers();
      name = owner + field.getName();
    } else {
      return;
    }
    if (!modifiers.getFlags().contains(Modifier.PUBLIC)) {
      return;
    }
    if (docs.getDocComment(path) == null && !modifiers.toString().contains("@Override")) {
      undocumented.add(name);
    }
    if (path.getLeaf() instanceof ClassTree type) {
      for (Tree member : type.getMembers()) {
        findUndocumented(docs, new TreePath(path, member), name + ".", undocumented);
      }
    }
  }

  private static List<JavaClass> supported() {
    List<JavaClass> types =
        ProductionClasses.CLASSES.stream()
            .filter(type -> PACKAGES.contains(type.getPackageName()) && isVisible(type))
            .toList();
    assertThat(types).isNotEmpty();
    return types;
  }

  private static void check(String user, JavaClass used, Set<String> leaks) {
    JavaClass type = used.getBaseComponentType();
    boolean allowed =
        type.isPrimitive()
            || type.getPackageName().startsWith("java.")
            || (PACKAGES.contains(type.getPackageName()) && isVisible(type))
            || BORROWED.contains(type.getName().replaceAll("\\$.*", ""));
    if (!allowed) {
      leaks.add(user + " uses " + type.getName());
    }
  }

  private static boolean isVisible(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && type.getEnclosingClass().map(SupportedApiIT::isVisible).orElse(true);
  }
}
