package org.rmqtt.config.key;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeySchema;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** What a plug-in's jar says that its keys do: in their declarations, in its Metatype, or in the pages of its manual. */
public final class Descriptions {
    private final Map<String, String> metatype = new HashMap<>();
    private final Map<String, Manual> pages = new LinkedHashMap<>();
    private final List<String> sections;

    /** Throws an {@link IllegalArgumentException} if the jar cannot be read. */
    public Descriptions(Declaration declaration, KeySchema schema) {
        sections = schema.manual();
        try {
            byte[] xml = declaration.resource("OSGI-INF/metatype/" + declaration.type() + ".xml");
            if (xml != null) {
                readMetatype(xml);
            }
            for (String section : sections) {
                String name = section.replaceFirst("#.*", "");
                byte[] page = pages.containsKey(name) ? null : declaration.resource(name);
                if (page != null) {
                    pages.put(name, new Manual(page));
                }
            }
        } catch (IOException | SAXException | ParserConfigurationException e) {
            throw new IllegalArgumentException(
                    "failed to read the descriptions of " + declaration.type() + ": " + e, e);
        }
    }

    private void readMetatype(byte[] xml) throws IOException, SAXException, ParserConfigurationException {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
        factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
        DocumentBuilder parser = factory.newDocumentBuilder();
        parser.setErrorHandler(new DefaultHandler());
        NodeList attributes = parser.parse(new ByteArrayInputStream(xml)).getElementsByTagNameNS("*", "AD");
        for (int i = 0; i < attributes.getLength(); i++) {
            Element attribute = (Element) attributes.item(i);
            metatype.put(attribute.getAttribute("id"), attribute.getAttribute("description"));
        }
    }

    /** The description of a key; empty if there is none. */
    public String of(DeclaredKey key) {
        String declared = key.description().isEmpty() ? metatype.getOrDefault(key.name(), "") : key.description();
        if (!declared.isEmpty()) {
            return declared;
        }
        String inTable = key.name().replaceFirst("^([^.]+\\.(\\d+|#)\\.)+", "");
        return pages.entrySet().stream()
                .map(page -> page.getValue()
                        .of(heading -> sections.contains(page.getKey() + heading.replaceFirst("^#+ *", "#")), inTable))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
    }
}
