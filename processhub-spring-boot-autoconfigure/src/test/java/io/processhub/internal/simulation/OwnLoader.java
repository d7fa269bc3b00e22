package io.processhub.internal.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;

/** Loads the classes of the hub anew, and may change them. */
public abstract class OwnLoader extends ClassLoader {

    static final String OURS = "io.processhub.";

    protected OwnLoader() {
        super(OwnLoader.class.getClassLoader());
    }

    /** Code of a class as it is to be. */
    protected abstract byte[] change(String name, byte[] bytes);

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null || !name.startsWith(OURS)) {
                return (known != null) ? known : super.loadClass(name, resolve);
            }
            byte[] code = change(name, read(name));
            return defineClass(name, code, 0, code.length);
        }
    }

    /** Code of a class as it is. */
    protected byte[] read(String name) throws ClassNotFoundException {
        try (InputStream in = OwnLoader.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** A method of a class as it was loaded here. */
    Method method(Class<?> type, String name, Class<?>... parameters) throws ReflectiveOperationException {
        Method method = loadClass(type.getName()).getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

}
