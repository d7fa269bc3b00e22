package io.processhub.sample.incident;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Matches if the hub has a database, which the messages of incidents need. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ConditionalOnProperty(name = "processhub.durability.store", havingValue = "jdbc")
public @interface ConditionalOnIncidents {

}
