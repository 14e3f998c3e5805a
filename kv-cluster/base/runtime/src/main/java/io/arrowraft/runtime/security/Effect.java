package io.arrowraft.runtime.security;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The most severe effect that a client-accessible call can have. It determines the role that the
 * call requires.
 */
public enum Effect {
  /** Changes no stored data. */
  READ(false),
  /** Adds versions or locks, or replaces raw values, for keys that the client specifies. */
  WRITE(false),
  /**
   * Changes where or how data is stored, for example by splitting a region, but does not change the
   * data itself.
   */
  ADVISE(false),
  /**
   * Allocates timestamps or table ids, acquires or revokes schema leases, or sets a service safe
   * point. The handler restricts callers to their own safe points.
   */
  RESERVE(false),
  /** Erases all versions in a key range. */
  DELETE_RANGE(true),
  /** Erases all raw values in a key range. */
  RAW_DELETE_RANGE(true),
  /** Advances the GC safe point, after which older versions cannot be read. */
  GC(true),
  /** Changes or erases keys and leases of the etcd API, which all applications share. */
  ETCD_WRITE(true);

  private final boolean destructive;

  Effect(boolean destructive) {
    this.destructive = destructive;
  }

  /** Returns whether clients need a permission for calls with this effect. */
  public boolean isDestructive() {
    return destructive;
  }

  /** Returns the values that {@code security.client-permissions} accepts. */
  public static List<String> permissions() {
    return Arrays.stream(values()).filter(Effect::isDestructive).map(Effect::toString).toList();
  }

  /** Parses an effect name as returned by {@link #toString}. */
  public static Effect parse(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
