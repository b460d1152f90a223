using System.Security.Cryptography;
using System.Text;

namespace ActorUdp.Specs.VirtualClock.Paths;

internal static class Draws
{
    /// <summary>Numbers for one purpose. Those of <c>new Random(seed)</c> are alike for neighbouring seeds.</summary>
    public static Random For(int seed, string purpose) =>
        new(BitConverter.ToInt32(SHA256.HashData([.. BitConverter.GetBytes(seed), .. Encoding.UTF8.GetBytes(purpose)])));
}
