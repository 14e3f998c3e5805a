package io.arrowraft.cli.diagnose;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.runtime.SharedDefaults;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Describes this process for {@code GET /diagnostics}. It waits for no other thread. */
public final class ProcessDiagnostics implements Supplier<String> {
  private static final List<String> PROPERTIES =
      List.of("java.vm.name", "java.runtime.version", "os.name", "os.version", "os.arch");

  /** The JVM options that are reported. Others, such as system properties, may contain secrets. */
  private static final Pattern JVM_OPTION =
      Pattern.compile("-Xm[snx]\\w+|-XX:[+-]\\w+|-XX:\\w+=[\\d.]+[kKmMgG]?");

  private final RecentLog log = RecentLog.attach();

  /** Returns the versions, the threads and the recent log as JSON. */
  @Override
  public String get() {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    return root.put("versions", versions())
        .put("threads", threads())
        .put("log", log.text())
        .toString();
  }

  static String versions() {
    StringBuilder text = new StringBuilder("arrowraft " + SharedDefaults.RELEASE + "\n");
    PROPERTIES.forEach(name -> text.append(name + " " + System.getProperty(name) + "\n"));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(JVM_OPTION.asMatchPredicate())
        .forEach(option -> text.append(option).append('\n'));
    return text.toString();
  }

  private static String threads() {
    StringBuilder text = new StringBuilder();
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      text.append(
          "\"%s\" #%d %s"
              .formatted(thread.getThreadName(), thread.getThreadId(), thread.getThreadState()));
      if (thread.getLockOwnerId() >= 0) {
        text.append(" on %s, held by #%d".formatted(thread.getLockName(), thread.getLockOwnerId()));
      }
      for (StackTraceElement frame : thread.getStackTrace()) {
        text.append("\n    at ").append(frame);
      }
      text.append("\n\n");
    }
    return text.toString();
  }
}
