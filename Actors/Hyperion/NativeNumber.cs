using Surrogate = Hyperion.Surrogate;

namespace ActorUdp.Hyperion;

/// <summary>
/// Carries a <c>nuint</c>, which Hyperion would read as 0. The digits of a large <c>BigInteger</c> have that type.
/// </summary>
/// <remarks>The names of this class and of its field are part of stored messages.</remarks>
internal sealed class NativeNumber(ulong value)
{
    private readonly ulong _value = value;

    public static Surrogate Surrogate { get; } =
        Surrogate.Create<nuint, NativeNumber>(number => new(number), carrier => checked((nuint)carrier._value));
}
