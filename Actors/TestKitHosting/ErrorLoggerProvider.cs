using ActorUdp.TestKit.Processes;
using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ActorUdp.TestKit;

/// <summary>Adds the errors that a host logs to <see cref="SimulatedNetwork.Errors"/>.</summary>
internal sealed class ErrorLoggerProvider(HostedNode node) : ILoggerProvider
{
    // The network gets Akka's errors directly, and the caller of a health check gets its result.
    public ILogger CreateLogger(string categoryName) => categoryName == typeof(ActorSystem).FullName
        || categoryName.StartsWith(typeof(HealthCheckService).Namespace!, StringComparison.Ordinal)
        ? NullLogger.Instance
        : new Logger(node, categoryName);

    public void Dispose()
    {
        // It has no resources.
    }

    private sealed class Logger(HostedNode node, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel is LogLevel.Error or LogLevel.Critical;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            // .NET catches the exception of a background service, and only tells the log that it stops the host.
            if (eventId.Name == "BackgroundServiceStoppingHost" && !node.Process.Ended.IsCompleted)
                node.Failure ??= exception;
            if (IsEnabled(logLevel))
                node.LogError(category, formatter(state, exception), exception);
        }
    }
}
