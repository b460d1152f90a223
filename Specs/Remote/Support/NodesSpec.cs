namespace ActorUdp.Specs.Remote;

/// <summary>A spec with several nodes, which terminate at its end.</summary>
public abstract class NodesSpec : IAsyncLifetime
{
    private readonly List<RemoteNode> _nodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    private protected RemoteNode Start(
        string name, Remoting remoting, string settings = "", int port = 0, Firewall? firewall = null)
    {
        var node = RemoteNode.Start(name, remoting, settings, port, firewall: firewall);
        _nodes.Add(node);
        return node;
    }
}
