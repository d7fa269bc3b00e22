package io.processhub.internal.support.json;

import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.zip.CRC32;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.jsontype.TypeDeserializer;

/**
 * The order of the lists in a call's arguments, where {@link CanonicalArguments} ignores
 * it. It is stored with the reply, because stored keys have the hash of the canonical
 * text, which therefore cannot change. The same applies to the hash of the caller.
 *
 * @param paths a hash of where the lists are, on which two versions of an application
 * disagree if one of them lacks a field or declares it as a set
 * @param content a hash of the arguments with those lists in order
 */
public record ListOrder(int paths, int content) {

    /** The order of arguments without such lists. */
    public static final ListOrder NONE = new ListOrder(0, 0);

    /** Return the order of the lists that the parameter types declare. */
    public static ListOrder of(JsonNode args, Type[] types, ValueJson json) {
        ListFinder finder = new ListFinder(json.deserializationContext());
        CRC32 hash = new CRC32();
        for (int i = 0; i < Math.min(types.length, args.size()); i++) {
            if (CanonicalArguments.ignoresOrder(args.get(i), types[i]) && hasOrder(args.get(i))) {
                finder.visit(args.get(i), finder.context.constructType(types[i]), i + 1);
                hash.update(CanonicalArguments.canonical(args.get(i), (array) -> !finder.lists.contains(array))
                    .getBytes(StandardCharsets.UTF_8));
            }
        }
        return finder.lists.isEmpty() ? NONE : new ListOrder(finder.paths, (int) hash.getValue());
    }

    private static boolean hasOrder(JsonNode node) {
        return node.isArray() && node.size() > 1 || node.valueStream().anyMatch(ListOrder::hasOrder);
    }

    /**
     * Return the JSON of a reply as it is stored with an idempotency key.
     * @param caller a hash of the calling user, or 0 if there is none
     */
    public String appendTo(String reply, long caller) {
        ByteBuffer data = ByteBuffer.allocate(((caller != 0) ? 2 : 1) * Long.BYTES)
            .putInt(this.paths)
            .putInt(this.content);
        return (equals(NONE) && caller == 0) ? reply
                : JsonTrailer.REQUEST.append(reply, ((caller != 0) ? data.putLong(caller) : data).array());
    }

    /**
     * Return whether a reply was stored for the same lists in another order, or for
     * another user.
     */
    public boolean conflictsWith(String reply, long caller) {
        ByteBuffer stored = ByteBuffer.wrap(JsonTrailer.REQUEST.read(reply));
        return stored.limit() >= Long.BYTES && stored.getInt() == this.paths && stored.getInt() != this.content
                || stored.limit() > Long.BYTES && caller != 0 && stored.getLong(Long.BYTES) != caller;
    }

    /**
     * Follows the declared types through the JSON. Deserialized values would not do,
     * because a set that is declared as a collection arrives as a list.
     */
    private static final class ListFinder {

        private final DeserializationContext context;

        private final Map<JavaType, Optional<TypeDeserializer>> polymorphic = new HashMap<>();

        private final Set<JsonNode> lists = Collections.newSetFromMap(new IdentityHashMap<>());

        private int paths;

        ListFinder(DeserializationContext context) {
            this.context = context;
        }

        void visit(JsonNode node, JavaType type, int path) {
            if (!node.isContainer()) {
                return;
            }
            try {
                TypeDeserializer subtypes = subtypesOf(type);
                if (subtypes == null) {
                    visitContent(node, type, path);
                }
                else if (node.isArray()) {
                    visitContent(node.path(1), subtype(type, subtypes, node.path(0).asString("")), path);
                }
                else if (subtypes.getTypeInclusion() == JsonTypeInfo.As.WRAPPER_OBJECT) {
                    node.forEachEntry((id, value) -> visitContent(value, subtype(type, subtypes, id), path));
                }
                else {
                    String id = node.path(subtypes.getPropertyName()).asString("");
                    visitContent(node, subtype(type, subtypes, id), path);
                }
            }
            catch (RuntimeException ex) {
                // The call reports an unreadable argument when it deserializes it.
            }
        }

        private @Nullable TypeDeserializer subtypesOf(JavaType type) {
            if (type.getTypeHandler() instanceof TypeDeserializer ofProperty) {
                return ofProperty;
            }
            return this.polymorphic
                .computeIfAbsent(type, (_) -> Optional.ofNullable(this.context.findTypeDeserializer(type)))
                .orElse(null);
        }

        private JavaType subtype(JavaType base, TypeDeserializer subtypes, String id) {
            JavaType type = subtypes.getTypeIdResolver().typeFromId(this.context, id);
            if (type == null) {
                return base;
            }
            return type.hasGenericTypes() ? type : this.context.constructSpecializedType(base, type.getRawClass());
        }

        private void visitContent(JsonNode node, JavaType type, int path) {
            if (type.isReferenceType()) {
                visit(node, type.getContentType(), path);
            }
            else if (type.isContainerType()) {
                if (node.size() > 1 && (type.isArrayType()
                        || type.isTypeOrSubTypeOf(SequencedCollection.class) && !type.isTypeOrSubTypeOf(Set.class))) {
                    this.lists.add(node);
                    this.paths += path;
                }
                node.forEach((element) -> visit(element, type.getContentType(), 31 * path));
            }
            else if (this.context.findNonContextualValueDeserializer(type) instanceof BeanDeserializerBase bean) {
                node.forEachEntry((name, value) -> {
                    SettableBeanProperty property = bean.findProperty(PropertyName.construct(name));
                    if (property != null) {
                        visit(value, property.getType(), 31 * path + name.hashCode());
                    }
                });
            }
        }

    }

}
