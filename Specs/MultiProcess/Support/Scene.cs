using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>The nodes of a spec, and a folder for their files. Disposing ends the nodes and deletes the folder.</summary>
internal sealed class Scene : IAsyncDisposable
{
    // Senders without pauses fill their queue, and specs wait until it is empty. The default would hold four times as much.
    private const string SendQueue = "actor-udp.send-queue.ordinary = 4 MiB";

    // Makes names unique, because a process keeps the events of its earlier nodes.
    private static int _planned;

    private readonly TempFolder _folder = new();
    private readonly List<ControlledNode> _nodes = [];

    /// <summary>Whether nodes listen on unix sockets, where the system has them.</summary>
    public bool IsUnix { get; init; }

    public string File(string name) => _folder[name];

    /// <summary>Writes a file of random bytes.</summary>
    public string NoiseFile(string name, long size) => _folder.NoiseFile(name, (int)size);

    /// <summary>Creates a file of zeros, for a transfer whose content is never checked.</summary>
    public string ZeroFile(string name, long size)
    {
        using var file = System.IO.File.Create(_folder[name]);
        file.SetLength(size);
        return file.Name;
    }

    /// <summary>Returns the configuration of a node.</summary>
    /// <param name="origin">The number of the node in its messages.</param>
    /// <param name="settings">Settings of the section <c>actor-udp</c>.</param>
    /// <param name="listen">The address. Null: any.</param>
    public NumberNodeOptions Plan(ushort origin, string settings = "", string? listen = null)
    {
        var name = $"{origin}-{Interlocked.Increment(ref _planned)}";
        return new NumberNodeOptions
        {
            Name = $"node-{name}",
            Origin = origin,
            Listen = listen ?? (IsUnix && OperatingSystem.IsLinux() ? $"unix:{_folder[name]}" : "127.0.0.1:0"),
            Settings = $"{SendQueue}\nactor-udp {{ {settings} }}\n",
            Ledger = _folder[$"{name}.ledger"],
            HasSteppingClock = true,
        };
    }

    public Task<ControlledNode> Start(ushort origin, string settings = "", string? listen = null) =>
        Start(Plan(origin, settings, listen));

    /// <summary>
    /// Starts a node in a process of its own. Without an environment or a host, an earlier spec may have used it.
    /// </summary>
    public async Task<ControlledNode> Start(
        NumberNodeOptions plan, IReadOnlyDictionary<string, string>? environment = null, string? host = null) =>
        environment is null && host is null
            ? Add(await ControlledNode.StartReusable(plan, ControlledNode.Idle.Take()))
            : (await Start([plan], environment, host))[0];

    /// <summary>Starts a node in a new process, at the address of one that was killed.</summary>
    public async Task<ControlledNode> Restart(ushort origin, ControlledNode killed) =>
        Add(await ControlledNode.StartReusable(Plan(origin, listen: killed.HostAndPort), process: null));

    /// <summary>Starts nodes in one new process.</summary>
    public async Task<ControlledNode[]> Start(
        NumberNodeOptions[] plans, IReadOnlyDictionary<string, string>? environment = null, string? host = null)
    {
        var nodes = await ControlledNode.Start(plans, environment, host);
        return [.. nodes.Select(Add)];
    }

    /// <summary>Ends the nodes.</summary>
    public Task EndNodes() => Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    public async ValueTask DisposeAsync()
    {
        await EndNodes();
        _folder.Dispose();
    }

    private ControlledNode Add(ControlledNode node)
    {
        lock (_nodes)
            _nodes.Add(node);
        return node;
    }
}
