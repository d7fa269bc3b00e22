package io.processhub.benchmarks.member;

/** The interface for typed calls to a child. */
public interface Echo {

    String echo(String text);

}
