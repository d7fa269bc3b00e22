package io.processhub.docs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import tools.jackson.databind.JsonNode;

/**
 * Validates Kubernetes and Compose files against the schema in {@code
 * deployment-types.txt}.
 */
final class DeploymentTypes {

    /** The field names and field types of each type. */
    private final Map<String, Map<String, String>> types = new LinkedHashMap<>();

    DeploymentTypes() {
        String text = Snippet
            .read(Snippet.ROOT.resolve("processhub-spring-boot-autoconfigure/src/test/resources/deployment-types.txt"));
        text.replace("\n  ", " ").lines().filter((line) -> !line.startsWith("#")).forEach((line) -> {
            List<String> words = Arrays.asList(line.split(" "));
            Map<String, String> fields = new LinkedHashMap<>();
            words.stream()
                .skip(1)
                .map((field) -> field.split(":", 2))
                .forEach((field) -> fields.put(field[0], field[1]));
            this.types.put(words.getFirst(), fields);
        });
    }

    /** Return the schema violations of a value, each with its path. */
    List<String> violations(String type, JsonNode value) {
        List<String> faults = new ArrayList<>();
        check(type, value, type, faults);
        return faults;
    }

    private void check(String type, JsonNode value, String place, List<String> faults) {
        Map<String, String> fields = this.types.get(type);
        String inner = type.substring(1, type.length() - 1);
        if (fields != null && value.isObject()) {
            checkFields(fields, value, place, faults);
        }
        else if (type.startsWith("[") && value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                check(inner, value.path(i), place + '[' + i + ']', faults);
            }
        }
        else if (type.startsWith("{") && value.isObject()) {
            value.forEachEntry((name, one) -> check(inner, one, place + '.' + name, faults));
        }
        else if (!isSimple(type, value)) {
            faults.add(place + ": " + value + " (expected: " + type + ")");
        }
    }

    private void checkFields(Map<String, String> fields, JsonNode value, String place, List<String> faults) {
        value.forEachEntry((name, one) -> {
            String type = fields.getOrDefault(name, fields.get(name + "!"));
            if (type != null) {
                check(type, one, place + '.' + name, faults);
            }
            else if (!name.startsWith("x-")) {
                faults.add(place + '.' + name + ": unknown");
            }
        });
        fields.keySet()
            .stream()
            .filter((name) -> name.endsWith("!") && !value.has(name.substring(0, name.length() - 1)))
            .forEach((name) -> faults.add(place + '.' + name.replace("!", ": missing")));
    }

    private static boolean isSimple(String type, JsonNode value) {
        return switch (type) {
            case "any" -> true;
            case "string" -> value.isString();
            case "number" -> value.isNumber();
            case "boolean" -> value.isBoolean();
            case "number|string", "Quantity" -> value.isNumber() || value.isString();
            default -> type.equals(value.toString());
        };
    }

}
