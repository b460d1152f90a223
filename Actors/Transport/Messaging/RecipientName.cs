using System.Text;

namespace ActorUdp.Messaging;

/// <summary>The rule for the names of recipients.</summary>
internal static class RecipientName
{
    public const int MaximumNameBytes = 255;

    /// <exception cref="ArgumentException">The name is empty or longer than 255 bytes of UTF-8.</exception>
    public static void Check(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var bytes = Encoding.UTF8.GetByteCount(name);
        if (bytes > MaximumNameBytes)
        {
            throw new ArgumentException(
                $"The recipient name '{name[..32]}…' takes {bytes} bytes of UTF-8; allowed are 1 to {MaximumNameBytes}.",
                nameof(name));
        }
    }
}
