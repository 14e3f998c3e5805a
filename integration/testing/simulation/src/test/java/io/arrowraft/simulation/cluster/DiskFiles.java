package io.arrowraft.simulation.cluster;

import io.arrowraft.storage.engine.SortedFiles;
import java.util.List;

/**
 * The SST files of a simulated {@link Disk}. A file is deleted only after the simulated I/O delays
 * that precede the deletion have elapsed.
 */
record DiskFiles(Disk disk) implements SortedFiles {
  private SortedFiles files() {
    return disk.engine().sortedFiles();
  }

  @Override
  public Writer create(Name name) {
    return files().create(name);
  }

  @Override
  public Copy createCopy(Name name) {
    return files().createCopy(name);
  }

  @Override
  public byte[] read(String name, long offset, int length) {
    return files().read(name, offset, length);
  }

  @Override
  public List<String> names() {
    return files().names();
  }

  @Override
  public boolean contains(String name) {
    return files().contains(name);
  }

  @Override
  public long byteSize() {
    return files().byteSize();
  }

  @Override
  public void delete(String name) {
    disk.delete(name);
  }
}
