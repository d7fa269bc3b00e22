package io.processhub.sample.incident;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/**
 * Matches if the hub can run incidents: messages need a database, and entities cannot
 * have replicas.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ConditionalOnProperty(name = "processhub.durability.store", havingValue = "jdbc")
@ConditionalOnExpression("'${processhub.redundancy.strategy}'.equalsIgnoreCase('singularity')")
public @interface ConditionalOnIncidents {

}
