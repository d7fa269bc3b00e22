package io.processhub.examples.trades;

/** A source of trades. */
interface Exchange {

    /** Wait for the trade that follows the given one and return its number. */
    long next(String symbol, long after) throws InterruptedException;

}
