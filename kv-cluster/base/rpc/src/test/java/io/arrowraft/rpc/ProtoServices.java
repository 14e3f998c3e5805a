package io.arrowraft.rpc;

import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.grpc.ServiceDescriptor;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All gRPC services of the {@code proto} module. */
public final class ProtoServices {
  private ProtoServices() {}

  /**
   * Finds the services by scanning the classes, so that new services are included automatically.
   */
  public static List<ServiceDescriptor> all() throws Exception {
    URI place = TikvGrpc.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    Path classes = Path.of(place);
    if (Files.isDirectory(classes)) {
      return servicesIn(classes);
    }
    try (FileSystem jar = FileSystems.newFileSystem(classes)) {
      return servicesIn(jar.getPath("/"));
    }
  }

  private static List<ServiceDescriptor> servicesIn(Path classes) throws Exception {
    List<Path> found;
    try (Stream<Path> files = Files.walk(classes)) {
      found = files.filter(file -> file.toString().matches(".*/[A-Za-z]+Grpc\\.class")).toList();
    }
    List<ServiceDescriptor> services = new ArrayList<>();
    for (Path file : found) {
      String name = classes.relativize(file).toString().replace('/', '.').replace(".class", "");
      Class<?> service = Class.forName(name);
      services.add((ServiceDescriptor) service.getMethod("getServiceDescriptor").invoke(null));
    }
    return services;
  }
}
