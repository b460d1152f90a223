using System.Net.Sockets;
using System.Text;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>The files of unix sockets, and what reaches them from sockets of other programs.</summary>
public sealed class UnixSocketSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [LinuxSocketFact]
    public async Task A_node_replaces_the_sockets_that_a_crashed_process_has_left()
    {
        var path = _folder["node.sock"];
        var ofPeer = $"{path}-0123abcd";
        var other = $"{path}-other";
        foreach (var stale in (string[])[path, ofPeer, other])
        {
            Crash(stale);
            File.SetLastWriteTimeUtc(stale, DateTime.UtcNow.AddHours(-1));
        }
        await using (var node = Start(path))
        {
            Assert.Equal($"unix:{path}", node.Address.ToString());
            Assert.Equal(["node.sock", "node.sock-other"], _folder.Names);
            Assert.False(OperatingSystem.IsLinux() && (File.GetUnixFileMode(path) & UnixFileMode.OtherWrite) != 0);
        }
        Assert.Equal(["node.sock-other"], _folder.Names);
    }

    [LinuxSocketFact]
    public async Task A_node_replaces_neither_the_socket_of_a_living_process_nor_another_file()
    {
        var path = _folder["node.sock"];
        var file = _folder["file"];
        File.WriteAllText(file, "content");
        await using var first = Start(path);
        await using (var second = Start(path))
        {
            var error = await Assert.ThrowsAsync<BindException>(() => second.Udp.Bound);
            Assert.Contains($"unix:{path}: another process listens there", error.Message, StringComparison.Ordinal);
        }
        await using (var third = Start(file))
        {
            var error = await Assert.ThrowsAsync<BindException>(() => third.Udp.Bound);
            Assert.Contains("isn't a socket", error.Message, StringComparison.Ordinal);
        }
        Assert.Equal("content", File.ReadAllText(file));
        await using var client = Node.Start("client");
        await client.Udp.ConnectAsync(first.Address);
    }

    [LinuxSocketTheory]
    [InlineData("missing/node.sock", 0, "the folder doesn't exist")]
    [InlineData("long", 100, "the path is longer than 98 bytes")]
    public async Task Unusable_paths_are_explained_at_both_ends(string name, int length, string why)
    {
        var path = _folder[name].PadRight(length, 'g');
        await using var node = Start(path);
        await using var client = Node.Start("client");

        Assert.Contains(why, (await Assert.ThrowsAsync<BindException>(() => node.Udp.Bound)).Message, StringComparison.Ordinal);
        var error = await Assert.ThrowsAsync<PeerUnavailableException>(() => client.Udp.ConnectAsync($"unix:{path}"));
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    [LinuxSocketFact]
    public async Task The_socket_of_another_kind_refuses_connections()
    {
        using var streams = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        streams.Bind(new UnixDomainSocketEndPoint(_folder["streams"]));
        streams.Listen();
        await using var client = Node.Start("client");

        var error = await Assert.ThrowsAsync<PeerUnavailableException>(
            () => client.Udp.ConnectAsync($"unix:{_folder["streams"]}"));

        Assert.Equal(UnavailableReason.Refused, error.Reason);
    }

    [LinuxSocketFact]
    [Trait("Category", "Slow")]
    public async Task A_node_notices_that_its_file_was_deleted_or_that_a_peer_has_crashed()
    {
        var path = _folder["node.sock"];
        await using var node = Start(path);
        node.Udp.RegisterEcho();
        await using var client = Node.Start("client", isUnix: true);
        Assert.Equal("before", await client.Udp.Ask(node.Address, "echo", "before"));
        var ofPeer = $"{path}-0123abcd";
        Crash(ofPeer);
        File.SetLastWriteTimeUtc(ofPeer, DateTime.UtcNow.AddHours(-1));
        await Eventually.Holds(() => !File.Exists(ofPeer), () => "the file of the crashed peer is left");

        File.Delete(path);
        node.System.ActorSelection("/system/actor-udp/listener").Tell(Listener.Chore.CheckFile);

        Assert.Equal("after", await client.Udp.Ask(node.Address, "echo", "after"));
    }

    /// <summary>Datagrams that peers don't read occupy the send buffer of the node that has sent them.</summary>
    [LinuxSocketFact]
    public async Task Stopped_peers_that_fill_the_send_buffer_do_not_block_others()
    {
        await using var node = Node.Start("node", isUnix: true, "socket-send-buffer = 64 KiB");
        node.Udp.RegisterEcho();
        await using var client = Node.Start("client", isUnix: true);
        var restarted = node.Events<ListenerRestarted>();
        List<HostilePeer> stopped = [];
        while (node.Udp.Core.Listener.Problem is null)
        {
            stopped.Add(new HostilePeer(node.EndPoint));
            stopped[^1].Transmit(hello =>
            {
                for (var i = 0; i < 10; i++)
                    stopped[^1].SendNow(hello);
            });
        }
        node.System.ActorSelection("/system/actor-udp/listener").Tell(Listener.Chore.CheckFile);
        await restarted.Next();

        Assert.Equal("hi", await client.Udp.Ask(node.Address, "echo", "hi"));
        stopped.ForEach(peer => peer.Dispose());
    }

    [LinuxSocketFact]
    public async Task A_node_that_ends_leaves_the_socket_of_its_successor()
    {
        var path = _folder["node.sock"];
        await using var client = Node.Start("client");
        await using (var first = Start(path))
        {
            File.Delete(path);
            await using var second = Start(path);
            await first.DisposeAsync();

            await client.Udp.ConnectAsync(second.Address);
        }
        Assert.False(File.Exists(path));
    }

    /// <summary>systemd removes the folder of a service that stops.</summary>
    [LinuxSocketFact]
    public async Task A_peer_that_returns_with_a_new_folder_is_reconnected()
    {
        var path = _folder["run/node.sock"];
        Directory.CreateDirectory(_folder["run"]);
        await using var client = Node.Start("client");
        var connected = client.Events<PeerConnected>();
        await using (var first = Start(path))
        {
            await client.Udp.ConnectAsync(first.Address);
            await connected.Next();
        }
        Directory.Delete(_folder["run"], recursive: true);
        Directory.CreateDirectory(_folder["run"]);
        await using var second = Start(path);

        Assert.Equal(second.Udp.Uid, (await connected.Next()).Uid);
    }

    [LinuxSocketTheory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Nodes_with_unix_and_UDP_addresses_answer_each_other(bool isUnix, bool isPeerUnix)
    {
        await using var node = Node.Start("node", isUnix);
        await using var peer = Node.Start("peer", isPeerUnix);
        peer.Udp.RegisterEcho();

        Assert.Equal("hi", await node.Udp.Ask(peer.Address, "echo", "hi"));
    }

    [LinuxSocketTheory]
    [InlineData("")]
    [InlineData("\0abstract")]
    [InlineData("relative")]
    public async Task Datagrams_that_cannot_be_answered_are_dropped(string name)
    {
        await using var node = Start(_folder["node.sock"]);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        if (name.Length > 0)
        {
            name += Guid.NewGuid().ToString("N");
            socket.Bind(new UnixDomainSocketEndPoint(name));
        }
        try
        {
            foreach (var datagram in (byte[][])[[], Encoding.ASCII.GetBytes("AU garbage"), new byte[1_200]])
                socket.SendTo(datagram, node.EndPoint);
            Assert.True(SpinWait.SpinUntil(() => node.Udp.Counters.NetworkErrors == 3, TimeSpan.FromSeconds(20)));
        }
        finally
        {
            socket.Dispose();
            File.Delete(name.TrimStart('\0') is { Length: > 0 } file ? file : "none");
        }
        await using var client = Node.Start("client");
        await client.Udp.ConnectAsync(node.Address);
    }

    private static void Crash(string path)
    {
        // .NET removes only the files of sockets that it has bound to a UnixDomainSocketEndPoint.
        using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(new UnixEndPoint(path));
    }

    private static Node Start(string path) => Node.Start("node", $"hostname = \"unix:{path}\"");
}
