package io.processhub.internal.execution.type;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.internal.support.json.DeclaredTypes;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.aot.BeanRegistrationAotContribution;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.core.ResolvableType;

/**
 * Registers ahead-of-time reflection hints for each child type. The hints cover the
 * arguments, state and messages, which are serialized as JSON, and the interfaces through
 * which the child can be called.
 */
final class ChildTypeHints implements BeanRegistrationAotProcessor {

    private static final BindingReflectionHintsRegistrar JSON = new BindingReflectionHintsRegistrar();

    @Override
    public @Nullable BeanRegistrationAotContribution processAheadOfTime(RegisteredBean bean) {
        boolean isChild = !bean.isInnerBean()
                && bean.getBeanFactory().findAnnotationOnBean(bean.getBeanName(), HubProcess.class, false) != null;
        return isChild ? (generation, code) -> add(bean.getBeanType(), generation.getRuntimeHints()) : null;
    }

    private static void add(ResolvableType type, RuntimeHints hints) {
        addJson(hints, DeclaredTypes.of(ChildType.argsTypeOf(type)));
        Optional.ofNullable(InjectedState.declaredBy(type, null)).ifPresent((state) -> addJson(hints, state));
        List.of(Handover.class, MessageReceiver.class)
            .forEach((contract) -> addJson(hints, DeclaredTypes.of(type.as(contract).getGeneric(0))));
        DeclaredTypes.interfaces(type.toClass())
            .stream()
            .filter((api) -> ChildMethods.isCallable(api, type.toClass()))
            .forEach((api) -> addApi(hints, api, type));
    }

    private static void addApi(RuntimeHints hints, Class<?> api, ResolvableType type) {
        hints.proxies().registerJdkProxy(api);
        hints.reflection().registerType(api, MemberCategory.INVOKE_PUBLIC_METHODS);
        for (Method method : api.getMethods()) {
            ResolvableType owner = type.as(method.getDeclaringClass());
            addJson(hints, DeclaredTypes.of(method.getGenericReturnType(), owner));
            Arrays.stream(ChildMethods.parameters(method, owner)).forEach((parameter) -> addJson(hints, parameter));
        }
    }

    private static void addJson(RuntimeHints hints, Type type) {
        JSON.registerReflectionHints(hints.reflection(), type);
    }

}
