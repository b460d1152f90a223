global using ActorUdp.TestKit;
global using Akka.Actor;
global using Akka.Hosting;
global using Microsoft.Extensions.DependencyInjection;
