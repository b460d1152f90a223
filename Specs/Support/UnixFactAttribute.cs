namespace ActorUdp.Specs;

/// <summary>A fact that needs signals, file modes, or symbolic links without a privilege.</summary>
public sealed class UnixFactAttribute : FactAttribute
{
    public UnixFactAttribute() => Skip = OperatingSystem.IsWindows() ? "it needs the signals or files of Unix" : null;
}
