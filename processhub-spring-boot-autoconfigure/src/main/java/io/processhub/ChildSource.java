package io.processhub;

import java.util.stream.Stream;

/**
 * Supplies the children that should currently be running, for example one for each row of
 * a table. The hub polls beans of this type periodically, on one member at a time. It
 * starts missing children, updates changed ones, and pauses and later stops those that
 * the source no longer returns. <pre class="code">
 * &#064;Bean
 * ChildSource tenants(TenantRepository tenants) {
 *     return () -&gt; tenants.findAll().stream().map(Tenant::toSpec);
 * }
 * </pre>
 * <p>
 * The hub records the bean name as each child's source, so keep it stable between
 * versions. The exact rules are in {@code docs/reference/sources.md}.
 *
 * @see ProcessHubOperations#refresh()
 */
@FunctionalInterface
public interface ChildSource {

    /** The metadata key that holds the name of a child's source. */
    String METADATA = "processhub.source";

    /**
     * Return the specs of all children that should currently be running.
     * @return a stream that contains each child once, and that the hub closes
     * @throws Exception if the children cannot be determined; the hub then leaves them
     * unchanged
     */
    Stream<ChildSpec> children() throws Exception;

}
