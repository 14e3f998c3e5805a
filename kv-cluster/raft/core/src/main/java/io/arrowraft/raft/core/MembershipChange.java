package io.arrowraft.raft.core;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A change of {@link Membership}, stored as the data of a {@link EntryType#MEMBERSHIP} entry.
 *
 * @param context opaque application data; shared, not copied
 */
public record MembershipChange(Transition transition, List<Step> steps, byte[] context) {
  private static final byte FORMAT_VERSION = 1;
  private static final int STEPS_MAX = 1024;
  private static final byte[] NO_CONTEXT = {};

  /** How the group moves from the old membership to the new one. */
  public enum Transition {
    /** Changes the membership in one step. At most one voter may be added or removed. */
    SIMPLE,
    /** Enters the joint state, which requires an explicit {@link #LEAVE_JOINT} to leave. */
    ENTER_JOINT,
    /**
     * Enters the joint state, which the leader leaves automatically once this change is applied.
     */
    ENTER_JOINT_AUTO_LEAVE,
    /** Leaves the joint state. Such a change has no steps. */
    LEAVE_JOINT
  }

  public enum StepKind {
    ADD_VOTER,
    ADD_LEARNER,
    REMOVE
  }

  public record Step(StepKind kind, long peer) {
    public Step {
      Objects.requireNonNull(kind, "kind");
      if (peer == 0) {
        throw new IllegalArgumentException("A membership change step requires a non-zero peer id");
      }
    }
  }

  public MembershipChange {
    Objects.requireNonNull(transition, "transition");
    Objects.requireNonNull(context, "context");
    steps = List.copyOf(steps);
    if ((transition == Transition.LEAVE_JOINT) != steps.isEmpty()) {
      throw new IllegalArgumentException(
          "A " + transition + " membership change cannot have the steps " + steps);
    }
    if (steps.size() > STEPS_MAX) {
      throw new IllegalArgumentException("A membership change has too many steps: " + steps.size());
    }
  }

  public static MembershipChange simple(StepKind kind, long peer, byte[] context) {
    return new MembershipChange(Transition.SIMPLE, List.of(new Step(kind, peer)), context);
  }

  public static MembershipChange leaveJoint() {
    return new MembershipChange(Transition.LEAVE_JOINT, List.of(), NO_CONTEXT);
  }

  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(1 + 1 + 4 + steps.size() * 9 + 4 + context.length);
    out.put(FORMAT_VERSION).put((byte) transition.ordinal()).putInt(steps.size());
    for (Step step : steps) {
      out.put((byte) step.kind().ordinal()).putLong(step.peer());
    }
    return out.putInt(context.length).put(context).array();
  }

  /**
   * Decodes a membership change.
   *
   * @throws IllegalArgumentException if the bytes are malformed or have an unknown format version
   */
  public static MembershipChange decode(byte[] bytes) {
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      byte version = in.get();
      if (version != FORMAT_VERSION) {
        throw new IllegalArgumentException("Unknown membership change format version " + version);
      }
      Transition transition = Transition.values()[in.get()];
      int count = in.getInt();
      if (count < 0 || count > STEPS_MAX) {
        throw new IllegalArgumentException(
            "Invalid number of steps in a membership change: " + count);
      }
      List<Step> steps = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        steps.add(new Step(StepKind.values()[in.get()], in.getLong()));
      }
      int contextBytes = in.getInt();
      if (contextBytes != in.remaining()) {
        throw new IllegalArgumentException(
            "The context of a membership change has length "
                + contextBytes
                + ", but "
                + in.remaining()
                + " bytes remain");
      }
      byte[] context = new byte[contextBytes];
      in.get(context);
      return new MembershipChange(transition, steps, context);
    } catch (BufferUnderflowException | ArrayIndexOutOfBoundsException malformed) {
      throw new IllegalArgumentException(
          "Malformed membership change of " + bytes.length + " bytes", malformed);
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MembershipChange that
        && transition == that.transition
        && steps.equals(that.steps)
        && Arrays.equals(context, that.context);
  }

  @Override
  public int hashCode() {
    return Objects.hash(transition, steps) * 31 + Arrays.hashCode(context);
  }

  @Override
  public String toString() {
    return transition + " " + steps;
  }
}
