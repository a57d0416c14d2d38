// A Spring Boot application that uses the common parts of Spring AMQP, and prints what it sees.

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.AmqpAdmin;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.annotation.Exchange;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.QueueBinding;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

@EnableAutoConfiguration
public class Shop {
  static final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

  @Bean
  Declarables topology() {
    var shop = new TopicExchange("shop");
    var orders = QueueBuilder.durable("orders").quorum().deadLetterExchange("failed").build();
    var invoices = QueueBuilder.durable("invoices").build();
    return new Declarables(shop, orders, invoices, BindingBuilder.bind(orders).to(shop).with("order.*"));
  }

  @RabbitListener(queues = "orders", concurrency = "2")
  void onOrder(Message message) {
    var order = new String(message.getBody());
    if (order.equals("bad")) throw new AmqpRejectAndDontRequeueException(order);
    boolean isRepeat = message.getMessageProperties().isRedelivered();
    if (order.equals("shaky") && !isRepeat) throw new IllegalStateException(order);
    heard.add(isRepeat ? "redelivered" : "delivered");
  }

  @RabbitListener(bindings = @QueueBinding(value = @Queue, exchange = @Exchange(name = "failed", type = "fanout")))
  void onFailed(Message message) {
    var death = message.getMessageProperties().getXDeathHeader().get(0);
    heard.add(death.get("reason") + " " + (Long) death.get("count"));
  }

  @RabbitListener(queuesToDeclare = @Queue("prices"))
  String onQuestion(String item) {
    return item + " costs 3";
  }

  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(Shop.class, args)) {
      see("health", context.getBean("rabbitHealthContributor", HealthIndicator.class).health().getStatus());
      var template = context.getBean(RabbitTemplate.class);
      for (var order : new String[] {"good", "shaky", "bad"}) {
        template.convertAndSend("shop", "order.new", order);
        see(order, heard.poll(1, TimeUnit.MINUTES));
      }
      var unroutable = new CorrelationData();
      template.convertAndSend("shop", "nowhere", "lost", unroutable);
      see("confirmed", unroutable.getFuture().get(1, TimeUnit.MINUTES).ack());
      see("returned", unroutable.getReturned().getReplyText());
      see("reply", template.convertSendAndReceive("prices", (Object) "tea"));
      see("missing", context.getBean(AmqpAdmin.class).getQueueInfo("missing"));

      // A channel cannot have both confirms and transactions.
      var plain = new CachingConnectionFactory();
      plain.setAddresses(context.getEnvironment().getRequiredProperty("shop.other-node"));
      var transacted = new RabbitTemplate(plain);
      transacted.setChannelTransacted(true);
      transacted.convertAndSend("invoices", (Object) "paid");
      see("transacted", transacted.receiveAndConvert("invoices", 60_000));
      plain.destroy();
    }
  }

  static void see(String what, Object value) {
    System.out.println("sees " + what + ": " + value);
  }
}
