using System.Text;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>Each question has a sender of its own. Only its name is sent, not its path.</summary>
public sealed class AskSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public void Only_the_first_caller_has_its_whole_path()
    {
        using var peer = new ManualListener("127.0.0.1");
        var node = Start("node", Remoting.Udp);
        var actor = node.Provider.ResolveActorRef($"akka.tcp://other@{peer.Address}/user/inbox");
        var path = Encoding.UTF8.GetBytes($"{node.Address}/temp/");
        List<bool> contained = [];
        while (contained.Count < 3)
        {
            _ = actor.Ask<string>("hi", _timeout);
            peer.Run(() => peer.Messages > contained.Count);
            contained.Add(peer.LastMessage.AsSpan().IndexOf(path) >= 0);
        }

        Assert.Equal([true, false, false], contained);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_the_answer_to_an_Ask_has_no_sender(bool isAsk)
    {
        using var peer = new ManualListener("127.0.0.1");
        var node = Start("node", Remoting.Udp);
        var provider = ((ExtendedActorSystem)node.System).Provider;
        var name = (isAsk ? provider.CreateFutureRef(new TaskCompletionSource<string>()).Path : provider.TempPath()).Name;

        provider.ResolveActorRef($"akka.tcp://other@{peer.Address}/temp/{name}").Tell("answer", node.Echo("entity"));
        peer.Run(() => peer.Messages > 0);

        Assert.True(Callers.IsUnique(name));
        Assert.Equal(!isAsk, peer.LastMessage.AsSpan().IndexOf("/user/entity"u8) >= 0);
    }

    [Fact]
    public async Task Many_questions_are_answered_at_the_same_time()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        var questions = Enumerable.Range(0, 2_000).ToArray();

        Assert.Equal(questions, await Task.WhenAll(questions.Select(question => echo.Ask<int>(question, _timeout))));
    }

    [Fact]
    public void A_name_beside_another_actor_stands_for_its_path()
    {
        var node = Start("node", Remoting.Udp);
        using var peer = new HostilePeer(new(System.Net.IPAddress.Loopback, node.Address.Port!.Value));
        Assert.True(peer.Connect());
        var dropped = node.Subscribe(typeof(MessageDropped));
        TestProbe first = node.Probe("first"), second = node.Probe("second");
        peer.SendRecord(Records.Message(
            WireRecordKind.Message, first.Ref.Path.ToStringWithAddress(node.Address), null, Records.Bytes, [1], number: 1));
        peer.SendRecord(Records.Beside(number: 1, "second", [2]));
        peer.SendRecord(Records.Beside(number: 2, "second", [3]));

        Assert.Equal([1], first.ExpectMsg<byte[]>(_timeout));
        Assert.Equal([2], second.ExpectMsg<byte[]>(_timeout));
        Assert.Equal(MessageDropReason.BadEnvelope, dropped.ExpectMsg<MessageDropped>(_timeout).Reason);
    }
}
