namespace ActorUdp.Specs.Hosting;

/// <summary>akka.hocon, as applications copy it.</summary>
internal static class ReferenceText
{
    public static string Value { get; } = Read();

    private static string Read()
    {
        using StreamReader reader = new(typeof(UdpTransport).Assembly.GetManifestResourceStream("ActorUdp.akka.hocon")!);
        return reader.ReadToEnd();
    }
}
