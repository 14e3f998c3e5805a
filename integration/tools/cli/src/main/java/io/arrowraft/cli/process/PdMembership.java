package io.arrowraft.cli.process;

import io.arrowraft.runtime.files.LocalFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/**
 * The placement driver members of a local cluster: the initial members and any that joined later.
 * It is persisted in the data directory, because initial and joining members are started with
 * different arguments.
 *
 * @param initialMembers the number of initial members, starting with pd-1
 * @param members the total number of members
 */
record PdMembership(int initialMembers, int members) {
  private static final String FILE = "placement-drivers";
  private static final String BEGAN = "began";
  private static final String MEMBERS = "members";

  /**
   * Loads the recorded membership, extends it to the requested size, and saves it.
   *
   * @param layout specifies the requested number of members; 0 means the recorded number, or one
   *     for a new cluster
   * @throws IllegalArgumentException if fewer members are requested than exist
   */
  static PdMembership open(ClusterLayout layout) throws IOException {
    Path file = layout.data().resolve(FILE);
    PdMembership found;
    if (Files.exists(file)) {
      found = read(file);
    } else if (Files.exists(layout.pdData(1))) {
      found = new PdMembership(1, 1);
    } else {
      int count = Math.max(1, layout.placementDrivers());
      found = new PdMembership(count, count);
    }
    int requested = layout.placementDrivers();
    if (requested != 0 && requested < found.members()) {
      throw new IllegalArgumentException(
          "The cluster in %s has %d placement drivers and cannot be started with fewer. Use --pd %d."
              .formatted(layout.data(), found.members(), found.members()));
    }
    PdMembership now =
        new PdMembership(found.initialMembers(), Math.max(requested, found.members()));
    now.write(file);
    return now;
  }

  private static PdMembership read(Path file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
    try {
      return new PdMembership(
          Integer.parseInt(properties.getProperty(BEGAN, "")),
          Integer.parseInt(properties.getProperty(MEMBERS, "")));
    } catch (NumberFormatException malformed) {
      throw new IllegalArgumentException(
          "The placement driver membership file " + file + " is corrupt.", malformed);
    }
  }

  private void write(Path file) throws IOException {
    LocalFiles.createPrivateDirectories(file.getParent());
    Path draft = file.resolveSibling(FILE + ".new");
    Files.writeString(
        draft,
        "%s=%d%n%s=%d%n".formatted(BEGAN, initialMembers, MEMBERS, members),
        StandardCharsets.UTF_8);
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
