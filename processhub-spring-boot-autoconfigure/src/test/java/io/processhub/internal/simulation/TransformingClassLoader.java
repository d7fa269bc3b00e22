package io.processhub.internal.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;

/**
 * Loads its own copy of the project's classes, and lets subclasses transform their
 * bytecode.
 */
public abstract class TransformingClassLoader extends ClassLoader {

    static final String PROJECT_PACKAGE = "io.processhub.";

    protected TransformingClassLoader() {
        super(TransformingClassLoader.class.getClassLoader());
    }

    /** Return the bytecode to define for the given class. */
    protected abstract byte[] change(String name, byte[] bytes);

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null || !name.startsWith(PROJECT_PACKAGE)) {
                return (known != null) ? known : super.loadClass(name, resolve);
            }
            byte[] code = change(name, read(name));
            return defineClass(name, code, 0, code.length);
        }
    }

    /** Read the original bytecode of a class. */
    protected byte[] read(String name) throws ClassNotFoundException {
        try (InputStream in = TransformingClassLoader.class
            .getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Look up a method on this loader's copy of the given class. */
    Method method(Class<?> type, String name, Class<?>... parameters) throws ReflectiveOperationException {
        Method method = loadClass(type.getName()).getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

}
