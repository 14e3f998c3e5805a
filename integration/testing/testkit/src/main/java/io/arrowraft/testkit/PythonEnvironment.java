package io.arrowraft.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A Python virtual environment in the {@link TestCache}. The test is skipped if Python is missing
 * or a package cannot be installed.
 *
 * <pre>{@code
 * PythonEnvironment.named("flight-sql").install("pytest").python().run("-m", "pytest").success();
 * }</pre>
 */
public final class PythonEnvironment {
  private final Path home;

  private PythonEnvironment(Path home) {
    this.home = home;
  }

  /** Returns an environment, and creates it if it does not exist. */
  public static PythonEnvironment named(String name) {
    Path home = TestCache.folder(name);
    if (!Files.exists(home.resolve("bin/pip"))) {
      Program.installed("python3").runOrSkip("-m", "venv", home);
    }
    return new PythonEnvironment(home);
  }

  /** Runs {@code pip install} with these arguments. */
  public PythonEnvironment install(Object... arguments) {
    // Tests import few of the installed modules, and Python compiles those on first use.
    python()
        .withEnvironment(Map.of("DIST_EXTRA_CONFIG", setuptoolsConfiguration().toString()))
        .withArguments(
            "-m", "pip", "install", "--quiet", "--no-compile", "--disable-pip-version-check")
        .runOrSkip(arguments);
    return this;
  }

  /**
   * PySpark has no wheel, so pip builds one. Compressing its 400 MB of jars would only cost time.
   */
  private Path setuptoolsConfiguration() {
    try {
      return Files.writeString(
          home.resolve("setuptools.cfg"), "[bdist_wheel]\ncompression = stored\n");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Installs the packages of a requirements file. */
  public PythonEnvironment installRequirements(Path file) {
    return install("--requirement", file);
  }

  /** Returns the interpreter, with the {@link #bytecodeVariables}. */
  public Program python() {
    return Program.of(home.resolve("bin/python")).withEnvironment(bytecodeVariables());
  }

  /**
   * Returns the variables that make Python cache bytecode outside the source tree. Container images
   * often disable that cache, and each run would then compile all its imports.
   */
  public static Map<String, String> bytecodeVariables() {
    return Map.of(
        "PYTHONPYCACHEPREFIX",
        TestCache.folder("bytecode").toString(),
        "PYTHONDONTWRITEBYTECODE",
        "");
  }

  /** Returns the environment's directory. */
  public Path home() {
    return home;
  }
}
