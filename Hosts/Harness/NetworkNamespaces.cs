namespace ActorUdp.Harness;

/// <summary>The network namespaces of labs and specs. A name contains the ID of the process that it belongs to.</summary>
public static class NetworkNamespaces
{
    private const string Prefix = "aulab";

    public static string NameOf(int processId, string host) => $"{Prefix}-{processId}-{host}";

    /// <summary>Returns the process that a namespace belongs to. Null: it isn't one of ours.</summary>
    public static int? OwnerOf(string name) =>
        name.Split('-') is [Prefix, var id, _] && int.TryParse(id, out var owner) ? owner : null;

    public static ToolCall Ip(string arguments) => new("ip", arguments.Split(' '));

    /// <summary>Creates a namespace with a loopback interface.</summary>
    public static List<ToolCall> Create(string name) => [Ip($"netns add {name}"), Ip($"-n {name} link set dev lo up")];

    public static ToolCall Delete(string name) => Ip($"netns del {name}");

    /// <summary>Returns the existing namespaces of some processes.</summary>
    public static List<string> OwnedBy(Func<int, bool> isOwner) => [.. Ip("netns list").TryRun().StandardOutput.Split('\n')
        .Select(line => line.Split(' ')[0])
        .Where(name => OwnerOf(name) is { } owner && isOwner(owner))];

    /// <summary>Removes the namespaces of labs and specs that were killed.</summary>
    public static void RemoveLeftovers() => OwnedBy(owner => !IsOurs(owner)).ForEach(name => Delete(name).TryRun());

    // Another program may have the process ID now.
    private static bool IsOurs(int processId)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/cmdline").Contains(nameof(ActorUdp), StringComparison.OrdinalIgnoreCase);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
