package io.arrowraft.server.main;

import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.server.columnar.ChunkFiles;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Chunk files in a directory of the local file system, which may be deleted at any time. Uses
 * streams, because a channel would copy each file through a direct buffer that the thread retains.
 */
record LocalChunkFiles(Path directory) implements ChunkFiles {
  @Override
  public byte[] read(String name, int bytesMax) throws IOException {
    File file = directory.resolve(name).toFile();
    try (FileInputStream in = new FileInputStream(file)) {
      byte[] content = new byte[(int) Math.min(bytesMax, file.length())];
      int read = in.readNBytes(content, 0, content.length);
      return read == content.length ? content : Arrays.copyOf(content, read);
    }
  }

  @Override
  public void write(String name, byte[] content) throws IOException {
    LocalFiles.createPrivateDirectories(directory);
    try (FileOutputStream out = new FileOutputStream(directory.resolve(name).toFile())) {
      out.write(content);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public List<String> names() throws IOException {
    if (Files.notExists(directory)) {
      return List.of();
    }
    String[] names = directory.toFile().list();
    if (names == null) {
      throw new IOException("Cannot list " + directory);
    }
    return Arrays.stream(names).sorted().toList();
  }
}
