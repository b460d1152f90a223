using System.Security.Cryptography;
using System.Text;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// Creates a random number generator from the network's seed and a name. Each link and node has its own, so its numbers don't
/// depend on the others.
/// </summary>
internal static class Chance
{
    public static Random Of(int seed, string name) =>
        new(BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{seed}/{name}"))));
}

/// <summary>
/// Random bytes for IDs. They are the same in every run with the same seed, so they aren't secret. Thread-safe.
/// </summary>
internal sealed class SeededIds(int seed, string name) : RandomNumberGenerator
{
    private readonly Lock _lock = new();
    private readonly Random _random = Chance.Of(seed, name);

    public override void GetBytes(byte[] data) => GetBytes(data.AsSpan());

    public override void GetBytes(Span<byte> data)
    {
        lock (_lock)
            _random.NextBytes(data);
    }
}
