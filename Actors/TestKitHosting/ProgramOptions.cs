using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit;

/// <summary>What a test changes about a program that runs as a simulated node.</summary>
public sealed class ProgramOptions
{
    /// <summary>
    /// Values that override all of the program's configuration, with keys such as <c>ConnectionStrings:Orders</c>. The program
    /// also gets them from <see cref="System.Environment.GetEnvironmentVariable(string)"/>.
    /// </summary>
    public IDictionary<string, string?> Settings { get; } = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);

    /// <summary>The arguments of the entry point.</summary>
    public IList<string> Arguments { get; } = [];

    /// <summary>
    /// The real servers that the program may connect to: <c>host</c>, <c>host:port</c>, or the path of a Unix socket. They add to
    /// <see cref="SimulatedNetwork.AllowedTargets"/>. Write the host as the program does.
    /// </summary>
    public IList<string> AllowedTargets { get; } = [];

    /// <summary>The name of the host's environment. The default is <c>Development</c>.</summary>
    public string Environment { get; set; } = Environments.Development;

    /// <summary>
    /// The folder with <c>appsettings.json</c>. Null: that of the program's project, or else the test's output.
    /// </summary>
    public string? ContentRoot { get; set; }

    internal Action<IServiceCollection>? ServiceChanges { get; private set; }

    /// <summary>Adds, replaces or removes services after the program's own set-up.</summary>
    /// <param name="configure">The change.</param>
    public void ConfigureServices(Action<IServiceCollection> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        ServiceChanges += configure;
    }
}
