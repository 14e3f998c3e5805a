package io.arrowraft.backup.storage;

import io.arrowraft.runtime.files.LocalFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A storage in a local or mounted directory, whose files only their owner can access. A file is
 * written under a temporary name, synced and then renamed.
 */
final class DirectoryStorage implements BackupStorage {
  private static final String INCOMPLETE = ".incomplete";
  private static final String LOST_AND_FOUND = "lost+found";

  private final StorageAddress address;
  private final Path root;

  DirectoryStorage(StorageAddress address) {
    this.address = address;
    this.root = Path.of(address.absoluteLocation());
  }

  @Override
  public void create(String name, Content content) throws IOException {
    Path file = file(name);
    Path temporary = temporaryFor(file);
    try {
      fill(temporary, content);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
    sync(file.getParent());
  }

  @Override
  public boolean createIfAbsent(String name, byte[] content) throws IOException {
    Path file = file(name);
    Path temporary = temporaryFor(file);
    try {
      fill(temporary, out -> out.write(content));
      link(file, temporary);
    } catch (FileAlreadyExistsException exists) {
      return false;
    } finally {
      Files.deleteIfExists(temporary);
    }
    sync(file.getParent());
    return true;
  }

  private static void link(Path file, Path temporary) throws IOException {
    try {
      Files.createLink(file, temporary);
    } catch (FileSystemException | UnsupportedOperationException existsOrUnsupported) {
      // This also fails if the file exists, but it is not atomic. It is the best that a file system
      // without hard links offers.
      Files.move(temporary, file);
    }
  }

  private static Path temporaryFor(Path file) throws IOException {
    createFolder(file.getParent());
    return Files.createTempFile(file.getParent(), file.getFileName() + ".", INCOMPLETE);
  }

  private static void createFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      createFolder(folder.getParent());
      LocalFiles.createPrivateDirectories(folder);
      sync(folder.getParent());
    }
  }

  private static void fill(Path file, Content content) throws IOException {
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
      content.writeTo(out);
    }
    sync(file);
  }

  private static void sync(Path fileOrFolder) throws IOException {
    try (FileChannel channel = FileChannel.open(fileOrFolder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public SeekableByteChannel openChannel(String name) throws IOException {
    return Files.newByteChannel(file(name));
  }

  @Override
  public List<StoredFile> list(String folder) throws IOException {
    return walk(folder).stream()
        .filter(file -> !file.name().endsWith(INCOMPLETE))
        .sorted(Comparator.comparing(StoredFile::name))
        .toList();
  }

  private List<StoredFile> walk(String folder) throws IOException {
    List<StoredFile> files = new ArrayList<>();
    Files.walkFileTree(
        folder(folder),
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(new StoredFile(root.relativize(file).toString(), attributes.size()));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException || file.endsWith(LOST_AND_FOUND)) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }
        });
    return files;
  }

  @Override
  public List<String> children(String folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder(folder))) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> !name.equals(LOST_AND_FOUND) && !name.endsWith(INCOMPLETE))
          .sorted()
          .toList();
    } catch (NoSuchFileException absent) {
      return List.of();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Path file = file(name);
    Files.deleteIfExists(file);
    Path folder = file.getParent();
    while (!folder.equals(root) && deleteIfEmpty(folder)) {
      folder = folder.getParent();
    }
  }

  private static boolean deleteIfEmpty(Path folder) throws IOException {
    try {
      return !Files.isSymbolicLink(folder) && Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException inUse) {
      return false;
    }
  }

  @Override
  public void discardIncomplete(String folder) throws IOException {
    for (StoredFile file : walk(folder)) {
      if (file.name().endsWith(INCOMPLETE)) {
        delete(file.name());
      }
    }
  }

  @Override
  public StorageAddress address() {
    return address;
  }

  @Override
  public void close() {}

  private Path folder(String name) {
    return name.isEmpty() ? root : file(name);
  }

  private Path file(String name) {
    return root.resolve(StorageAddress.requireRelative(name));
  }
}
