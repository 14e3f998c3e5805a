package io.arrowraft.cli.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.xbean.asm9.ClassReader;
import org.apache.xbean.asm9.ClassVisitor;
import org.apache.xbean.asm9.Handle;
import org.apache.xbean.asm9.Label;
import org.apache.xbean.asm9.MethodVisitor;
import org.apache.xbean.asm9.Opcodes;
import org.apache.xbean.asm9.Type;
import org.apache.xbean.asm9.commons.AnalyzerAdapter;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** Checks that no message contains a {@link Duration} in its default form, such as PT20S. */
class MessagesIT {
  private static final String DURATION = Type.getInternalName(Duration.class);

  @Test
  void durationsAreFormatted() throws IOException {
    List<String> places = new ArrayList<>();
    for (JavaClass type : ProductionClasses.CLASSES) {
      // The generated builders print their records' components.
      if (!type.getSimpleName().endsWith("Builder")) {
        places.addAll(printedDurations(type.getName()));
      }
    }
    assertThat(places).as("calls that need Durations.format").isEmpty();
  }

  @Test
  void findsEachWayToPrintADuration() throws IOException {
    assertThat(printedDurations(Sample.class.getName())).hasSize(5);
  }

  interface Sample {
    static List<Object> print(Duration timeout, Logger log) {
      log.warn("timeout={} id={}", timeout, 1L);
      log.atWarn().addKeyValue("timeout", timeout).log();
      return List.of(
          "after " + timeout, "after %s".formatted(timeout), timeout.toString(), timeout);
    }
  }

  private static List<String> printedDurations(String className) throws IOException {
    List<String> places = new ArrayList<>();
    String owner = className.replace('.', '/');
    try (InputStream in = MessagesIT.class.getResourceAsStream("/" + owner + ".class")) {
      ClassVisitor methods =
          new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                int access, String name, String type, String signature, String[] exceptions) {
              return new Finder(owner, access, name, type, places);
            }
          };
      new ClassReader(in).accept(methods, ClassReader.EXPAND_FRAMES);
    }
    return places;
  }

  /** Finds the instructions that pass a duration to a conversion, a logger or a varargs call. */
  private static final class Finder extends AnalyzerAdapter {
    private final String owner;
    private final List<String> places;
    private int line;

    Finder(String owner, int access, String name, String type, List<String> places) {
      super(Opcodes.ASM9, owner, access, name, type, null);
      this.owner = owner;
      this.places = places;
    }

    @Override
    public void visitLineNumber(int number, Label start) {
      line = number;
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode == Opcodes.AASTORE && "[Ljava/lang/Object;".equals(stack.get(stack.size() - 3))) {
        check(1);
      }
      super.visitInsn(opcode);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String target, String name, String type, boolean isInterface) {
      if (name.equals("toString")
          || target.startsWith("java/lang/String")
          || target.startsWith("java/io/Print")
          || target.startsWith("org/slf4j/")) {
        check(argumentSlots(type) + (opcode == Opcodes.INVOKESTATIC ? 0 : 1));
      }
      super.visitMethodInsn(opcode, target, name, type, isInterface);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String type, Handle factory, Object... rest) {
      if (name.startsWith("makeConcat")) {
        check(argumentSlots(type));
      }
      super.visitInvokeDynamicInsn(name, type, factory, rest);
    }

    /** ASM always counts a receiver. */
    private static int argumentSlots(String type) {
      return (Type.getArgumentsAndReturnSizes(type) >> 2) - 1;
    }

    private void check(int slots) {
      if (stack.subList(stack.size() - slots, stack.size()).contains(DURATION)) {
        places.add(owner + ":" + line);
      }
    }
  }
}
