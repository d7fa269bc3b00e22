package io.processhub.internal.support.json;

import java.io.File;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

import io.processhub.internal.support.json.SampleTypes.Card;
import io.processhub.internal.support.json.SampleTypes.Circle;
import io.processhub.internal.support.json.SampleTypes.Customer;
import io.processhub.internal.support.json.SampleTypes.Dot;
import io.processhub.internal.support.json.SampleTypes.Isin;
import io.processhub.internal.support.json.SampleTypes.Limit;
import io.processhub.internal.support.json.SampleTypes.Mail;
import io.processhub.internal.support.json.SampleTypes.Market;
import io.processhub.internal.support.json.SampleTypes.Nothing;
import io.processhub.internal.support.json.SampleTypes.OrderId;
import io.processhub.internal.support.json.SampleTypes.Pair;
import io.processhub.internal.support.json.SampleTypes.Settings;
import io.processhub.internal.support.json.SampleTypes.Shape;
import io.processhub.internal.support.json.SampleTypes.Side;
import io.processhub.internal.support.json.SampleTypes.Square;
import io.processhub.internal.support.json.SampleTypes.Step;
import io.processhub.internal.support.json.SampleTypes.Ticker;
import io.processhub.internal.support.json.SampleTypes.Tree;
import io.processhub.internal.support.json.SampleTypes.Unit;
import io.processhub.internal.support.json.SampleTypes.Wait;
import org.jspecify.annotations.Nullable;

import org.springframework.util.function.ThrowingSupplier;
import org.springframework.util.unit.DataSize;

/**
 * Typical application values, one of each kind. Each field declares a type and a value
 * that must survive every serialization path unchanged.
 */
public final class ValueSamples {

    public static final String TEXT = "€ \"quoted\" \u0000 \uD83D\uDE00\n";

    static final byte BYTE = -128;

    static final short SHORT = Short.MIN_VALUE;

    static final int INT = Integer.MIN_VALUE;

    public static final long LONG = Long.MIN_VALUE;

    static final Long BOXED = 1L << 60;

    public static final float FLOAT = 0.1f;

    public static final double DOUBLE = Double.MIN_VALUE;

    static final double INFINITE = Double.NEGATIVE_INFINITY;

    public static final char CHARACTER = 'ß';

    static final boolean BOOLEAN = true;

    public static final BigDecimal EXACT = new BigDecimal("12345678901234567.89");

    public static final BigDecimal TRAILING_ZERO = new BigDecimal("1.50");

    static final BigDecimal LONG_DECIMAL = new BigDecimal("1." + "7".repeat(3000));

    public static final BigInteger LONG_INTEGER = BigInteger.TEN.pow(2000).add(BigInteger.ONE);

    public static final Duration DURATION = Duration.ofSeconds(-1, 1);

    public static final Period PERIOD = Period.of(1, -2, 3);

    public static final Instant INSTANT = Instant.parse("2026-01-02T03:04:05.123456789Z");

    static final Instant FAR_INSTANT = Instant.MAX;

    public static final LocalDate DATE = LocalDate.of(12026, 2, 28);

    public static final LocalTime TIME = LocalTime.MAX;

    public static final LocalDateTime DATE_TIME = LocalDateTime.of(2026, 3, 29, 2, 30, 0, 1);

    public static final OffsetTime OFFSET_TIME = OffsetTime.of(LocalTime.MIDNIGHT, ZoneOffset.ofHours(-18));

    public static final OffsetDateTime OFFSET_DATE_TIME = OffsetDateTime.parse("2026-01-02T03:04:05+01:30");

    public static final ZonedDateTime SECOND_HOUR = ZonedDateTime.ofLocal(LocalDateTime.of(2026, 10, 25, 2, 30),
            ZoneId.of("Europe/Berlin"), ZoneOffset.ofHours(1));

    public static final Year YEAR = Year.of(-44);

    public static final YearMonth YEAR_MONTH = YearMonth.of(2026, 12);

    public static final MonthDay MONTH_DAY = MonthDay.of(2, 29);

    static final Month MONTH = Month.MAY;

    public static final DayOfWeek DAY = DayOfWeek.SUNDAY;

    public static final ZoneId ZONE = ZoneId.of("America/Argentina/Buenos_Aires");

    static final ZoneOffset OFFSET = ZoneOffset.ofHoursMinutes(5, 45);

    public static final UUID ID = new UUID(1, 2);

    public static final URI ADDRESS = URI.create("https://example.org/a?b=%20");

    static final InetAddress HOST = InetAddress.getLoopbackAddress();

    static final InetSocketAddress SOCKET = new InetSocketAddress(HOST, 443);

    static final InetSocketAddress SOCKET_OF_LONG_ADDRESS = new InetSocketAddress(InetAddress.ofLiteral("::1"), 443);

    static final InetSocketAddress SOCKET_OF_NAME = InetSocketAddress.createUnresolved("example.org", 443);

    static final Path RELATIVE_PATH = Path.of("data/in ü.csv");

    static final Path PATH = Path.of("/data/in ü.csv").toAbsolutePath();

    static final File RELATIVE_FILE = new File("data/in.csv");

    static final DataSize SIZE = DataSize.ofMegabytes(3);

    static final Timestamp TIMESTAMP = Timestamp.from(INSTANT);

    public static final Locale LOCALE = Locale.forLanguageTag("de-CH");

    public static final Currency CURRENCY = Currency.getInstance("CHF");

    public static final Optional<String> OPTIONAL = Optional.of("x");

    public static final Optional<Limit> ABSENT = Optional.empty();

    static final OptionalInt OPTIONAL_INT = OptionalInt.empty();

    public static final OptionalLong OPTIONAL_LONG = OptionalLong.of(Long.MAX_VALUE);

    static final List<String> LIST = Arrays.asList("a", null, "");

    public static final Set<UUID> SET = Set.of(new UUID(3, 4));

    public static final List<Map<String, List<BigDecimal>>> NESTED = List
        .of(Map.of("a", List.of(EXACT, TRAILING_ZERO)));

    public static final Map<LocalDate, Limit> BY_DATE = Map.of(LocalDate.EPOCH, new Limit(EXACT));

    static final Map<Side, Integer> BY_CONSTANT = new EnumMap<>(Map.of(Side.ASK, 1, Side.BID, 2));

    static final Map<OrderId, Limit> BY_RECORD = Map.of(new OrderId(ID), new Limit(TRAILING_ZERO));

    static final Map<Ticker, Integer> BY_RECORD_OF_TEXT = Map.of(new Ticker("{x}"), 1, new Ticker("EURUSD"), 2);

    static final Map<Market, Integer> BY_RECORD_WITH_TEXT = Map.of(new Market("XETR", ZONE), 1);

    static final Map<Card, Integer> BY_RECORD_THAT_HIDES_TEXT = Map.of(new Card("4711"), 1);

    static final Map<Isin, Integer> BY_WRAPPED = Map.of(new Isin("{}"), 1);

    public static final SortedMap<Integer, String> SORTED = new TreeMap<>(Map.of(2, "b", 10, "j"));

    public static final Map<String, Object> ANYTHING = Map.of("double", 0.1, "int", 1, "long", 1L << 40, "list",
            List.of(true, "x"));

    static final Object ANY_NUMBER = 0.125;

    static final Side CONSTANT = Side.ASK;

    public static final Unit AMBIGUOUS = Unit.MINUTE;

    static final Limit RECORD = new Limit(EXACT);

    public static final Pair<Limit, List<Unit>> GENERIC = new Pair<>(new Limit(TRAILING_ZERO), List.of(Unit.MONTH));

    static final Pair<@Nullable String, @Nullable Integer> NOTHING_IN_IT = new Pair<@Nullable String, @Nullable Integer>(
            null, null);

    public static final Tree RECURSIVE = new Tree("a", List.of(new Tree("b", List.of())));

    static final Step SEALED = new Wait(Duration.ofDays(1), EXACT);

    public static final List<Step> SEVERAL_KINDS = List.of(new Mail("a@b"), new Wait(Duration.ZERO, TRAILING_ZERO));

    static final Shape SEALED_WITHOUT_ANNOTATION = new Circle(EXACT);

    public static final List<Shape> SHAPES = List.of(new Circle(TRAILING_ZERO), new Square(new Circle(EXACT)),
            Dot.SMALL);

    static final Square ONE_OF_SEVERAL = new Square(Dot.LARGE);

    static final Nothing EMPTY_RECORD = new Nothing();

    public static final Isin WRAPPED = new Isin("DE0005140008");

    public static final Customer IMMUTABLE_CLASS = new Customer("Anna", EXACT);

    public static final Settings GETTERS_AND_SETTERS = new Settings();

    static {
        GETTERS_AND_SETTERS.setRetries(3);
        GETTERS_AND_SETTERS.setOpen(true);
    }

    private ValueSamples() {
    }

    static Stream<Field> fields() {
        return Stream.of(ValueSamples.class, kotlin())
            .flatMap((type) -> Arrays.stream(type.getDeclaredFields()))
            .filter((field) -> !field.isSynthetic() && !field.getName().equals("INSTANCE"));
    }

    /**
     * Load the Kotlin samples by name, so that javac does not depend on the Kotlin
     * compiler's output.
     */
    private static Class<?> kotlin() {
        try {
            return Class.forName("io.processhub.internal.support.json.KotlinValues");
        }
        catch (ClassNotFoundException ex) {
            throw new AssertionError("src/test/kotlin is not compiled", ex);
        }
    }

    static Object value(Field field) {
        return ThrowingSupplier.of(() -> Objects.requireNonNull(field.get(null))).get();
    }

}
