package io.processhub.cloud;

import java.util.List;

import io.processhub.internal.spring.cloud.ChildRoutes;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;

/**
 * {@link ServiceInstanceListSupplier} that routes a request to the service instance on
 * which a child runs. The {@value #HEADER} header names the child. If the child has
 * several replicas, the active one is selected.
 * <p>
 * If no such instance is found, all instances are returned and the load balancer chooses
 * one. This happens if the header is absent, the child does not exist, no member
 * currently runs it, or the service registry does not list that member yet.
 * <p>
 * The auto-configuration wraps only the supplier of the application's own service. If you
 * build the supplier chain manually, add this supplier where you need it. Every routed
 * request queries the delegate for the instances.
 */
public final class ChildRoutingSupplier extends DelegatingServiceInstanceListSupplier {

    /** The name of the request header that contains the child ID. */
    public static final String HEADER = "X-ProcessHub-Child";

    private final ChildRoutes routes;

    /**
     * Create a supplier that filters the instances of another supplier.
     * @param delegate the supplier of all instances of the service
     * @param context the context whose hubs, and those of its ancestors, are searched for
     * the child
     */
    public ChildRoutingSupplier(ServiceInstanceListSupplier delegate, ConfigurableApplicationContext context) {
        super(delegate);
        this.routes = new ChildRoutes(context.getBeanFactory());
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return this.delegate.get();
    }

    @Override
    @SuppressWarnings("rawtypes") // The overridden method declares a raw type.
    public Flux<List<ServiceInstance>> get(Request request) {
        Flux<List<ServiceInstance>> all = this.delegate.get(request);
        String child = childOf(request);
        return (child == null) ? all : all.map((instances) -> this.routes.to(child, instances));
    }

    private static @Nullable String childOf(Request<?> request) {
        if (!(request.getContext() instanceof RequestDataContext context)) {
            return null;
        }
        RequestData data = context.getClientRequest();
        HttpHeaders headers = (data != null) ? data.getHeaders() : null;
        return (headers != null) ? headers.getFirst(HEADER) : null;
    }

}
