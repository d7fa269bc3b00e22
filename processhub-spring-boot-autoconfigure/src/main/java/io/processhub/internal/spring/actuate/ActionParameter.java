package io.processhub.internal.spring.actuate;

/**
 * A parameter of an operator action. The endpoint's write operation documents which
 * actions accept it.
 */
public enum ActionParameter {

    ID("id", Audit.RECORDED),

    MEMBER("member", Audit.RECORDED),

    MEMBERS("members", Audit.RECORDED),

    WEIGHT("weight", Audit.RECORDED),

    TAG("tag", Audit.RECORDED),

    TYPE("type", Audit.RECORDED),

    SEARCH("search", Audit.RECORDED),

    LIMIT("limit", Audit.RECORDED),

    GROUP("group", Audit.RECORDED),

    DURATION("duration", Audit.RECORDED),

    PREFIX("prefix", Audit.RECORDED),

    INTERRUPT("interrupt", Audit.RECORDED),

    DRY_RUN("dryRun", Audit.RECORDED),

    FORCE("force", Audit.OMITTED),

    ARGS("args", Audit.OMITTED),

    TAGS("tags", Audit.OMITTED),

    SLOT("slot", Audit.OMITTED),

    REVISION("revision", Audit.OMITTED),

    JSON("json", Audit.OMITTED);

    /** Whether audit events contain a parameter. A child's data must not appear there. */
    private enum Audit {

        RECORDED, OMITTED

    }

    private final String key;

    private final Audit audit;

    ActionParameter(String key, Audit audit) {
        this.key = key;
        this.audit = audit;
    }

    /** Return the parameter's name in requests and audit events. */
    String key() {
        return this.key;
    }

    boolean isAudited() {
        return this.audit == Audit.RECORDED;
    }

}
