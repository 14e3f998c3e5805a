package io.arrowraft.config;

/** The origin of a value, in ascending order of precedence. */
public enum SettingSource {
  /** The declared default, which may be derived from the machine. */
  DEFAULT("default"),
  /**
   * A value derived from this node's share of the machine's resources, when a whole cluster runs on
   * one machine.
   */
  LOCAL_CLUSTER("local cluster"),
  FILE("file"),
  /** A command-line option, or an option of an embedded cluster. */
  COMMAND_LINE("command line"),
  /** A persisted change that was sent to a running server. */
  ONLINE("online"),
  /** The running JVM's actual memory limit, used when it differs from the configured size. */
  JVM("JVM");

  private final String label;

  SettingSource(String label) {
    this.label = label;
  }

  /** The name that users see. */
  public String label() {
    return label;
  }
}
