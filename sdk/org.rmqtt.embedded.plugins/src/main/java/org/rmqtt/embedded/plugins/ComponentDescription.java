package org.rmqtt.embedded.plugins;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * A Declarative Services component as bnd describes it in {@code OSGI-INF}. The name of a method that is not declared is empty.
 *
 * @param init the number of constructor parameters
 * @param references only those with a bind method
 */
record ComponentDescription(
        String name,
        Class<?> implementation,
        int init,
        String activate,
        String deactivate,
        Map<String, Object> properties,
        List<String> provides,
        List<Reference> references) {

    record Reference(String type, String bind, String updated, String unbind) {}

    static ComponentDescription read(String name) {
        Element component = parse("/OSGI-INF/" + name + ".xml");
        Map<String, Object> properties = new HashMap<>();
        children(component, "property").forEach(each -> properties.put(each.getAttribute("name"), value(each)));
        return new ComponentDescription(
                name,
                load(children(component, "implementation").get(0).getAttribute("class")),
                component.hasAttribute("init") ? Integer.parseInt(component.getAttribute("init")) : 0,
                component.getAttribute("activate"),
                component.getAttribute("deactivate"),
                properties,
                children(component, "provide").stream()
                        .map(each -> each.getAttribute("interface"))
                        .toList(),
                children(component, "reference").stream()
                        .filter(each -> each.hasAttribute("bind"))
                        .map(each -> new Reference(
                                each.getAttribute("interface"),
                                each.getAttribute("bind"),
                                each.getAttribute("updated"),
                                each.getAttribute("unbind")))
                        .toList());
    }

    static Class<?> load(String className) {
        try {
            return Class.forName(className);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("rmqtt-embedded-plugins lacks the class " + className, e);
        }
    }

    private static Element parse(String resource) {
        try (InputStream xml = ComponentDescription.class.getResourceAsStream(resource)) {
            if (xml == null) {
                throw new IllegalStateException("rmqtt-embedded-plugins lacks the resource " + resource);
            }
            return DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(xml)
                    .getDocumentElement();
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new IllegalStateException("failed to read " + resource, e);
        }
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(index -> (Element) nodes.item(index))
                .toList();
    }

    private static Object value(Element property) {
        if (!property.hasAttribute("value")) {
            return property.getTextContent().strip().lines().map(String::strip).toArray(String[]::new);
        }
        String value = property.getAttribute("value");
        return switch (property.getAttribute("type")) {
            case "Integer" -> Integer.valueOf(value);
            case "Boolean" -> Boolean.valueOf(value);
            default -> value;
        };
    }
}
