package io.arrowraft.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.cli.manual.Manual.Block;
import io.arrowraft.client.Database;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the manual's {@code java} blocks and runs them, in reading order, on one embedded
 * cluster.
 *
 * <ul>
 *   <li>A block is either a complete {@code public class} with a {@code main} method, or a sequence
 *       of statements. Statements can use a connected {@code db}, an empty {@code directory} and
 *       the packages in {@link #IMPORTS}. Blocks share data, but not variables or records.
 *   <li>{@code 127.0.0.1:2379} stands for the address of the cluster.
 *   <li>A {@code text} block that directly follows must equal the output.
 *   <li>A block is compiled but not run if it uses a variable named {@code spark}, or if the line
 *       {@code <!-- compile only -->} precedes it.
 * </ul>
 */
class JavaExamplesTest {
  private static final String IMPORTS =
      Stream.of(
              "java.math",
              "java.nio.file",
              "java.time",
              "java.util",
              "java.util.concurrent",
              "java.util.stream",
              "io.arrowraft.client",
              "io.arrowraft.client.data",
              "io.arrowraft.client.error",
              "io.arrowraft.client.options",
              "io.arrowraft.embedded",
              "io.arrowraft.keys",
              "io.arrowraft.runtime.security",
              "io.arrowraft.table")
          .map(name -> "import " + name + ".*;")
          .collect(Collectors.joining(" "));

  private static final String CONTEXT =
      """
      package manual;
      public class Context {
        public static java.io.PrintStream out;
        public static io.arrowraft.client.Database db;
        public static java.nio.file.Path directory;
        public static org.apache.spark.sql.SparkSession spark;
      }
      """;

  private static final Pattern PUBLIC_CLASS = Pattern.compile("(?m)^public class (\\w+)");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;$");
  private static final Pattern SPARK = Pattern.compile("\\bspark( =|\\s*\\.\\w+\\()");

  @TempDir static Path scratch;
  private static EmbeddedCluster cluster;
  private static Database db;
  private static URLClassLoader loader;

  /** A Java code block from the manual, converted to a compilation unit. */
  private record Example(Block block, String packageName, String className, String source) {}

  @BeforeAll
  static void start() throws IOException {
    cluster =
        EmbeddedCluster.start(EmbeddedOptions.defaults(scratch.resolve("data")).withStores(1));
    db = cluster.connect();
    Path classes = Files.createDirectory(scratch.resolve("classes"));
    loader =
        new URLClassLoader(
            new URL[] {classes.toUri().toURL()}, JavaExamplesTest.class.getClassLoader());
  }

  @AfterAll
  static void stop() throws IOException {
    loader.close();
    db.close();
    cluster.close();
  }

  @TestFactory
  Stream<DynamicTest> examplesCompileAndPrintDocumentedOutput() throws IOException {
    List<Example> examples = Manual.blocks("java").stream().map(JavaExamplesTest::example).toList();
    assertThat(examples).isNotEmpty();
    assertThat(examples)
        .allSatisfy(example -> assertThat(example.source()).doesNotContain(".internal."));
    compile(examples);

    List<DynamicTest> tests = new ArrayList<>();
    for (Example example : examples) {
      if (!isCompileOnly(example.block())) {
        tests.add(dynamicTest(example.block().toString(), () -> run(example)));
      }
    }
    return tests.stream();
  }

  /**
   * Converts a code block to a compilation unit. The package is named after the manual page, and
   * the source is padded so that its line numbers match the page.
   */
  private static Example example(Block block) {
    String packageName = (block.page() + "_" + block.line()).replaceAll("\\W", "_");
    String code =
        "\n".repeat(block.line())
            + block
                .code()
                .replace("127.0.0.1:2379", cluster.pdAddress())
                .replace("System.out", "manual.Context.out");
    Matcher program = PUBLIC_CLASS.matcher(code);
    if (program.find()) {
      return new Example(
          block, packageName, program.group(1), "package " + packageName + ";" + code);
    }
    String spark =
        usesSpark(block) ? "import org.apache.spark.sql.*; import org.apache.spark.sql.Row;" : "";
    String source =
        String.join(
            " ",
            "package " + packageName + ";",
            IMPORTS,
            spark,
            IMPORT.matcher(code).results().map(line -> line.group()).collect(Collectors.joining()),
            "public class Example extends manual.Context {",
            "public static void main(String[] args) throws Exception {",
            IMPORT.matcher(code).replaceAll(""),
            "}}");
    return new Example(block, packageName, "Example", source);
  }

  private static void compile(List<Example> examples) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8"));
    arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
    arguments.addAll(List.of("-d", scratch.resolve("classes").toString()));
    arguments.add(write("manual", "Context", CONTEXT));
    for (Example example : examples) {
      arguments.add(write(example.packageName(), example.className(), example.source()));
    }
    ByteArrayOutputStream messages = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, messages, messages, arguments.toArray(String[]::new));
    assertThat(exitCode).as(messages.toString(UTF_8)).isZero();
  }

  private static String write(String packageName, String className, String source)
      throws IOException {
    Path directory = Files.createDirectories(scratch.resolve("sources").resolve(packageName));
    return Files.writeString(directory.resolve(className + ".java"), source).toString();
  }

  private static void run(Example example) throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Class<?> context = loader.loadClass("manual.Context");
    context.getField("out").set(null, new PrintStream(output, true, UTF_8));
    context.getField("db").set(null, db);
    context.getField("directory").set(null, Files.createTempDirectory(scratch, "example"));

    loader
        .loadClass(example.packageName() + "." + example.className())
        .getMethod("main", String[].class)
        .invoke(null, (Object) new String[0]);

    Optional<String> expected = documentedOutput(example.block());
    if (expected.isPresent()) {
      assertThat(output.toString(UTF_8))
          .as("output of %s", example.block())
          .isEqualToNormalizingNewlines(expected.get());
    }
  }

  private static boolean usesSpark(Block block) {
    return SPARK.matcher(block.code()).find();
  }

  private static boolean isCompileOnly(Block block) throws IOException {
    String before = String.join("\n", linesOf(block).subList(0, block.line() - 1));
    return usesSpark(block) || before.strip().endsWith("<!-- compile only -->");
  }

  private static Optional<String> documentedOutput(Block block) throws IOException {
    List<String> lines = linesOf(block);
    int afterClosingFence = block.line() + (int) block.code().lines().count() + 1;
    int nextLine =
        IntStream.range(afterClosingFence, lines.size())
            .filter(index -> !lines.get(index).isBlank())
            .map(index -> index + 1)
            .findFirst()
            .orElse(0);
    return Manual.blocks(block.page()).stream()
        .filter(next -> next.line() == nextLine && next.language().equals("text"))
        .map(Block::code)
        .findFirst();
  }

  private static List<String> linesOf(Block block) throws IOException {
    return Files.readAllLines(Manual.ROOT.resolve(block.page()));
  }
}
