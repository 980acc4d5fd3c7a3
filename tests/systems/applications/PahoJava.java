import java.util.Arrays;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;

/** Paho for Java with MQTT 3.1.1, and a listener for each filter. */
public class PahoJava {
    public static void main(String[] arguments) throws Exception {
        var client = new MqttClient("tcp://127.0.0.1:" + arguments[0], "application");
        var options = new MqttConnectOptions();
        options.setCleanSession(false);
        options.setAutomaticReconnect(true);
        client.connect(options);
        for (var filter : Arrays.copyOfRange(arguments, 1, arguments.length)) {
            client.subscribe(filter, 1, (topic, message) -> System.out.println(filter + " " + message));
        }
        Thread.currentThread().join();
    }
}
