package io.processhub.internal.execution.type;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.internal.support.json.ValueJson;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.ElementKind;
import jakarta.validation.Path;
import jakarta.validation.ValidationException;
import jakarta.validation.metadata.ConstraintDescriptor;
import org.jspecify.annotations.Nullable;

import org.springframework.context.MessageSourceResolvable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.ObjectError;
import org.springframework.validation.method.MethodValidationException;
import org.springframework.validation.method.ParameterValidationResult;

/**
 * Copies the violations of Bean Validation from a child to its caller. The validated
 * objects are not copied, because a failure may be stored and they may be confidential.
 */
public final class Violations {

    public static final boolean IS_PRESENT = ClassUtils.isPresent("jakarta.validation.ConstraintViolationException",
            Violations.class.getClassLoader());

    private Violations() {
    }

    /** Return whether an exception reports violated constraints. */
    public static boolean areReportedBy(Throwable thrown) {
        return IS_PRESENT && Copies.areReportedBy(thrown);
    }

    /** Return whether an exception reports only invalid arguments of the given method. */
    public static boolean areOfParameters(Throwable thrown, Method method) {
        return IS_PRESENT && Copies.areOfParameters(thrown, method);
    }

    /** Return whether a field holds the violations, which {@link #write} copies. */
    static boolean areHeldBy(Field field) {
        return IS_PRESENT && Copies.FIELD.equals(field);
    }

    static String write(Throwable thrown) {
        return Copies.write(thrown);
    }

    /**
     * Return an exception that has the written violations.
     * @param declared the copy of the exception, if the caller has declared its type
     */
    static Throwable read(@Nullable String message, String written, @Nullable Throwable declared, boolean ofArguments) {
        return Copies.read(message, written, declared, ofArguments);
    }

    /** Distinguishes the violations in a child from those in the caller's own code. */
    public static final class ChildConstraintViolationException extends ConstraintViolationException {

        private static final long serialVersionUID = 1L;

        private final boolean notExecuted;

        ChildConstraintViolationException(@Nullable String message, Set<ConstraintViolation<?>> violations,
                boolean notExecuted) {
            super(message, violations);
            this.notExecuted = notExecuted;
        }

        /**
         * Return whether the call's own arguments are invalid, so its method did not run.
         */
        public boolean wasNotExecuted() {
            return this.notExecuted;
        }

    }

    /** Inner class that avoids a hard dependency on Bean Validation. */
    private static final class Copies {

        static final Field FIELD = Objects
            .requireNonNull(ReflectionUtils.findField(ConstraintViolationException.class, null, Set.class));

        static boolean areReportedBy(Throwable thrown) {
            return thrown instanceof ConstraintViolationException || thrown instanceof MethodValidationException;
        }

        static boolean areOfParameters(Throwable thrown, Method method) {
            if (thrown instanceof MethodValidationException adapted) {
                return !adapted.isForReturnValue() && isCall(method, adapted.getTarget(), adapted.getMethod().getName(),
                        List.of(adapted.getMethod().getParameterTypes()));
            }
            return thrown instanceof ConstraintViolationException plain && plain.getConstraintViolations() != null
                    && !plain.getConstraintViolations().isEmpty()
                    && plain.getConstraintViolations().stream().allMatch((one) -> isOfParameter(one, method));
        }

        private static boolean isOfParameter(ConstraintViolation<?> violation, Method method) {
            // A violation that was copied from another child has no arguments.
            if (violation.getExecutableParameters() == null) {
                return false;
            }
            Path.Node first = violation.getPropertyPath().iterator().next();
            return first.getKind() == ElementKind.METHOD && isCall(method, violation.getRootBean(), first.getName(),
                    first.as(Path.MethodNode.class).getParameterTypes());
        }

        /** An implementation can narrow the parameter types of a generic interface. */
        private static boolean isCall(Method method, @Nullable Object bean, String name, List<Class<?>> types) {
            return method.getDeclaringClass().isInstance(bean) && method.getName().equals(name)
                    && types.size() == method.getParameterCount() && IntStream.range(0, types.size())
                        .allMatch((i) -> method.getParameterTypes()[i].isAssignableFrom(types.get(i)));
        }

        static String write(Throwable thrown) {
            List<Violation> all = new ArrayList<>();
            if (thrown instanceof ConstraintViolationException plain && plain.getConstraintViolations() != null) {
                plain.getConstraintViolations().forEach((violation) -> all.add(copy(violation)));
            }
            if (thrown instanceof MethodValidationException adapted) {
                for (ParameterValidationResult result : adapted.getParameterValidationResults()) {
                    result.getResolvableErrors()
                        .forEach((error) -> all
                            .add(copy((error instanceof ObjectError nested) ? nested.unwrap(ConstraintViolation.class)
                                    : result.unwrap(error, ConstraintViolation.class))));
                }
                adapted.getCrossParameterValidationResults().forEach((error) -> all.add(copy(adapted, error)));
            }
            return ValueJson.PLAIN.write(all.toArray(new Violation[0]), Violation[].class);
        }

        private static Violation copy(ConstraintViolation<?> violation) {
            List<Node> nodes = new ArrayList<>();
            String path = violation.getPropertyPath().toString();
            for (Path.Node node : violation.getPropertyPath()) {
                // Kotlin appends a hash to the name of a function that has a value class.
                String function = (node.getKind() == ElementKind.METHOD) ? KotlinMethods.declaredName(node.getName())
                        : null;
                path = (function != null) ? function + path.substring(node.getName().length()) : path;
                nodes.add(new Node((function != null) ? function : node.getName(), node.getKind(), node.isInIterable(),
                        node.getIndex(), Objects.toString(node.getKey(), null),
                        (function != null) ? function : node.toString()));
            }
            return new Violation(violation.getMessage(), violation.getMessageTemplate(),
                    ClassUtils.getUserClass(violation.getRootBeanClass()).getName(), path, nodes);
        }

        /** Spring does not retain the violation of a cross-parameter constraint. */
        private static Violation copy(MethodValidationException adapted, MessageSourceResolvable error) {
            String method = KotlinMethods.declaredName(adapted.getMethod().getName());
            String name = "<cross-parameter>";
            return new Violation(error.getDefaultMessage(), error.getDefaultMessage(),
                    ClassUtils.getUserClass(adapted.getTarget()).getName(), method + "." + name,
                    List.of(new Node(method, ElementKind.METHOD, false, null, null, method),
                            new Node(name, ElementKind.CROSS_PARAMETER, false, null, null, name)));
        }

        static Throwable read(@Nullable String message, String written, @Nullable Throwable declared,
                boolean ofArguments) {
            Set<ConstraintViolation<?>> all = new LinkedHashSet<>();
            for (Violation violation : (Violation[]) Objects
                .requireNonNull(ValueJson.PLAIN.readLeniently(written, Violation[].class))) {
                all.add(new CopiedViolation(violation));
            }
            if (declared instanceof ConstraintViolationException
                    && declared.getClass() != ConstraintViolationException.class) {
                ReflectionUtils.makeAccessible(FIELD);
                ReflectionUtils.setField(FIELD, declared, Collections.unmodifiableSet(all));
                return declared;
            }
            return new ChildConstraintViolationException(message, all, ofArguments);
        }

    }

    /** The JSON form of a violation. */
    private record Violation(@Nullable String message, @Nullable String template, String beanClass, String path,
            List<Node> nodes) {
    }

    /** The JSON form of a node of a property path. */
    private record Node(@Nullable String name, ElementKind kind, boolean inIterable, @Nullable Integer index,
            @Nullable String key, String text) {
    }

    private record CopiedViolation(Violation data) implements ConstraintViolation<Object> {

        @Override
        public @Nullable String getMessage() {
            return this.data.message();
        }

        @Override
        public @Nullable String getMessageTemplate() {
            return this.data.template();
        }

        @Override
        public Path getPropertyPath() {
            return new CopiedPath(this.data);
        }

        /** A member that only calls may not have the child's class. */
        @Override
        @SuppressWarnings("unchecked")
        public Class<Object> getRootBeanClass() {
            return ClassUtils.isPresent(this.data.beanClass(), null)
                    ? (Class<Object>) ClassUtils.resolveClassName(this.data.beanClass(), null) : Object.class;
        }

        @Override
        public @Nullable Object getRootBean() {
            return null;
        }

        @Override
        public @Nullable Object getLeafBean() {
            return null;
        }

        @Override
        public Object @Nullable [] getExecutableParameters() {
            return null;
        }

        @Override
        public @Nullable Object getExecutableReturnValue() {
            return null;
        }

        @Override
        public @Nullable Object getInvalidValue() {
            return null;
        }

        @Override
        public @Nullable ConstraintDescriptor<?> getConstraintDescriptor() {
            return null;
        }

        @Override
        public <U> U unwrap(Class<U> type) {
            if (!type.isInstance(this)) {
                throw new ValidationException("The copy of a violation cannot be unwrapped to " + type.getName());
            }
            return type.cast(this);
        }

        @Override
        public String toString() {
            return this.data.path() + ": " + this.data.message();
        }

    }

    private record CopiedPath(Violation data) implements Path {

        @Override
        public Iterator<Path.Node> iterator() {
            return this.data.nodes().stream().<Path.Node>map(CopiedNode::new).iterator();
        }

        @Override
        public String toString() {
            return this.data.path();
        }

    }

    private record CopiedNode(Node data) implements Path.Node {

        @Override
        public @Nullable String getName() {
            return this.data.name();
        }

        @Override
        public boolean isInIterable() {
            return this.data.inIterable();
        }

        @Override
        public @Nullable Integer getIndex() {
            return this.data.index();
        }

        @Override
        public @Nullable Object getKey() {
            return this.data.key();
        }

        @Override
        public ElementKind getKind() {
            return this.data.kind();
        }

        @Override
        public <T extends Path.Node> T as(Class<T> type) {
            return type.cast(this);
        }

        @Override
        public String toString() {
            return this.data.text();
        }

    }

}
