using ActorUdp.Json;
using ActorUdp.Remote;
using ActorUdp.TestKit;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>On which thread the default serializer compiles the code for a type.</summary>
public sealed class CompilingSpec : IDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly Message _message = new("a", null);
    private static Action? _onCompiling;

    public void Dispose() => _onCompiling = null;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_do_not_wait_for_the_compiler_and_use_its_code_afterwards(bool reads)
    {
        using var serializers = new SerializerPair();
        var json = new AkkaJsonSerializer(serializers.System);
        var bytes = json.ToBinary(_message);
        TaskCompletionSource<bool> hasOwnThread = new(TaskCreationOptions.RunContinuationsAsynchronously), mayEnd = new();
        var caller = Thread.CurrentThread;
        _onCompiling = () =>
        {
            hasOwnThread.TrySetResult(Thread.CurrentThread != caller && !Thread.CurrentThread.IsThreadPoolThread);
            mayEnd.Task.Wait(Thread.CurrentThread == caller ? TimeSpan.Zero : _timeout);
        };

        for (var i = 0; i < JsonFormats.DefaultUsesBeforeCompiling; i++)
            Allocated();
        Assert.True(await hasOwnThread.Task.WaitAsync(_timeout));
        var withNewtonsoft = Math.Min(Allocated(), Allocated());
        mayEnd.SetResult(true);

        Assert.True(SpinWait.SpinUntil(() => Allocated() < withNewtonsoft / 4, _timeout));

        long Allocated()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(reads ? _message.Equals(json.FromBinary(bytes, null!)) : bytes.SequenceEqual(json.ToBinary(_message)));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void In_a_simulation_it_is_always_the_same_message_that_compiles()
    {
        using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var json = network.CreateNode("a", "akka.actor.provider = remote").System.Serialization.FindSerializerFor(_message);
        for (var i = 0; i < JsonFormats.DefaultUsesBeforeCompiling; i++)
            json.ToBinary(_message);
        Thread? compiler = null;
        _onCompiling = () => compiler = Thread.CurrentThread;

        json.ToBinary(_message);

        Assert.Same(Thread.CurrentThread, compiler);
    }

    private sealed record Message(string Text, Part? Part);

    [JsonConverter(typeof(Witness))]
    private sealed record Part;

    // Created for the first message, and again when the compiler looks at the members.
    private sealed class Witness : VersionConverter
    {
        public Witness() => _onCompiling?.Invoke();
    }
}
