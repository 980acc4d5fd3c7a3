import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.eclipse.tahu.message.SparkplugBPayloadEncoder;
import org.eclipse.tahu.message.model.*;
import org.eclipse.tahu.util.CompressionAlgorithm;
import org.eclipse.tahu.util.PayloadUtil;

/** Prints a birth and data with a metric of each type, as Eclipse Tahu encodes them: plain, and with each compression. */
public final class TahuPayloads {
    private static final BigInteger HUGE = new BigInteger("18446744073709551615");
    private static final Object[][] SCALARS = {
        {"Int8", (byte) -128}, {"Int16", (short) -32768}, {"Int32", -5}, {"Int64", Long.MIN_VALUE},
        {"UInt8", (short) 255}, {"UInt16", 65535}, {"UInt32", 4294967295L}, {"UInt64", HUGE},
        {"Float", -0.1f}, {"Double", 1e-300}, {"Boolean", true}, {"String", "gr\u00fcn"},
        {"DateTime", new Date(1700000000000L)}, {"Text", ""},
    };
    private static final Object[][] OTHERS = {
        {"UUID", "0-1"}, {"Bytes", new byte[] {0, -1}}, {"File", new File("f", new byte[] {1, 2, 3})},
        {"Int8Array", new Byte[] {-23, 123}}, {"Int16Array", new Short[] {-30000, 30000}},
        {"Int32Array", new Integer[] {-1, 315338746}}, {"Int64Array", new Long[] {Long.MIN_VALUE, 1L}},
        {"UInt8Array", new Short[] {23, 250}}, {"UInt16Array", new Integer[] {30, 52360}},
        {"UInt32Array", new Long[] {52L, 3293969225L}}, {"UInt64Array", new BigInteger[] {BigInteger.TWO, HUGE}},
        {"FloatArray", new Float[] {1.23f, -89.341f}}, {"DoubleArray", new Double[] {12.354213, -1022.9123213}},
        {"BooleanArray", new Boolean[] {false, false, true, true, false, true, false, false, true, true, false, true}},
        {"StringArray", new String[] {"ABC", "", "gr\u00fcn"}},
        {"DateTimeArray", new Date[] {new Date(1256102875335L), new Date(-1000)}},
    };

    private static Metric metric(String name, String type, Object value) throws Exception {
        return new Metric.MetricBuilder(name, (MetricDataType) MetricDataType.class.getField(type).get(null), value).createMetric();
    }

    private static List<Metric> plainMetrics() throws Exception {
        List<Metric> metrics = new ArrayList<>();
        for (Object[][] table : List.of(SCALARS, OTHERS)) {
            for (Object[] row : table) {
                metrics.add(metric((String) row[0], (String) row[0], row[1]));
            }
        }
        metrics.add(metric("missing", "Int32", null));
        return metrics;
    }

    private static SparkplugBPayload payload(boolean isBirth) throws Exception {
        DataSet.DataSetBuilder set = new DataSet.DataSetBuilder(SCALARS.length);
        List<Value<?>> cells = new ArrayList<>();
        List<Parameter> parameters = new ArrayList<>();
        PropertySet properties = new PropertySet();
        for (Object[] row : SCALARS) {
            String type = (String) row[0];
            set.addColumnName(type).addType(DataSetDataType.valueOf(type));
            cells.add(new Value<>(DataSetDataType.valueOf(type), row[1]));
            // Tahu cannot encode a parameter of this type.
            if (!type.equals("UInt32")) {
                parameters.add(new Parameter(type, (ParameterDataType) ParameterDataType.class.getField(type).get(null), row[1]));
            }
            properties.put(type, new PropertyValue<>(PropertyDataType.valueOf(type), row[1]));
        }
        List<Metric> metrics = plainMetrics();
        metrics.add(metric("DataSet", "DataSet", set.addRow(new Row(cells)).createDataSet()));
        Metric inner = metric("inner", "Template", new Template("1", "part", false, plainMetrics(), new ArrayList<>()));
        metrics.add(metric("Template", "Template", new Template("1", "machine", false, new ArrayList<>(List.of(inner)), parameters)));
        metrics.get(0).setProperties(properties);
        for (int at = 0; at < metrics.size(); at++) {
            metrics.get(at).setAlias(at + 1L);
            if (!isBirth) {
                metrics.get(at).setName(null);
            }
        }
        return new SparkplugBPayload(new Date(1), metrics, 1L);
    }

    public static void main(String[] arguments) throws Exception {
        for (String compression : List.of("plain", "GZIP", "DEFLATE", "default")) {
            for (boolean isBirth : new boolean[] {true, false}) {
                SparkplugBPayload payload = switch (compression) {
                    case "plain" -> payload(isBirth);
                    case "default" -> PayloadUtil.compress(payload(isBirth), !isBirth);
                    default -> PayloadUtil.compress(payload(isBirth), CompressionAlgorithm.valueOf(compression), !isBirth);
                };
                byte[] bytes = new SparkplugBPayloadEncoder().getBytes(payload, !isBirth && compression.equals("plain"));
                System.out.println("spBv1.0/g/" + (isBirth ? "NBIRTH/" : "NDATA/") + compression + " " + HexFormat.of().formatHex(bytes));
            }
        }
    }
}
