// The first argument says where the program gets its HOCON, and the second one how it waits for its end.
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Votes;

var source = args.ElementAtOrDefault(0) ?? "text";
if (source == "none")
    return 2;
if (source == "service")
{
    var builder = Host.CreateApplicationBuilder();
    builder.Services.AddHostedService<DeskService>();
    var host = builder.Build();
    if (args.ElementAtOrDefault(1) == "line-before-stop")
    {
        await host.StartAsync();
        Console.ReadLine();
        await host.StopAsync();
        return 0;
    }
    await host.RunAsync();
    switch (args.ElementAtOrDefault(1))
    {
        case "line":
            Console.ReadLine();
            break;
        case "key":
            Console.ReadKey();
            break;
        case "async-line":
            await Console.In.ReadLineAsync();
            break;
        case "commands":
            while (Console.ReadLine() != "exit")
                Thread.Yield();
            break;
    }
    return 0;
}

var system = source switch
{
    "file" => ActorSystem.Create("polls", ConfigurationFactory.ParseString(await File.ReadAllTextAsync("desk.hocon"))),
    "setup" => ActorSystem.Create("polls", BootstrapSetup.Create().WithConfig(Desk.Hocon)),
    "app-config" => ActorSystem.Create(System.Configuration.ConfigurationManager.AppSettings["system"]),
    "other-name" => ActorSystem.Create("other", Desk.Hocon),
    "own-signal" => ActorSystem.Create("polls", $"{Desk.Hocon}\nakka.coordinated-shutdown.run-by-clr-shutdown-hook = off"),
    _ => ActorSystem.Create("polls", Desk.Hocon),
};
Desk.Start(system);

using var cancelled = new ManualResetEvent(initialState: false);
switch (args.ElementAtOrDefault(1))
{
    case "blocked":
        system.WhenTerminated.Wait();
        break;
    case "limited":
        return system.WhenTerminated.Wait(TimeSpan.FromMinutes(2)) ? 0 : 1;
    case "line":
        Console.ReadLine();
        break;
    case "key":
        Console.ReadKey();
        break;
    case "sleep":
        Thread.Sleep(Timeout.Infinite);
        break;
    case "delay":
        await Task.Delay(Timeout.Infinite);
        break;
    case "ctrl-c":
        Console.CancelKeyPress += (_, _) => cancelled.Set();
        cancelled.WaitOne();
        break;
    case "sigterm":
        using (PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => signal.Cancel = cancelled.Set()))
            cancelled.WaitOne();
        await system.Terminate();
        break;
    case "semaphore":
        using (var semaphore = new SemaphoreSlim(0))
            semaphore.Wait();
        break;
    case "line-in-thread":
        var reader = new Thread(() => Console.ReadLine());
        reader.Start();
        reader.Join();
        break;
    case "second-system":
        await ActorSystem.Create("polls", Desk.Hocon).WhenTerminated;
        break;
    case "tasks":
        // Only a turn of the simulation has a context. Each line uses another overload.
        List<SynchronizationContext?> contexts = [];
        Task[] tasks =
        [
            Task.Run(() => contexts.Add(SynchronizationContext.Current)),
            Task.Run(() => Note(0)),
            Task.Run(() => Note(Task.CompletedTask), CancellationToken.None),
            Task.Run(() => Note(Task.FromResult(0))),
        ];
        Task.WaitAll(tasks);
        if (contexts.Count(context => context is not null) < tasks.Length)
            return 1;
        await system.WhenTerminated;
        break;

        T Note<T>(T result)
        {
            contexts.Add(SynchronizationContext.Current);
            return result;
        }
    case "result-in-task":
        await Task.Run(() => Task.Delay(TimeSpan.FromSeconds(1)).Wait());
        await system.WhenTerminated;
        break;
    case "queue-in-task":
        using (var jobs = new BlockingCollection<int>())
        {
            var worker = Task.Run(() => jobs.GetConsumingEnumerable().Sum());
            await Task.Delay(TimeSpan.FromSeconds(1));
            jobs.Add(1);
            jobs.CompleteAdding();
            await worker;
        }
        await system.WhenTerminated;
        break;
    case "line-in-task":
        await Task.Run(Console.ReadLine);
        break;
    case "line-in-continuation":
        await Task.CompletedTask.ContinueWith(_ => Console.ReadLine(), TaskScheduler.Default);
        break;
    default:
        await system.WhenTerminated;
        break;
}
return 0;
