global using ActorUdp.Json;
global using ActorUdp.Remote.Internals;
global using ActorUdp.Remote.Messages;
global using ActorUdp.Remote.Serializers;
global using ActorUdp.Remote.Settings;
global using Akka;
global using Akka.Actor;
global using Akka.Actor.Internal;
global using Akka.Configuration;
global using Akka.Dispatch;
global using Akka.Event;
global using Akka.Remote;

// The static method Props of actors hides the type.
global using AkkaProps = Akka.Actor.Props;
global using RemoteActorRef = Akka.Remote.RemoteActorRef;
