using Akka.Actor;
using Shop;

// Only its HOCON names ActorUdp, and without ASP.NET Core, the trimmer keeps little of .NET.
const string Settings = $"""
    {Desk.Settings}
    akka.loggers = ["Shop.Warnings, Shop"]
    akka.actor.provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"
    """;
var client = ActorSystem.Create("client", Settings);
var server = (ExtendedActorSystem)ActorSystem.Create("server", Settings);
server.ActorOf(Props.Create<Desk>(), "desk");
await Desk.AskAsync(
    client, await client.ActorSelection($"{server.Provider.DefaultAddress}/user/desk").ResolveOne(Desk.TimeLimit));
