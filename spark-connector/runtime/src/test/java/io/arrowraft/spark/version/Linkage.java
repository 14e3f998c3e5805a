package io.arrowraft.spark.version;

import static java.lang.reflect.Modifier.isAbstract;
import static java.lang.reflect.Modifier.isFinal;
import static java.lang.reflect.Modifier.isInterface;
import static java.lang.reflect.Modifier.isPrivate;
import static java.lang.reflect.Modifier.isProtected;
import static java.lang.reflect.Modifier.isPublic;
import static java.lang.reflect.Modifier.isStatic;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.apache.xbean.asm9.ClassReader;
import org.apache.xbean.asm9.ClassWriter;
import org.apache.xbean.asm9.Handle;
import org.apache.xbean.asm9.Opcodes;
import org.apache.xbean.asm9.Type;
import org.apache.xbean.asm9.commons.ClassRemapper;
import org.apache.xbean.asm9.commons.Remapper;
import org.apache.xbean.asm9.tree.ClassNode;
import org.apache.xbean.asm9.tree.MethodNode;

/**
 * Finds what a jar relies on in the libraries that it was compiled against, but does not find in
 * other versions of them. Generic signatures are compared too: the JVM links a method whose result
 * changed from {@code Option<String>} to another {@code Option}, and the caller's cast then fails.
 */
final class Linkage {
  /** An assumption of the class {@code user} that does not hold. */
  record Difference(String user, String subject, String expected, String actual) {
    @Override
    public String toString() {
      return "%n%s: %s is %s instead of %s".formatted(user, subject, actual, expected);
    }
  }

  private record Member(String owner, String name, String descriptor) {}

  private static final int CONSTANT_CLASS = 7;
  private static final String MISSING = "missing";

  private final Set<String> own = new TreeSet<>();
  private final Map<String, Boolean> libraryUsers = new HashMap<>();
  private final Set<Difference> differences = new LinkedHashSet<>();
  private final ClassHierarchy compiled;
  private final ClassHierarchy running;

  private Linkage(ClassHierarchy compiled, ClassHierarchy running) {
    this.compiled = compiled;
    this.running = running;
  }

  static List<Difference> differences(Path jar, List<Path> compiledWith, List<Path> runWith)
      throws IOException {
    try (JarFile file = new JarFile(jar.toFile());
        ClassHierarchy compiled = hierarchy(jar, compiledWith);
        ClassHierarchy running = hierarchy(jar, runWith)) {
      Linkage linkage = new Linkage(compiled, running);
      file.stream()
          .map(JarEntry::getName)
          .filter(name -> name.endsWith(".class"))
          .forEach(name -> linkage.own.add(name.substring(0, name.lastIndexOf('.'))));
      for (String name : linkage.own) {
        ClassReader reader = new ClassReader(file.getInputStream(file.getEntry(name + ".class")));
        if (!name.contains("/shaded/") || linkage.mentionsLibrary(reader)) {
          linkage.check(reader);
        }
      }
      return List.copyOf(linkage.differences);
    }
  }

  private static ClassHierarchy hierarchy(Path jar, List<Path> libraries) throws IOException {
    return new ClassHierarchy(Stream.concat(Stream.of(jar), libraries.stream()).toList());
  }

  /** Scans the constant pool, so that most classes of bundled libraries need not be parsed. */
  private boolean mentionsLibrary(ClassReader reader) {
    char[] buffer = new char[reader.getMaxStringLength()];
    for (int i = 1; i < reader.getItemCount(); i++) {
      int offset = reader.getItem(i);
      if (offset > 0
          && reader.readByte(offset - 1) == CONSTANT_CLASS
          && dependsOnLibrary(reader.readUTF8(offset, buffer))) {
        return true;
      }
    }
    return false;
  }

  private void check(ClassReader reader) {
    String user = reader.getClassName();
    References used = new References();
    reader.accept(
        new ClassRemapper(new ClassWriter(0), used),
        ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    // The JVM ignores annotations whose classes are missing.
    used.classes.removeIf(name -> !dependsOnLibrary(name) || isAnnotation(name));
    for (String name : used.classes) {
      compare(user, name, classes -> classes.find(name).map(Linkage::kind).orElse(MISSING));
      for (ClassNode parent : compiled.lineage(name)) {
        if (used.classes.contains(parent.name) && running.find(name).isPresent()) {
          compare(user, name + " as " + parent.name, classes -> subtype(classes, name, parent));
        }
      }
    }
    for (Member member : used.members) {
      if (used.classes.contains(member.owner())) {
        compare(
            user,
            member.owner() + "." + member.name() + member.descriptor(),
            classes -> declaration(classes.lineage(member.owner()), member, false));
      }
    }
    for (String name : used.lambdas) {
      if (dependsOnLibrary(name)) {
        compare(user, "a lambda for " + name, classes -> unimplemented(classes, name));
      }
    }
    if (dependsOnLibrary(user)) {
      checkInheritance(compiled.find(user).orElseThrow());
    }
  }

  private void checkInheritance(ClassNode type) {
    String user = type.name;
    compare(
        user,
        "the superclass",
        classes ->
            classes.find(type.superName).filter(it -> isFinal(it.access)).isPresent()
                ? "final"
                : "open");
    if (!isAbstract(type.access)) {
      compare(user, "the class", classes -> unimplemented(classes, user));
    }
    for (MethodNode method : type.methods) {
      if (isVirtual(method)) {
        Member member = new Member(user, method.name, method.desc);
        compare(
            user,
            "the overridden " + method.name + method.desc,
            classes ->
                declaration(
                    classes.lineage(user).stream().filter(it -> !own.contains(it.name)).toList(),
                    member,
                    true));
      }
    }
  }

  private void compare(String user, String subject, Function<ClassHierarchy, String> property) {
    String expected = property.apply(compiled);
    String actual = property.apply(running);
    if (!expected.equals(actual)) {
      differences.add(new Difference(user, subject, expected, actual));
    }
  }

  private boolean dependsOnLibrary(String name) {
    return libraryUsers.computeIfAbsent(
        name,
        key ->
            compiled.lineage(name).stream()
                .anyMatch(type -> !own.contains(type.name) && !type.name.startsWith("java/")));
  }

  private boolean isAnnotation(String name) {
    return (compiled.find(name).orElseThrow().access & Opcodes.ACC_ANNOTATION) != 0;
  }

  private static String kind(ClassNode type) {
    return (isPublic(type.access) ? "public " : "")
        + (isInterface(type.access) ? "interface" : "class");
  }

  private static String subtype(ClassHierarchy classes, String name, ClassNode parent) {
    return classes.lineage(name).stream().anyMatch(type -> type.name.equals(parent.name))
        ? "a subtype"
        : "unrelated";
  }

  /** Describes the first declaration of a member. */
  private static String declaration(List<ClassNode> lineage, Member member, boolean overridden) {
    for (ClassNode type :
        member.name().equals("<init>") ? lineage.stream().limit(1).toList() : lineage) {
      Optional<String> found =
          Stream.concat(
                  type.methods.stream()
                      .filter(
                          it ->
                              it.name.equals(member.name()) && it.desc.equals(member.descriptor()))
                      .map(
                          it ->
                              modifiers(it.access, overridden)
                                  + Objects.toString(it.signature, "")),
                  type.fields.stream()
                      .filter(
                          it ->
                              it.name.equals(member.name()) && it.desc.equals(member.descriptor()))
                      .map(
                          it ->
                              modifiers(it.access, overridden)
                                  + Objects.toString(it.signature, "")))
              .findFirst();
      if (found.isPresent()) {
        return found.get().strip();
      }
    }
    return MISSING;
  }

  private static String modifiers(int access, boolean overridden) {
    return (isPublic(access) ? "public " : isProtected(access) ? "protected " : "private ")
        + (isStatic(access) ? "static " : "")
        + (overridden && isFinal(access) ? "final " : "");
  }

  /** Describes the methods of a type for which the JVM would not select one implementation. */
  private static String unimplemented(ClassHierarchy classes, String name) {
    Map<String, Map<ClassNode, MethodNode>> declarations = new LinkedHashMap<>();
    for (ClassNode type : classes.lineage(name)) {
      for (MethodNode method : type.methods) {
        if (isVirtual(method)) {
          declarations
              .computeIfAbsent(method.name + method.desc, key -> new LinkedHashMap<>())
              .put(type, method);
        }
      }
    }
    List<String> open = new ArrayList<>(declarations.keySet());
    open.removeIf(method -> isImplemented(classes, declarations.get(method)));
    Collections.sort(open);
    return open.isEmpty() ? "complete" : "without " + open;
  }

  /** The nearest class decides. Otherwise the most specific interfaces must have one default. */
  private static boolean isImplemented(ClassHierarchy classes, Map<ClassNode, MethodNode> methods) {
    ClassNode first = methods.keySet().iterator().next();
    if (!isInterface(first.access)) {
      return !isAbstract(methods.get(first).access);
    }
    Map<ClassNode, MethodNode> specific = new LinkedHashMap<>(methods);
    for (ClassNode type : methods.keySet()) {
      classes.lineage(type.name).stream().skip(1).forEach(specific::remove);
    }
    return specific.values().stream().filter(method -> !isAbstract(method.access)).count() == 1;
  }

  private static boolean isVirtual(MethodNode method) {
    return !isStatic(method.access) && !isPrivate(method.access) && !method.name.startsWith("<");
  }

  /** Collects the names in a class file. ASM passes every one of them to a remapper. */
  private static final class References extends Remapper {
    final Set<String> classes = new LinkedHashSet<>();
    final Set<Member> members = new LinkedHashSet<>();
    final Set<String> lambdas = new LinkedHashSet<>();

    References() {
      super(Opcodes.ASM9);
    }

    @Override
    public String map(String name) {
      classes.add(name);
      return name;
    }

    @Override
    public String mapMethodName(String owner, String name, String descriptor) {
      members.add(new Member(owner, name, descriptor));
      return name;
    }

    @Override
    public String mapFieldName(String owner, String name, String descriptor) {
      return mapMethodName(owner, name, descriptor);
    }

    @Override
    public String mapInvokeDynamicMethodName(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      if (bootstrap.getOwner().endsWith("/LambdaMetafactory")) {
        lambdas.add(Type.getReturnType(descriptor).getInternalName());
      }
      return name;
    }
  }
}
