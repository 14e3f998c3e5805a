package io.arrowraft.runtime.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.regex.Pattern;

/** Validates local paths, and creates files and directories that only their owner can access. */
public final class LocalFiles {
  /**
   * Matches URLs with a well-known scheme, including forms without a slash, such as {@code
   * file:backups}.
   */
  private static final Pattern SCHEME =
      Pattern.compile("(?i)(file|local|s3[an]?|gc?s|hdfs|azure|abfss?|wasbs?|oss|https?):.*");

  private LocalFiles() {}

  /**
   * Checks that the path is local and returns it. The check is needed because {@link Path} silently
   * turns {@code s3://bucket} into the relative path {@code s3:/bucket}.
   *
   * @throws IllegalArgumentException if the path looks like a URL or a remote location such as
   *     {@code host:/backups}
   */
  public static Path requireLocal(Path path) {
    if (looksLikeUrl(path)) {
      throw new IllegalArgumentException(
          "'"
              + path
              + "' looks like a URL, but only local paths are supported. Use a path on a local or"
              + " mounted file system, without a scheme.");
    }
    return path;
  }

  /** Returns whether the path was probably created from a URL such as {@code s3://bucket/x}. */
  public static boolean looksLikeUrl(Path path) {
    boolean url = SCHEME.matcher(path.toString()).matches();
    for (Path name : path) {
      url |= name.toString().endsWith(":");
    }
    return url;
  }

  /** Creates a directory and its missing parents with mode 700. Existing ones are not changed. */
  public static void createPrivateDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, mode(directory, "rwx------"));
    }
  }

  /** Creates an empty file with mode 600, unless the file exists. */
  public static Path createPrivateFile(Path file) throws IOException {
    // Opening with CREATE is safe even if another process creates the file concurrently.
    Files.newByteChannel(file, EnumSet.of(CREATE, WRITE), mode(file, "rw-------")).close();
    return file;
  }

  private static FileAttribute<?>[] mode(Path path, String permissions) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
