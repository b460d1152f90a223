using Xunit.Abstractions;
using Xunit.Sdk;

namespace ActorUdp.Specs;

/// <summary>Prepares the process of each project of specs, before its first fixture.</summary>
public sealed class SpecFramework : XunitTestFramework
{
    public SpecFramework(IMessageSink messageSink)
        : base(messageSink)
    {
        HangWatchAttribute.Start();

        // Processes that the specs start run briefly, so compiling code again with optimizations costs more than it saves.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCounting", "0");
    }
}
