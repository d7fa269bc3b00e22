package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.KeyOwners;
import org.jspecify.annotations.Nullable;

/** Lists the entity table by ranges of its keys, so that every page costs the same. */
final class JdbcEntityCatalog implements EntityCatalog {

    /** How many rows of a type are searched for one with content. */
    private static final int SAMPLE = 500;

    private final SqlExecutor executor;

    private final String table;

    private final String hubId;

    private final InstantSource clock;

    JdbcEntityCatalog(SqlExecutor executor, String table, String hubId, InstantSource clock) {
        this.executor = executor;
        this.table = table;
        this.hubId = hubId;
        this.clock = clock;
    }

    private Sql select(String content) {
        return new Sql("select child_key, " + content + ", alarm_at, written_at, last_error from " + this.table
                + " where hub_id = ?", this.hubId);
    }

    private static Listed read(ResultSet row) throws SQLException {
        Long alarm = row.getObject(3, Long.class);
        return new Listed(ChildKey.of(row.getString(1)), row.getBytes(2),
                (alarm != null) ? Instant.ofEpochMilli(alarm) : null, row.getLong(4), row.getString(5));
    }

    @Override
    public @Nullable String findEncodingProblem(String text) {
        return this.executor.findEncodingProblem(text);
    }

    @Override
    public @Nullable Listed find(ChildKey key) {
        if (findEncodingProblem(key.value()) != null) {
            return null;
        }
        return this.executor
            .execute((session) -> session.query(select("content").andKeyIn(List.of(key)), JdbcEntityCatalog::read))
            .stream()
            .filter((row) -> row.key().equals(key))
            .findFirst()
            .orElse(null);
    }

    @Override
    public List<Listed> list(Range range) {
        String problem = findEncodingProblem(range.prefix() + range.after());
        if (problem != null) {
            throw new IllegalArgumentException("The prefix or the cursor is invalid, because " + problem);
        }
        return page(range, "content");
    }

    private List<Listed> page(Range range, String content) {
        List<Listed> rows = this.executor.execute((session) -> {
            String listIndex = session.dialect().listIndex();
            String key = Objects.requireNonNullElse(listIndex, "child_key");
            boolean first = range.after().compareTo(range.prefix()) < 0;
            return session.query(new Sql(session.dialect().inIndexOrder()).add(select(content))
                .add(" and " + key + (first ? " >= ?" : " > ?") + " and " + key + " < ?",
                        first ? range.prefix() : range.after(), session.dialect().afterPrefix(range.prefix()))
                .add(" and (content is not null or alarm_at is not null) order by "
                        + ((listIndex != null) ? "" : "hub_id, ") + key + session.dialect().limit(range.limit())),
                    JdbcEntityCatalog::read);
        });
        return rows.stream().filter((row) -> row.key().value().startsWith(range.prefix())).toList();
    }

    /**
     * The time is not a condition of the query, because that could scan the whole table
     * at once.
     */
    @Override
    public List<Listed> listForExpiry(Range range, long writtenBefore) {
        List<Listed> page = page(range, "null");
        long now = this.clock.millis();
        this.executor.execute((session) -> {
            for (List<ChildKey> part : session
                .split(page.stream().filter((row) -> row.writtenAt() == 0).map(Listed::key).toList(), (_) -> 0)) {
                update(session, new Sql("written_at = ?", now), part);
            }
            return true;
        });
        return page.stream()
            .map((row) -> (row.writtenAt() == 0) ? new Listed(row.key(), null, row.alarm(), now, null) : row)
            .toList();
    }

    @Override
    public Set<String> findTypes(Predicate<String> filter) {
        return findAllTypes(EntityKeys.PREFIX).stream()
            .filter((type) -> filter.test(type) && hasContent(EntityKeys.prefixOf(type)))
            .collect(Collectors.toSet());
    }

    /** Skips from type to type through the index, with one query each. */
    Set<String> findAllTypes(String root) {
        Set<String> visited = new HashSet<>();
        ChildKey key = firstKey(root);
        while (key != null && key.value().startsWith(root) && EntityKeys.isEntity(KeyOwners.entityOf(key))) {
            String type = EntityKeys.type(KeyOwners.entityOf(key));
            // A table with the wrong collation could return a type again.
            key = visited.add(type) ? firstKey(Sql.endOf(root + type + "/")) : null;
        }
        return visited;
    }

    /** With a list index, the key may belong to another hub. */
    private @Nullable ChildKey firstKey(String from) {
        return this.executor.execute((session) -> session.query(
                new Sql(session.dialect().byIndex())
                    .add(rowsFrom("child_key", from, session.dialect().listIndex(), session.dialect().limit(1))),
                (row) -> ChildKey.of(row.getString(1))))
            .stream()
            .findFirst()
            .orElse(null);
    }

    private boolean hasContent(String prefix) {
        return this.executor.execute((session) -> {
            String listIndex = session.dialect().listIndex();
            // The list index mixes hubs and the primary key may mix types.
            for (boolean listed : (listIndex != null) ? List.of(true, false) : List.of(false)) {
                Sql sample = new Sql(session.dialect().byIndex() + "select 1 from (")
                    .add(rowsFrom("hub_id, child_key, content is not null or alarm_at is not null as used", prefix,
                            listed ? listIndex : null, session.dialect().limit(SAMPLE)))
                    .add(") candidates where hub_id = ? and used and ", this.hubId)
                    .add(session.dialect().startsWith("child_key", prefix))
                    .add(session.dialect().limit(1));
                if (session.exists(sample)) {
                    return true;
                }
            }
            return false;
        });
    }

    /**
     * Select rows by their position in one index, so that the limit bounds the cost.
     * @param listIndex the index of all hubs' keys, or {@code null} for the primary key
     * @param limit the dialect's clause for the limit
     */
    private Sql rowsFrom(String columns, String from, @Nullable String listIndex, String limit) {
        String select = "select " + columns + " from " + this.table;
        return (listIndex != null)
                ? new Sql(select + " where " + listIndex + " >= ? order by " + listIndex + limit, from)
                : new Sql(select + " where hub_id = ? and child_key >= ? order by hub_id, child_key" + limit,
                        this.hubId, from);
    }

    @Override
    public void recordError(ChildKey key, String error) {
        this.executor
            .execute((session) -> update(session, new Sql("last_error = ?", MessageTable.text(error)), List.of(key)));
    }

    private int update(SqlSession session, Sql assignment, List<ChildKey> keys) throws SQLException {
        Sql where = new Sql(" where hub_id = ?", this.hubId).andKeyIn(keys);
        session.requireUnlocked(this.table, where);
        return session.update(
                new Sql("update " + session.dialect().byPrimaryKey(this.table) + " set ").add(assignment).add(where));
    }

}
