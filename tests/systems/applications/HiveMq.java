import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.util.Arrays;

/** HiveMQ's client with MQTT 5, and a callback for each filter. */
public class HiveMq {
    public static void main(String[] arguments) {
        var client = Mqtt5Client.builder().identifier("application").serverHost("127.0.0.1")
            .serverPort(Integer.parseInt(arguments[0])).automaticReconnectWithDefaultConfig().buildAsync();
        client.connectWith().cleanStart(false).sessionExpiryInterval(3600).send().join();
        for (var filter : Arrays.copyOfRange(arguments, 1, arguments.length)) {
            client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE)
                .callback(message -> System.out.println(filter + " " + new String(message.getPayloadAsBytes()))).send().join();
        }
    }
}
