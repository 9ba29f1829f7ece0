package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.SourceTree;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Checks the references in the component descriptors that bnd generates. */
class ComponentReferencesIT {
    /** Felix SCR copies the bound services and assigns the field without a lock, so one of two concurrent bindings can be lost. */
    @Test
    void noDynamicReferenceReplacesACollection() throws Exception {
        assertThat(references())
                .filteredOn(each -> each.getAttribute("policy").equals("dynamic")
                        && each.getAttribute("cardinality").endsWith("n"))
                .isNotEmpty()
                .filteredOn(each -> each.hasAttribute("field")
                        && !each.getAttribute("field-option").equals("update"))
                .extracting(each ->
                        ((Element) each.getParentNode()).getAttribute("name") + ": " + each.getAttribute("field"))
                .as("use a final CopyOnWriteArrayList with FieldOption.UPDATE, or bind methods")
                .isEmpty();
    }

    private static List<Element> references() throws Exception {
        DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        List<Element> references = new ArrayList<>();
        for (Path module : SourceTree.modules()) {
            if (!Files.exists(module.resolve("bnd.bnd")) || module.getParent().endsWith("testing")) {
                continue;
            }
            try (ZipFile jar = new ZipFile(
                    BrokerProcess.bundle(module.getFileName().toString()).toFile())) {
                for (ZipEntry entry : jar.stream()
                        .filter(each -> each.getName().matches("OSGI-INF/[^/]+\\.xml"))
                        .toList()) {
                    NodeList nodes = parser.parse(jar.getInputStream(entry)).getElementsByTagName("reference");
                    IntStream.range(0, nodes.getLength()).forEach(i -> references.add((Element) nodes.item(i)));
                }
            }
        }
        return references;
    }
}
