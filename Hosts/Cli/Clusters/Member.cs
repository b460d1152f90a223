using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Cli.Clusters;

/// <summary>Controls the process of a <see cref="MemberNode"/>. Disposing kills it.</summary>
internal sealed class Member(string name, MemberOptions options, CancellationToken cancelled = default) : IDisposable
{
    private NodeProcess? _process;

    public string Name => name;

    /// <summary>The options of the next start.</summary>
    public MemberOptions Options { get; set; } = options;

    public ProcessStartInfo Program { get; init; } = MemberNode.Program();

    /// <summary>In Akka's format.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Akka's ID of the current process.</summary>
    public int Uid { get; private set; }

    /// <summary>Whether it was started, and not disposed since.</summary>
    public bool IsStarted { get; private set; }

    public NodeProcess Process => _process ?? throw new InvalidOperationException($"{name} has no process");

    /// <summary>Waits until these members and the others see each other as up.</summary>
    public static Task AllSeeAsync(IEnumerable<Member> members, IEnumerable<Member> others) => Task.WhenAll(
        from member in members
        from other in others
        select Task.WhenAll(member.SeesAsync("MemberUp", other), other.SeesAsync("MemberUp", member)));

    /// <summary>Starts a process. It has the same address as the previous one.</summary>
    /// <param name="seed">The member to join. Null: it begins a cluster.</param>
    public async Task StartAsync(Member? seed = null)
    {
        _process?.Dispose();
        if (Options.IsFastAtOnce)
            Program.Environment["DOTNET_TieredCompilation"] = "0";
        (_process, IsStarted) = (NodeProcess.Start(name, Program), true);
        var started = await DoAsync(
            "start", ("name", name), ("seed", seed?.Address ?? ""), ("options", JsonSerializer.SerializeToNode(Options)!));
        (Address, Uid) = ((string)started["address"]!, (int)started["uid"]!);
        if (Options.Port == 0)
            Options = Options with { Port = Akka.Actor.Address.Parse(Address).Port!.Value };
    }

    /// <exception cref="NodeProcessException">The command failed or took too long.</exception>
    public Task<JsonObject> DoAsync(string command, params (string Key, JsonNode Value)[] arguments) =>
        Process.AskAsync(command, Options.Limit, cancelled, arguments);

    /// <summary>Waits for one of Akka's events, such as <c>MemberUp</c>, about the current process of a member.</summary>
    public Task SeesAsync(string happened, Member other, int mark = 0) => WaitAsync(
        e => e.Is(happened) && e.Text("text") == other.Address && e.Number("uid") == other.Uid,
        $"has seen {happened} of {other.Name}", mark);

    /// <summary>Waits for an event whose text contains another one.</summary>
    public Task SeesAsync(string happened, string text = "", int mark = 0) => WaitAsync(
        e => e.Is(happened) && e.Text("text").Contains(text, StringComparison.Ordinal), $"has seen {happened} {text}", mark);

    public Task<ProcessEvent> WaitAsync(Func<ProcessEvent, bool> matches, string what, int mark = 0) =>
        Process.WaitAsync(mark, matches, Options.Limit, what, cancelled);

    /// <summary>Leaves the cluster in an orderly way, and ends the process.</summary>
    public async Task LeaveAsync()
    {
        if (!Options.IsHosted)
            await DoAsync("leave");
        else if (!await Process.EndAsync(Options.Limit))
            throw new NodeProcessException($"{name} didn't leave the cluster within {Options.Limit.TotalSeconds} s");
        Dispose();
    }

    public void Dispose()
    {
        _process?.Dispose();
        IsStarted = false;
    }
}
