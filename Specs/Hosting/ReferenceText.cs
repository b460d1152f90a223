namespace ActorUdp.Specs.Hosting;

/// <summary>akka.hocon, as applications copy it.</summary>
internal static class ReferenceText
{
    public static string Value { get; } = Read();

    /// <summary>A copy that also sets the keys for protection, as one of 0.9.0 does.</summary>
    public static string WithAllKeys { get; } = Value.Replace("  // ", "  ", StringComparison.Ordinal);

    private static string Read()
    {
        using StreamReader reader = new(typeof(UdpTransport).Assembly.GetManifestResourceStream("ActorUdp.akka.hocon")!);
        return reader.ReadToEnd();
    }
}
