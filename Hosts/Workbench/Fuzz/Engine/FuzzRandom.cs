using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>Random values for inputs.</summary>
internal static class FuzzRandom
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyzäöü€𝄞-.:0123456789";

    // The limits of variable-length integers, windows and fields. Most errors occur near one of them.
    private static readonly ulong[] _edges =
    [
        0, 1, 2, 63, 64, 127, 128, 255, 256, 1_023, 1_024, 1_199, 1_200, 16_383, 16_384, 32_767, 32_768, 65_535, 65_536,
        (1 << 20) - 1, 1 << 20, (1 << 30) - 1, 1 << 30, int.MaxValue, 1UL << 31, uint.MaxValue, 1UL << 32,
        (1UL << 61) - 1, (1UL << 62) - 2, (1UL << 62) - 1, 1UL << 62, long.MaxValue, 1UL << 63, ulong.MaxValue,
    ];

    /// <summary>Returns a number from <paramref name="low"/> to <paramref name="high"/>, which is included.</summary>
    public static int Between(this Random random, int low, int high) => random.Next(low, high + 1);

    public static bool OneIn(this Random random, int times) => random.Next(times) == 0;

    public static T Pick<T>(this Random random, IReadOnlyList<T> items) => items[random.Next(items.Count)];

    public static byte Byte(this Random random) => (byte)random.Next(256);

    public static ulong UInt64(this Random random) =>
        ((ulong)random.Next() << 33) ^ ((ulong)random.Next() << 16) ^ (ulong)random.Next();

    public static byte[] Bytes(this Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    /// <summary>Returns up to 255 bytes of valid UTF-8.</summary>
    public static byte[] Text(this Random random)
    {
        var text = new byte[random.OneIn(8) ? byte.MaxValue : random.Next(24)];
        // The encoder replaces half of a surrogate pair.
        return text[..WireText.Encode(Letters.AsSpan(random.Next(Letters.Length)), text)];
    }

    /// <summary>Returns one of the texts as UTF-8.</summary>
    public static byte[] Text(this Random random, string[] texts) => Encoding.UTF8.GetBytes(random.Pick(texts));

    /// <summary>Returns a value near a limit.</summary>
    public static ulong Edge(this Random random) => random.Pick(_edges) + (ulong)(random.OneIn(3) ? random.Between(-2, 2) : 0);

    /// <summary>Returns a value up to a plausible one, or sometimes one near it or near a limit.</summary>
    public static ulong Around(this Random random, ulong plausible) => random.Next(8) switch
    {
        0 => random.Edge(),
        1 => plausible + (ulong)random.Between(-2, 2),
        2 => plausible,
        _ => plausible == 0 ? 0 : random.UInt64() % plausible,
    };
}
