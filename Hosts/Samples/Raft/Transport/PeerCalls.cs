using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using ActorUdp.Cli.Node;
using Akka.Actor;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>Sends requests to services of other nodes, and answers theirs. Thread-safe.</summary>
internal sealed class PeerCalls
{
    private const string AnswerService = "answers";
    private const int NumberLength = sizeof(long);

    private readonly Dictionary<string, PayloadHandler> _services = [];
    private readonly ConcurrentDictionary<(string Peer, ChannelKind Kind, string Service), PeerChannel> _channels = new();
    private readonly ConcurrentDictionary<long, (PeerAddress Peer, TaskCompletionSource<byte[]> Answer)> _calls = new();
    private UdpTransport? _transport;
    private long _lastCall;

    /// <summary>Answers the requests to a service, several at a time. Call it before <see cref="Open"/>.</summary>
    public void Answer(string service, Func<byte[], Task<byte[]>> handler) =>
        _services.Add(service, (in ReceivedPayload message) =>
        {
            var number = message.Payload[..NumberLength].ToArray();
            var request = message.Payload[NumberLength..].ToArray();
            var answers = message.ReplyTo!;
            _ = Task.Run(() => AnswerAsync(number, request, answers, handler));
        });

    /// <summary>
    /// Starts the transport, if necessary, and the services. Requests to a service that doesn't exist get no answer.
    /// </summary>
    public void Open(ActorSystem system)
    {
        HostSystem.OpenEvents(system, OnEvent);
        _transport = UdpTransport.Get(system);
        _transport.Register(AnswerService, OnAnswer);
        foreach ((var service, var handler) in _services)
            _transport.Register(service, handler);
    }

    /// <summary>Sends a request and waits for the answer.</summary>
    /// <exception cref="IOException">The peer can't be reached, or the request failed there.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled before the answer came.</exception>
    public async Task<byte[]> CallAsync(
        string peer, ChannelKind kind, string service, byte[] request, CancellationToken cancellationToken)
    {
        var number = Interlocked.Increment(ref _lastCall);
        var answer = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var channel = ChannelTo(peer, kind, service);
        _calls[number] = (channel.Peer, answer);
        try
        {
            var message = new byte[NumberLength + request.Length];
            BinaryPrimitives.WriteInt64LittleEndian(message, number);
            request.CopyTo(message, NumberLength);
            var result = await channel.SendOwnedAsync(message, cancellationToken);
            if (result != SendResult.Accepted)
                throw new IOException($"a request to {peer} was not sent: {result}");
            return await answer.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            _calls.TryRemove(number, out _);
        }
    }

    /// <summary>
    /// Sends an answer. It contains the number of the request, a byte that is 1 if the request failed, and the result or the
    /// error.
    /// </summary>
    private static async Task AnswerAsync(byte[] number, byte[] request, PeerChannel answers, Func<byte[], Task<byte[]>> handler)
    {
        byte[] answer;
        try
        {
            answer = [.. number, 0, .. await handler(request)];
        }
        catch (Exception e)
        {
            answer = [.. number, 1, .. Encoding.UTF8.GetBytes(e.Message)];
        }
        await answers.SendOwnedAsync(answer);
    }

    private PeerChannel ChannelTo(string peer, ChannelKind kind, string service) =>
        _channels.GetOrAdd((peer, kind, service), key => _transport!.Open(key.Peer, key.Kind, key.Service, AnswerService));

    private void OnAnswer(in ReceivedPayload message)
    {
        if (!_calls.TryGetValue(BinaryPrimitives.ReadInt64LittleEndian(message.Payload), out var call))
            return;
        var result = message.Payload[(NumberLength + 1)..];
        if (message.Payload[NumberLength] == 0)
            call.Answer.TrySetResult(result.ToArray());
        else
            call.Answer.TrySetException(new IOException($"{message.Peer}: {Encoding.UTF8.GetString(result)}"));
    }

    /// <summary>Ends the requests to a peer that has gone, because their answers will never come.</summary>
    private void OnEvent(object happened)
    {
        var lost = happened switch
        {
            PeerUnreachable unreachable => unreachable.Peer,
            PeerRestarted restarted => restarted.Peer,
            _ => null,
        };
        foreach ((var peer, var answer) in _calls.Values)
        {
            if (peer.Equals(lost))
                answer.TrySetException(new IOException($"{peer} has gone"));
        }
    }
}
