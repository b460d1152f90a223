using System.Net.NetworkInformation;

namespace ActorUdp.Workbench.Bench.Everyday;

/// <summary>What the operating system has counted. Wake-ups are only known on Linux.</summary>
/// <param name="Packets">The packets on the loopback interface, of all processes.</param>
/// <param name="Bytes">Their bytes, with all headers.</param>
/// <param name="TransportWakeUps">How often a thread that reads sockets or runs a transport has slept.</param>
/// <param name="WakeUps">The same for all threads.</param>
internal readonly record struct SystemCounts(long Packets, long Bytes, long TransportWakeUps, long WakeUps)
{
    // Of ActorUdp, .NET's sockets and DotNetty. Linux keeps 15 characters.
    private static readonly string[] _transportThreads = ["actor-udp", ".NET Sockets", "SingleThreadEve"];

    public static SystemCounts Now(IEnumerable<int> processes)
    {
        var loopback = NetworkInterface.GetAllNetworkInterfaces()
            .First(one => one.NetworkInterfaceType == NetworkInterfaceType.Loopback).GetIPStatistics();
        (string Name, long Sleeps)[] threads = [.. processes.SelectMany(ThreadsOf)];
        var ofTransport = threads.Where(
            thread => _transportThreads.Any(name => thread.Name.StartsWith(name, StringComparison.Ordinal)));
        return new(
            loopback.UnicastPacketsReceived, loopback.BytesReceived, ofTransport.Sum(thread => thread.Sleeps),
            threads.Sum(thread => thread.Sleeps));
    }

    public static SystemCounts operator -(SystemCounts after, SystemCounts before) => new(
        after.Packets - before.Packets, after.Bytes - before.Bytes, after.TransportWakeUps - before.TransportWakeUps,
        after.WakeUps - before.WakeUps);

    private static List<(string Name, long Sleeps)> ThreadsOf(int process)
    {
        List<(string, long)> threads = [];
        foreach (var thread in OperatingSystem.IsLinux() ? Directory.GetDirectories($"/proc/{process}/task") : [])
        {
            try
            {
                var status = File.ReadLines($"{thread}/status").Select(line => line.Split(':', 2))
                    .ToDictionary(field => field[0], field => field[^1].Trim());
                threads.Add(
                    (status["Name"], long.Parse(status.GetValueOrDefault("voluntary_ctxt_switches", "0"), provider: null)));
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }
        return threads;
    }
}
