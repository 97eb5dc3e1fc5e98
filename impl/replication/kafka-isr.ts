/**
 * A Kafka partition: replicas fetch the leader's log, and a record is acknowledged once all in-sync
 * replicas have it. One node is the controller, which elects leaders; while it is down, the others
 * go on only as long as none of them fails. The log is never cut short, and is kept in memory.
 */
import { codecOf } from "../codec.ts";
import { define } from "../define.ts";
import { Broker } from "./kafka-isr/broker.ts";
import { Controller } from "./kafka-isr/controller.ts";
import { Content, DiskRecord, type KafkaTypes, Options, Request } from "./kafka-isr/values.ts";

export { Broker, Controller, type KafkaTypes, type Options };

export default define<Options, KafkaTypes, Broker | Controller>({
  name: "kafka-isr",
  // A late response that asks a follower to truncate could cost it acknowledged records.
  links: "ordered",
  codecs: { message: codecOf(Content), record: codecOf(DiskRecord), request: codecOf(Request) },
  options: Options,
  defaults: {
    controller: null,
    leader: null,
    minInSync: 1,
    fetchLengthMax: 2 ** 20,
    longPoll: true,
    tick: 100,
    timeout: 1000,
  },
  core: (boot, options) => {
    const controller = options.controller ?? Math.max(...boot.peers);
    const replicas = boot.peers.filter((peer) => peer !== controller);
    if (!boot.peers.includes(controller) || !replicas.includes(options.leader ?? replicas[0]!))
      throw new RangeError(
        "kafka-isr: the controller and the first leader must be two of the nodes",
      );
    const Role = boot.self === controller ? Controller : Broker;
    return new Role(boot, { controller, replicas }, options);
  },
});
