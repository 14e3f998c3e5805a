import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs test classes and methods, given as fully qualified {@code Class} or {@code Class#method}.
 * Prints "caught by NAME" for the first failing test, "survived" if all pass, or "no test" if none
 * ran.
 */
public final class RunTests {
  private RunTests() {}

  public static void main(String[] names) throws ReflectiveOperationException {
    List<DiscoverySelector> selectors = new ArrayList<>();
    for (String name : names) {
      int hash = name.indexOf('#');
      if (hash < 0) {
        selectors.add(selectClass(name));
      } else {
        // The method's parameter types are unknown, so look it up by name.
        Class<?> type = Class.forName(name.substring(0, hash));
        for (var method : type.getDeclaredMethods()) {
          if (method.getName().equals(name.substring(hash + 1))) {
            selectors.add(selectMethod(type, method));
          }
        }
      }
    }
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectors)
                .configurationParameter("jqwik.shrinking.default", "OFF")
                .build(),
            summary,
            new ExitOnFailure());
    exit(summary.getSummary().getTestsSucceededCount() == 0 ? "no test" : "survived");
  }

  private static void exit(String result) {
    System.out.println("\n" + result);
    System.exit(0);
  }

  /** Skips the remaining tests, which often wait for a timeout when the code is mutated. */
  private static final class ExitOnFailure implements TestExecutionListener {
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getStatus() == TestExecutionResult.Status.FAILED) {
        exit("caught by " + test.getDisplayName().replace("()", ""));
      }
    }
  }
}
