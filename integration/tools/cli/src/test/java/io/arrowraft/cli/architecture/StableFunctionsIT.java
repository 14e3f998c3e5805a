package io.arrowraft.cli.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tables store the results of library functions, so these must not change with the JDK or the
 * machine.
 */
class StableFunctionsIT {
  private static final Pattern CHECKED_PACKAGES =
      Pattern.compile("io\\.arrowraft\\.(function|table\\.collation|table\\.variant).*");

  private static final Pattern UNSTABLE =
      Pattern.compile(
          String.join(
              "|",
              // Intrinsics round differently. Use StrictMath.
              "java\\.lang\\.Math\\.(a?(sin|cos|tan)[h2]?|exp(m1)?|log(10|1p)?|pow|cbrt|hypot)\\(.*",
              // Java 19 has changed the digits. Use FloatingDigits or NumberText.
              "java\\.lang\\.(Double|Float)\\.toString\\(.*",
              "java\\.(lang\\.String|math\\.BigDecimal)\\.valueOf\\((double|float)\\)",
              "java\\.lang\\.StringBuilder\\.append\\((double|float)\\)",
              // Each JDK has its own Unicode version. Use LetterCase or an explicit range.
              "java\\.lang\\.Character\\.(is(?!\\w*(Surrogate|CodePoint))\\w+|to\\w+Case|get\\w+|digit)\\(.*",
              // Locale data and the defaults of the process.
              "java\\.text\\..*",
              "java\\.time\\..*\\.(getDisplayName|ofLocalized\\w+|systemDefault)\\(.*",
              "java\\.lang\\.String\\.(toLowerCase|toUpperCase|getBytes)\\(\\)"));

  /** The classes that use such a method, with the reason why their results are stable. */
  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "FloatingDigits", "uses the JDK's digits only where they are the requested ones",
          "LetterCase", "maps only the characters of Unicode 9");

  @Test
  void libraryUsesNoMethodWhoseResultsVary() {
    assertThat(
            ProductionClasses.CLASSES.stream()
                .filter(type -> CHECKED_PACKAGES.matcher(type.getPackageName()).matches())
                .filter(type -> !EXCEPTIONS.containsKey(type.getSimpleName()))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> UNSTABLE.matcher(access.getTarget().getFullName()).matches())
                .map(JavaAccess::getDescription))
        .isEmpty();
  }
}
