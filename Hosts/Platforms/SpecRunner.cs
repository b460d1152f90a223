using System.Collections.Concurrent;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace ActorUdp.Platforms;

/// <summary>Runs the specs of sockets, security and open files in this process.</summary>
internal static class SpecRunner
{
    private static readonly string[] _namespaces =
        ["ActorUdp.Specs.Transport.Sockets.", "ActorUdp.Specs.Transport.Security.", ".Streams.OpenFileSpec."];

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(5);

    /// <param name="platform">The runtime identifier, for <see cref="EmulatorLimits"/>.</param>
    /// <param name="filters">Parts of the names of other specs to run instead. No limit applies to them.</param>
    public static int Run(string platform, string[] filters)
    {
        // It is for musl. The tools that specs start use glibc.
        Environment.SetEnvironmentVariable("LD_PRELOAD", null);
        Environment.SetEnvironmentVariable("LD_LIBRARY_PATH", null);
        var (assembly, options) = (Assembly.Load("ActorUdp.Specs.Transport"), new Options());
        using var results = new Results(platform);
        using var xunit = new XunitTestFramework(new NullMessageSink());
        xunit.GetDiscoverer(Reflector.Wrap(assembly)).Find(includeSourceInformation: false, results, options);
        results.Completed.Wait();
        var names = filters is [] ? _namespaces : filters;
        if (Array.Find(
            names,
            name => !results.Found.Exists(spec => spec.DisplayName.Contains(name, StringComparison.Ordinal))) is { } unknown)
        {
            Console.WriteLine($"{platform}: no spec has '{unknown}' in its name");
            return 1;
        }
        var specs = results.Found
            .Where(spec => names.Any(spec.DisplayName.Contains))
            .ToLookup(spec => filters is [] ? EmulatorLimits.Of(platform, spec.DisplayName) : null);

        SynchronizationContext.SetSynchronizationContext(new PoolContext());
        xunit.GetExecutor(assembly.GetName()).RunTests(specs[null], results, options);
        var hasEnded = results.Completed.Wait(_limit);
        foreach (var name in results.Running.Keys)
            Console.WriteLine($"{platform}: didn't end within {_limit.TotalSeconds} s: {name}");
        results.Skipped.AddRange(specs.Where(group => group.Key is not null).SelectMany(group => group.Select(_ => group.Key!)));
        foreach (var (reason, count) in results.Skipped.CountBy(reason => reason))
            Console.WriteLine($"{platform}: {count} specs don't run: {reason}");
        Console.WriteLine($"{platform}: {results.Passed} specs passed, {results.Failed} failed");

        // Specs may leave threads behind.
        Environment.Exit(hasEnded && results is { Failed: 0, Passed: > 0 } ? 0 : 1);
        return 0;
    }

    /// <summary>
    /// Continues specs on the thread pool. Without a context, xunit starts a thread for each continuation. If such a thread ends
    /// while data arrives for a receive that it has started, Wine completes the receive with 0 bytes.
    /// </summary>
    private sealed class PoolContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => ThreadPool.QueueUserWorkItem(_ =>
        {
            SetSynchronizationContext(this);
            d(state);
        });
    }

    private sealed class Options : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        private readonly Dictionary<string, object?> _values = new() { ["xunit.discovery.PreEnumerateTheories"] = true };

        public TValue GetValue<TValue>(string name) => _values.GetValueOrDefault(name) is TValue value ? value : default!;

        public void SetValue<TValue>(string name, TValue value) => _values[name] = value;
    }

    private sealed class Results(string platform) : Xunit.LongLivedMarshalByRefObject, IMessageSink, IDisposable
    {
        /// <summary>Released after the search for specs, and after their run.</summary>
        public SemaphoreSlim Completed { get; } = new(0);

        public List<ITestCase> Found { get; } = [];

        public ConcurrentDictionary<string, bool> Running { get; } = [];

        public List<string> Skipped { get; } = [];

        public int Passed { get; private set; }

        public int Failed { get; private set; }

        public bool OnMessage(IMessageSinkMessage message)
        {
            switch (message)
            {
                case ITestCaseDiscoveryMessage found:
                    Found.Add(found.TestCase);
                    break;
                case ITestStarting starting:
                    Running[starting.Test.DisplayName] = true;
                    break;
                case ITestFinished finished:
                    Running.TryRemove(finished.Test.DisplayName, out _);
                    break;
                case ITestPassed:
                    Passed++;
                    break;
                case ITestSkipped skipped:
                    Skipped.Add(skipped.Reason);
                    break;
                case IFailureInformation failure:
                    Failed++;
                    Console.WriteLine($"{platform}: failed: {(failure as ITestFailed)?.Test.DisplayName}");
                    Console.WriteLine($"  {string.Join("\n  ", failure.Messages)}\n{failure.StackTraces[0]}");
                    break;
                case IDiscoveryCompleteMessage or ITestAssemblyFinished:
                    Completed.Release();
                    break;
            }
            return true;
        }

        public void Dispose() => Completed.Dispose();
    }
}
