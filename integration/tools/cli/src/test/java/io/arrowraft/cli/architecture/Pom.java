package io.arrowraft.cli.architecture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** The parts of a {@code pom.xml} that the module rules concern. Test dependencies are ignored. */
record Pom(Document document) {
  private static final String DEPENDENCY = "/project/dependencies/dependency[not(scope='test')]";

  static Pom in(Path directory) {
    try {
      return new Pom(
          DocumentBuilderFactory.newDefaultInstance()
              .newDocumentBuilder()
              .parse(directory.resolve("pom.xml").toFile()));
    } catch (IOException | ParserConfigurationException | SAXException failure) {
      throw new IllegalStateException("Cannot read the pom.xml in " + directory, failure);
    }
  }

  String artifact() {
    return select("/project/artifactId").get(0);
  }

  List<String> moduleDirectories() {
    return select("/project/modules/module");
  }

  List<String> arrowraftArtifacts() {
    return select(DEPENDENCY + "[groupId='io.arrowraft']/artifactId");
  }

  List<String> libraryGroups() {
    return select(DEPENDENCY + "[groupId!='io.arrowraft']/groupId");
  }

  private List<String> select(String path) {
    try {
      NodeList nodes =
          (NodeList)
              XPathFactory.newDefaultInstance()
                  .newXPath()
                  .evaluate(path, document, XPathConstants.NODESET);
      return IntStream.range(0, nodes.getLength())
          .mapToObj(index -> nodes.item(index).getTextContent())
          .toList();
    } catch (XPathExpressionException invalid) {
      throw new IllegalArgumentException(path, invalid);
    }
  }
}
