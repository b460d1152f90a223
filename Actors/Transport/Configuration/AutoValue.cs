namespace ActorUdp.Configuration;

/// <summary>
/// The value <c>auto</c> in <see cref="UdpSettings.DefaultConfig"/>. It leaves the choice to the node, but methods such as
/// <c>GetTimeSpan</c> return the default without Akka.Remote. Programs of 0.8.0 and earlier rely on those.
/// </summary>
internal sealed class AutoValue : HoconValue
{
    /// <param name="text">What programs read.</param>
    public AutoValue(string text) => AppendValue(new DefaultText { Value = text });

    /// <summary>Whether a value is <c>auto</c>, in this form or as a plain word.</summary>
    public static bool Is(HoconValue value) => value.Values is [DefaultText] || value.GetString() == SettingKind.Auto;

    /// <summary>Prints the key as akka.hocon has it.</summary>
    public override string ToString(int indent) => SettingKind.Auto;

    /// <summary>Carries the mark. When Akka merges configurations, it replaces values, but keeps their elements.</summary>
    private sealed class DefaultText : HoconLiteral;
}
