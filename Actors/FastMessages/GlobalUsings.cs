global using ActorUdp.Json;
global using Akka.Actor;
global using Akka.Configuration;
