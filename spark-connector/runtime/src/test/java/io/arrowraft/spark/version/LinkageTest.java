package io.arrowraft.spark.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@link Linkage} reports each kind of incompatible change, and no other change. */
class LinkageTest {
  private static final String BEFORE =
      """
      class Removed {}
      class Renamed { void run() {} }
      class Retyped { int size; }
      class Instance { static void run() {} }
      class Hidden { public void run() {} }
      class Constructed { Constructed(int a) {} }
      class Generic { java.util.List<String> names() { return null; } }
      class Kind { static void run() {} }
      class Parent {}
      class Child extends Parent {}
      interface Widened {}
      interface Callback { void run(); }
      class Hook { void run() {} }
      class Sealed { void run() {} }
      class Compatible { void run() {} }
      interface Defaulted {}
      """;

  private static final String AFTER =
      """
      class Renamed { void execute() {} }
      class Retyped { long size; }
      class Instance { void run() {} }
      class Hidden { private void run() {} }
      class Constructed { Constructed(int a, int b) {} }
      class Generic { java.util.List<Integer> names() { return null; } }
      interface Kind { static void run() {} }
      class Parent {}
      class Child {}
      interface Widened { void added(); }
      interface Callback { void run(int a); }
      class Hook { void run(int a) {} }
      class Sealed { final void run() {} }
      class Compatible extends Base { void added() {} }
      class Base { void run() {} }
      interface Defaulted { default void added() {} }
      """;

  private static final String USERS =
      """
      class UsesRemoved { boolean f(Object o) { return o instanceof Removed; } }
      class UsesRenamed { Runnable f(Renamed o) { return o::run; } }
      class UsesRetyped { int f(Retyped o) { return o.size; } }
      class UsesInstance { void f() { Instance.run(); } }
      class UsesHidden { void f(Hidden o) { o.run(); } }
      class UsesConstructed { Object f() { return new Constructed(1); } }
      class UsesGeneric { String f(Generic o) { return o.names().get(0); } }
      class UsesKind { void f() { Kind.run(); } }
      class UsesChild { Parent f(Child o) { return o; } }
      class UsesWidened implements Widened {}
      class UsesCallback { Callback f() { return () -> {}; } }
      class UsesHook extends Hook { void run() {} }
      class UsesSealed extends Sealed { void run() {} }
      class Unaffected extends Compatible implements Defaulted { void run() { super.run(); } }
      """;

  @TempDir private Path directory;

  @Test
  void reportsExactlyTheClassesThatAChangeBreaks() throws IOException {
    Path before = jar("before", BEFORE, directory);
    Path after = jar("after", AFTER, directory);
    Path users = jar("users", USERS, before);

    assertThat(Linkage.differences(users, List.of(before), List.of(after)))
        .extracting(Linkage.Difference::user)
        .hasSameElementsAs(
            USERS
                .lines()
                .map(line -> line.split(" ")[1])
                .filter(name -> name.startsWith("Uses"))
                .toList());
  }

  private Path jar(String name, String source, Path library) throws IOException {
    Path file = Files.writeString(directory.resolve(name + ".java"), source);
    Path classes = directory.resolve(name);
    Path jar = directory.resolve(name + ".jar");
    run("javac", "-proc:none", "-cp", library + "", "-d", classes + "", file + "");
    run("jar", "cf", jar + "", "-C", classes + "", ".");
    return jar;
  }

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
