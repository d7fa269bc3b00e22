package io.processhub;

/** Selects the children that {@link ProcessHubOperations#children(Scope)} returns. */
public enum Scope {

    /** All children of the hub. */
    GLOBAL,

    /** The children for which this member holds a claim. */
    LOCAL

}
