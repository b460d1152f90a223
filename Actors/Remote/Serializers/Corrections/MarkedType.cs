using System.Reflection;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// A type whose name has a mark in exact JSON. Newtonsoft allows it wherever it allows the type itself, but
/// <see cref="ExactContracts"/> gives it another contract.
/// </summary>
internal sealed class MarkedType(Type type, char mark) : TypeDelegator(type)
{
    /// <summary>The object has the content of a <see cref="Serializers.Substitute"/>.</summary>
    public const char Substitute = '#';

    /// <summary>The object is an <see cref="EarlyObject"/>.</summary>
    public const char Early = '@';

    public char Mark => mark;
}
