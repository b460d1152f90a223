using System.Security.Cryptography;
using ActorUdp.Remote.Messages;

namespace ActorUdp.FastMessages;

/// <summary>Asks whether a node accepts messages of a type in a format.</summary>
/// <param name="Token">Identifies the question. Only the asked node knows it.</param>
/// <param name="Manifest">The manifest of the format.</param>
/// <param name="Schema">The members of the type.</param>
internal sealed record FormatQuestion(long Token, string Manifest, string Schema);

/// <summary>The answer to a <see cref="FormatQuestion"/>.</summary>
/// <param name="Token">That of the question.</param>
/// <param name="IsYes">Whether the node accepts the format.</param>
internal sealed record FormatReply(long Token, bool IsYes);

/// <summary>
/// Asks other nodes which formats they accept, and answers them. Messages wait for the answers, but only for a limited time: a
/// node that can't dial this one never answers.
/// </summary>
internal sealed class Announcer : UntypedActor, IWithTimers
{
    // The answer is lost if the connection is.
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(2);

    private readonly FastFormats _formats;
    private readonly RemoteRefs _refs;
    private readonly MessageEncoder _encoder;
    private readonly MessageSender _sender;
    private readonly Dictionary<long, Ask> _open = [];

    public Announcer(FastFormats formats, RemoteRefs refs, MessageEncoder encoder, MessageSender sender)
    {
        _formats = formats;
        _refs = refs;
        _encoder = encoder;
        _sender = sender;
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    // Other nodes wait for the answers, so they don't depend on a default dispatcher that the application has replaced.
    public static Props Props(FastFormats formats, RemoteRefs refs, MessageEncoder encoder, MessageSender sender) =>
        Endpoints.OrdinaryDispatcher.For(Akka.Actor.Props.Create(() => new Announcer(formats, refs, encoder, sender)));

    /// <inheritdoc/>
    protected override void PostStop()
    {
        foreach (var ask in _open.Values)
            ask.Reader.OnAbandoned(ask.Format);
    }

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Ask ask:
                var token = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
                _open[token] = ask;
                Timers.StartPeriodicTimer(token, new Repeat(token), _interval);
                Send(token, ask);
                break;
            case Repeat repeat when _open.TryGetValue(repeat.Token, out var ask):
                OnUnanswered(repeat.Token, ask);
                break;
            case FormatReply reply when _open.TryGetValue(reply.Token, out var ask):
                Close(reply.Token);

                // If the other process crashes, this node must read the messages again that it hasn't received.
                if (reply.IsYes)
                    _formats.Accept(ask.Format.Manifest, ask.Format.Schema);
                ask.Reader.OnAnswered(ask.Format, reply.IsYes);
                break;
            case FormatQuestion question:
                Sender.Tell(new FormatReply(question.Token, _formats.Accept(question.Manifest, question.Schema)));
                break;
            case Repeat or FormatReply:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnUnanswered(long token, Ask ask)
    {
        var timeout = _encoder.FormatTimeout;
        if (!ask.Reader.IsCurrent)
        {
            // The same process may be connected again later.
            Close(token);
            ask.Reader.OnAbandoned(ask.Format);
        }
        else if (ask.Waited + _interval >= timeout && ask.Reader.Peer.Snapshot.Responds)
        {
            Close(token);
            ask.Reader.GiveUpAnswers(_refs.Local, $"within {timeout.TotalSeconds:0.###} s");
        }
        else
        {
            // While the node is silent, its connection decides how long messages wait.
            if (ask.Reader.Peer.Snapshot.Responds)
                _open[token] = ask with { Waited = ask.Waited + _interval };
            Send(token, ask);
        }
    }

    private void Close(long token)
    {
        _open.Remove(token);
        Timers.Cancel(token);
    }

    // Not through a reference, which would count as a request of the application for this node.
    private void Send(long token, Ask ask)
    {
        var peer = (RemotePeer)ask.Reader.Peer;
        var announcer = _refs.ActorAt(peer.Address, LaneChoice.Announcer.Split('/', StringSplitOptions.RemoveEmptyEntries));
        var question = new FormatQuestion(token, ask.Format.Manifest, ask.Format.Schema);
        _sender.Continue(peer, question, Self, announcer);
    }

    /// <summary>Messages wait until it is known whether a process accepts a format.</summary>
    public sealed record Ask(Incarnation Reader, MessageFormat Format) : INoSerializationVerificationNeeded
    {
        /// <summary>For how long the process has been reachable without an answer.</summary>
        public TimeSpan Waited { get; init; }
    }

    private sealed record Repeat(long Token) : INoSerializationVerificationNeeded;
}
