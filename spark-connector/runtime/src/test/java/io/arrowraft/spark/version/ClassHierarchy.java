package io.arrowraft.spark.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarFile;
import org.apache.xbean.asm9.ClassReader;
import org.apache.xbean.asm9.tree.ClassNode;

/** The declarations of the classes on a class path and in the JDK, read without loading them. */
final class ClassHierarchy implements AutoCloseable {
  private final List<JarFile> jars = new ArrayList<>();
  private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
  private final Map<String, List<ClassNode>> lineages = new HashMap<>();

  ClassHierarchy(List<Path> classPath) throws IOException {
    for (Path element : classPath) {
      jars.add(new JarFile(element.toFile(), false));
    }
  }

  /** Returns the class with an internal name such as {@code java/lang/Object}. */
  Optional<ClassNode> find(String name) {
    return classes.computeIfAbsent(name, this::read);
  }

  private Optional<ClassNode> read(String name) {
    try (InputStream content = open(name + ".class")) {
      if (content == null) {
        return Optional.empty();
      }
      ClassNode type = new ClassNode();
      new ClassReader(content).accept(type, ClassReader.SKIP_CODE);
      return Optional.of(type);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private InputStream open(String file) throws IOException {
    for (JarFile jar : jars) {
      if (jar.getEntry(file) != null) {
        return jar.getInputStream(jar.getEntry(file));
      }
    }
    return ClassLoader.getPlatformClassLoader().getResourceAsStream(file);
  }

  /** Returns a class, its superclasses and then its interfaces, omitting any that are missing. */
  List<ClassNode> lineage(String name) {
    if (!lineages.containsKey(name)) {
      Set<ClassNode> all = new LinkedHashSet<>();
      find(name)
          .ifPresent(
              type -> {
                all.add(type);
                if (type.superName != null) {
                  all.addAll(lineage(type.superName));
                }
                type.interfaces.forEach(each -> all.addAll(lineage(each)));
              });
      lineages.put(name, List.copyOf(all));
    }
    return lineages.get(name);
  }

  @Override
  public void close() throws IOException {
    for (JarFile jar : jars) {
      jar.close();
    }
  }
}
