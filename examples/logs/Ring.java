// A ring election, a thread a node: java Ring.java | npx strategos validate chang-roberts -
import java.util.concurrent.*;
import java.util.stream.*;

public class Ring {
  static final int NODES = 3, STOP = -1;
  static final java.util.List<BlockingQueue<Integer>> inboxes =
      Stream.<BlockingQueue<Integer>>generate(LinkedBlockingQueue::new).limit(NODES).toList();

  /** Logs one input of a node, and only then sends the id, if there is one. */
  static void step(int self, int seq, String event, String phase, Integer id) {
    String send = "{\"to\":\"node%d\",\"tag\":\"Id\",\"fields\":{\"id\":%d}}".formatted(self % NODES + 1, id);
    System.out.println("{\"node\":\"node%d\",\"seq\":%d,%s,\"state\":{\"phase\":\"%s\"},\"sends\":[%s]}"
        .formatted(self, seq, event, phase, id == null ? "" : send));
    if (id != null) inboxes.get(self % NODES).add(id);
  }

  static Void run(int self) throws InterruptedException {
    String phase = "candidate";
    step(self, 1, "\"on\":\"Start\"", phase, self);
    for (int seq = 2, id; (id = inboxes.get(self - 1).take()) != STOP; seq++) {
      boolean forwards = id < self || phase.equals("lost");
      phase = forwards ? "lost" : id == self ? "leader" : phase;
      step(self, seq, "\"on\":\"Id\",\"fields\":{\"id\":" + id + "}", phase, forwards ? id : null);
      if (phase.equals("leader")) inboxes.forEach(inbox -> inbox.add(STOP));
    }
    return null;
  }

  public static void main(String[] args) {
    IntStream.rangeClosed(1, NODES).forEach(self -> new Thread(new FutureTask<>(() -> run(self))).start());
  }
}
